// BCM 11 as it provisions its nodes, with the newest etcd 3.5 that Debian has.

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { bcmCluster } from '../../../../src/platforms/bcm/cluster.ts';
import { describeOverlays } from '../../../../src/platforms/bcm/describe.ts';
import { warningsOf } from '../../../playbooks/bcm/site.ts';
import { withChain } from '../../../support/chain.ts';
import { replayedHeadNode } from '../../../support/doctor-report.ts';
import { describeOnLab } from '../../../support/lab.ts';
import { disturb, inputs, killRun, memberList, quickly, resumeNewest, runPlaybook } from '../../../support/runs.ts';
import { whileWriting } from '../../../support/systemd-lab.ts';

const NODES = ['node001', 'node002', 'node003'];
const SERVERS = `sed -n 's/.*--etcd-servers=//p' /etc/kubernetes/manifests/kube-apiserver.yaml`;
const WAIT = { timeout: 120_000, interval: 500 };

describeOnLab('BCM as it provisions its nodes', () => {
  const site = ['--bcm', '11', '--etcd', '3.5-newest', '--site', 'late-installer'];
  const lab = withChain('bcm-provisioning', ...site, '--nodes', '3', '--members', '3');
  const sh = async (host: string, script: string): Promise<string> =>
    (await lab.must(host, ['sh', '-c', script])).trim();
  const cmsh = (commands: string): Promise<string> => lab.must('headnode', ['cmsh', '-c', commands]);
  const provisionedBoots = async (): Promise<Record<string, { provisionedBoot: string }>> =>
    JSON.parse(await sh('headnode', 'cat /var/spool/cmd/state.json')).boots;
  const bootOf = (node: string): Promise<string> => sh(node, 'cat /proc/sys/kernel/random/boot_id');
  const newerKey = async (): Promise<string> =>
    await lab.etcdctl('node001', 'get --print-value-only newer').catch(() => 'no answer');

  async function reboot(nodes: readonly string[]): Promise<void> {
    const before = await provisionedBoots();
    await cmsh(`device; reboot -n ${nodes.join(',')}`);
    const waiting = async (): Promise<readonly string[]> => {
      const now = await provisionedBoots();
      return nodes.filter(node => now[node]?.provisionedBoot === before[node]?.provisionedBoot);
    };
    await expect.poll(waiting, WAIT).toEqual([]);
  }

  /** Runs a playbook that must succeed, and returns its warnings. */
  async function succeed(...words: readonly string[]): Promise<string> {
    const { exitCode, said, events } = await runPlaybook(lab, words);
    expect(exitCode, said).toBe(0);
    return warningsOf({ events });
  }

  test('doctor tries its writes without restarting a member, and its report can be replayed', async () => {
    const pids = () => Promise.all(NODES.map(node => sh(node, 'pgrep -x etcd')));
    const before = await pids();
    await lab.must('headnode', ['quorate', 'doctor', '--try-writes', '--yes', '--output', '/root/report.txt']);
    const report = await sh('headnode', 'cat /root/report.txt');
    expect(report).toContain('✔ cmsh removes the clone');
    expect(report).toContain(' 0 not as expected');
    expect(Number(/healthy, etcd 3\.5\.(\d+)/.exec(report)?.[1])).toBeGreaterThanOrEqual(24);
    expect(report).not.toMatch(/node00|headnode\b|10\.141/);
    expect((await describeOverlays(replayedHeadNode(report), bcmCluster('kube-default'), {})).nodes).toHaveLength(3);
    expect(await cmsh('configurationoverlay; list')).not.toContain('quorate-doctor');
    expect(await pids()).toEqual(before);
  });

  test('doctor removes its cloned overlay after Ctrl-C', async () => {
    const script = `quorate doctor --try-writes --yes > /dev/null & doctor=$!
      until grep -q quorate-doctor-trial /var/spool/cmd/state.json; do kill -0 $doctor || exit; sleep 0.02; done
      kill -TERM $doctor; wait $doctor; echo $?`;
    expect(await sh('headnode', script)).toBe('130');
    expect(await cmsh('configurationoverlay; list')).not.toContain('quorate-doctor');
  });

  test('after the wrong snapshot and a reboot of all nodes, the manual brings the newer data back', async () => {
    await succeed('snapshot');
    const wrong = await sh('headnode', 'ls /cm/shared/backup/etcd/etcd-* | head -n 1');
    await lab.etcdctl('node001', 'put newer yes');
    const manual =
      readFileSync('docs/lost-quorum.md', 'utf8').split('## After a restore from the wrong snapshot')[1] ?? '';
    const [findCopy = '', restore = ''] = [...manual.matchAll(/```sh\n(.*)\n```/g)].map(([, line]) => line);
    const restoreFrom = (file: string) => succeed(...restore.replace('FILE', file).split(' ').slice(2));

    const said = await restoreFrom(wrong);
    expect(said).toMatch(/may delete \/var\/lib\/etcd\.aside/);
    expect(said).toMatch(/may delete \/etc\/kubernetes\/kube-apiserver\.yaml\.stopped/);
    await reboot(NODES);
    for (const node of NODES) expect(await sh(node, 'ls -d /var/lib/etcd*')).toBe('/var/lib/etcd');
    await expect.poll(newerKey, WAIT).toBe('');

    await restoreFrom(await sh('headnode', findCopy));
    expect(await newerKey()).toBe('yes');
  });

  test('imageupdate -w deletes what no list covers, and spares the running member', async () => {
    await cmsh('category; use default; append excludelistupdate "- /srv/kept"; commit');
    await sh('node002', 'touch /srv/kept /srv/lost');
    await cmsh('device; imageupdate -w -n node002');
    await expect.poll(() => cmsh('events 5'), WAIT).toContain('Provisioning completed on node node002');
    expect(await sh('node002', 'ls -d /srv/* /var/lib/etcd*/member')).toBe('/srv/kept\n/var/lib/etcd/member');
  });

  test('no member is stopped for a copy on storage that is unmounted, too small, or about to be wiped', async () => {
    const refusalOf = async (playbook: string, ...given: readonly string[]): Promise<string> => {
      const { exitCode, said, changes } = await runPlaybook(lab, [playbook, ...inputs('node=node003', ...given)]);
      expect([exitCode, changes], said).toEqual([4, []]);
      return said;
    };
    const reinstallation = [`boot=${await bootOf('node003')}`, 'way=rsync'];
    await sh('node003', 'mkdir /run/shared && mount --bind /cm/shared /run/shared && umount /cm/shared');
    expect(await refusalOf('replace-online-member', ...reinstallation)).toContain('/cm/shared is not mounted');
    await sh('node003', 'mount --bind /run/shared /cm/shared && umount /run/shared');

    expect(await refusalOf('replace-online-member', ...reinstallation, 'copies_dir=/var/copies')).toContain(
      'the reinstallation would wipe the copy',
    );
    await sh('node003', 'mount -t tmpfs -o size=8m none /run/shared');
    expect(await refusalOf('backup-member', 'copies_dir=/run/shared/copies')).toContain('there is no room');
    await sh('node003', 'umount /run/shared');
    await lab.must('headnode', [
      'quorate',
      'plan',
      'backup-member',
      ...inputs('node=node003', 'copies_dir=/var/copies'),
    ]);
  });

  test('replace-online-member installs a node anew, and puts a copy of its member back', async () => {
    await sh('node003', 'touch /root/of-the-old-disk');
    const [boot, members] = [await bootOf('node003'), await lab.etcdctl('node001', 'member list')];
    const words = [
      'replace-online-member',
      ...inputs('node=node003', `boot=${boot}`, 'way=rsync'),
      '--allow=voters-down',
    ];
    await whileWriting(lab, () => succeed(...words));
    expect(await bootOf('node003')).not.toBe(boot);
    expect((await lab.exec('node003', ['test', '-e', '/root/of-the-old-disk'])).exitCode).toBe(1);
    expect(await lab.etcdctl('node001', 'member list')).toBe(members);
    expect(await lab.etcdctl('node003', 'get --consistency=s --print-value-only newer')).toBe('yes');
    expect(await runPlaybook(lab, words)).toMatchObject({ exitCode: 0, changes: [] });
  });

  test('a reinstallation that was killed is resumed while its installer answers ssh and waits for the confirmation', async () => {
    await cmsh('device; use node002; set datanode yes; commit');
    const words = ['replace-online-member', ...inputs('node=node002', `boot=${await bootOf('node002')}`)];
    const isWaiting = event => event.type === 'progress' && event.where.name === 'Reinstall node002';
    await disturb(lab, ['quorate', 'run', ...quickly(words), '--yes', '--json'], isWaiting, () => killRun(lab));
    await expect.poll(() => cmsh('device; status -n node002'), WAIT).toContain('INSTALLING');
    const unitState = async () =>
      (await lab.exec('headnode', ['ssh', 'node002', 'systemctl', 'is-active', 'etcd'])).stderr;
    await expect.poll(unitState, WAIT).toContain('Running in chroot');

    const status = async () => JSON.parse((await lab.exec('headnode', ['quorate', 'status', '--json'])).stdout);
    const cause = async () => (await status()).causes[0].text;
    await expect.poll(cause, WAIT).toContain('the installer of node002 waits for a person to confirm');
    expect((await status()).advice.command).toMatch(/^quorate resume /);
    await whileWriting(lab, () => resumeNewest(lab));
    expect(await memberList(lab, 'node001')).toHaveLength(3);
  });

  test('a node is rebooted, but not while a FULL install is pending', async () => {
    await cmsh('device; use node002; set nextinstallmode FULL; commit');
    const words = ['rolling-restart', ...inputs('reboot=true', 'nodes=node002')];
    const { exitCode, said } = await runPlaybook(lab, words);
    expect([exitCode, said]).toEqual([6, expect.stringContaining('install mode FULL')]);
    await cmsh('device; use node002; clear nextinstallmode; commit');
    const boot = await bootOf('node002');
    await succeed(...words);
    expect(await bootOf('node002')).not.toBe(boot);
  });

  test('set-options changes the heartbeat in the mode etcd', async () => {
    await succeed(
      'set-options',
      '-e',
      '{options: {heartbeat-interval: 250, election-timeout: 2500}}',
      '--allow',
      'restart-all',
    );
    expect((await cmsh('etcd; use kube-default; get heartbeatinterval')).trim()).toBe('250');
    for (const node of NODES)
      expect(await sh(node, 'cat /proc/$(pgrep -x etcd)/environ')).toContain('ETCD_HEARTBEAT_INTERVAL=250');
  });

  test('without cmsh, a unit is left alone unless the inventory names the platform', async () => {
    const play = '[{ hosts: node002, tasks: [{ systemd_service: { name: etcd, state: restarted } }] }]';
    await sh('headnode', `printf '[etcd]\\nnode00[1:3]\\n' > /root/hosts.ini; echo '${play}' > /root/restart.yml`);
    // A private mount hides cmsh, so that the head node is like any other machine.
    const elsewhere = async (words: string): Promise<string> =>
      await sh(
        'headnode',
        `unshare --mount sh -c 'mount -t tmpfs none /cm/local/apps/cmd; cd /root; quorate ${words} -i hosts.ini' 2>&1; echo "status $?"`,
      );
    expect(await elsewhere('run restart.yml --yes')).toMatch(/run quorate on the active head node.*status 6/s);
    expect(await elsewhere('run remove-member -e node=node003 --yes')).toMatch(
      /run quorate on the active head node.*status 4/s,
    );
    await sh('headnode', "printf '[etcd:vars]\\netcd_platform=systemd\\n' >> /root/hosts.ini");
    expect(await elsewhere('plan restart.yml --allow leader')).toMatch(/status 0$/);
  });

  test('an API server whose host is off is named, and updated later', async () => {
    await lab.lab('fault', 'power-off', 'node001');
    const removed = await lab.must('headnode', ['quorate', 'run', 'remove-member', '-e', 'node=node001', '--yes']);
    expect(removed).toMatch(/no answer from node001.*quorate run update-api-servers/s);
    await lab.lab('fault', 'power-on', 'node001');
    expect(await runPlaybook(lab, ['update-api-servers'])).toMatchObject({ exitCode: 0 });
    const both = [2, 3].map(number => `https://10.141.0.${number}:2379`).join(',');
    expect((await lab.must('node001', ['sh', '-c', SERVERS])).trim()).toBe(both);
    expect((await runPlaybook(lab, ['verify'])).exitCode).toBe(0);
  });
});
