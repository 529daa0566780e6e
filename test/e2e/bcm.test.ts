// The chain of CI under BCM 9 with etcd 3.4: a member fails and is replaced, then the majority is lost and restored.

import { describe, expect, test } from 'vitest';
import type { StampedEvent } from '../../src/core/event.ts';
import { withChain } from '../support/chain.ts';
import { faultsIn } from '../support/journal-lines.ts';
import { mustKillAtOutput } from '../support/kill-at-output.ts';
import { describeOnLab, type Finished, succeeded, type TestLab } from '../support/lab.ts';
import { isActive, memberList, newestRun, overlays, resumeNewest, runPlaybook, runTasks } from '../support/runs.ts';
import { whileWriting } from '../support/systemd-lab.ts';

const VOTERS = ['node001', 'node002', 'node003'];
const RESTORED = 'nodes=node001,node002,node004';
const BACKUP = '/cm/shared/backup/etcd';
const READYZ = '--cacert /cm/local/apps/kubernetes/var/etc/kubeca-default.pem https://127.0.0.1:6443/readyz';

const said = ({ stdout, stderr }: Finished): string => `${stdout}\n${stderr}`;

async function journalOf(lab: TestLab, run: string): Promise<readonly StampedEvent[]> {
  const text = await lab.must('headnode', ['cat', `/root/.local/state/quorate/runs/${run}/journal.jsonl`]);
  const lines = text.split('\n').map(line => JSON.parse(line));
  expect(faultsIn(lines)).toEqual([]);
  return lines.slice(1);
}

describeOnLab('etcd under BCM', () => {
  const lab = withChain('e2e-bcm', '--nodes', '4', '--members', '3');

  test('a second operator is told who holds the lock, and changes nothing', async () => {
    const task = (name: string, state: string) =>
      `{ name: ${name}, etcdctl_member: { name: node004, peer_url: "https://10.141.0.4:2380", state: ${state} } }`;
    const write = (path: string, ...tasks: string[]) =>
      lab.must('headnode', ['tee', path], `- { hosts: headnode, tasks: [${tasks.join(', ')}] }\n`);
    await write('/root/ann.yml', task('Add', 'learner'), '{ wait_for: { path: /root/go } }', task('Remove', 'absent'));
    await write('/root/bob.yml', task('Remove', 'absent'));
    const first = runPlaybook(lab, ['/root/ann.yml']);
    try {
      await expect.poll(() => memberList(lab, 'node001'), { timeout: 120_000 }).toContain('unstarted learner');
      expect(said(await lab.exec('headnode', ['quorate', 'status']))).toMatch(
        /root on headnode has been changing this cluster since 2\S+, in the run \d{8}-\d{6}-ann-/,
      );
      // The second operator has a separate state directory, as on another machine, so only the lock in etcd blocks the
      // run.
      const second = await lab.exec('headnode', [
        'env',
        'QUORATE_STATE_DIR=/root/bob',
        'quorate',
        'run',
        'bob.yml',
        '--yes',
      ]);
      expect(second.exitCode).toBe(7);
      expect(said(second)).toMatch(/another run is changing this cluster: \d{8}-\d{6}-ann-\w+, by root on headnode/);
      expect(await memberList(lab, 'node001')).toContain('unstarted learner');
    } finally {
      await lab.must('headnode', ['touch', '/root/go']);
    }
    expect(await first).toMatchObject({ exitCode: 0 });
    expect(await lab.etcdctl('node001', 'get quorate/lock')).toBe('');
  });

  test('with a voter off, the guard refuses a command, a cmsh change or a script that could cost the quorum', async () => {
    succeeded(await lab.lab('fault', 'power-off', 'node003'));
    await lab.must('node002', ['sh', '-c', 'echo systemctl stop etcd > /root/maintain; chmod +x /root/maintain']);
    const risks = {
      '{ command: systemctl stop etcd, delegate_to: node002 }': 'quorum-lost',
      'cmsh_overlay: { overlays: [{ name: kube-default-etcd, nodes_absent: [node002] }] }': 'quorum-lost',
      '{ command: /root/maintain, delegate_to: node002 }': 'unknown-effect',
    };
    for (const [task, risk] of Object.entries(risks)) {
      const refused = await runTasks(lab, [task], '--allow', 'voters-down');
      expect(refused).toMatchObject({ exitCode: 6, changes: [], said: expect.stringContaining(risk) });
    }
    expect(await isActive(lab, 'node002')).toBe(true);
  });

  test('replace-failed-member survives two kills and resumes, repeats no change, and loses no write', async () => {
    for (const fault of ['wipe', 'power-on']) succeeded(await lab.lab('fault', fault, 'node003'));
    await whileWriting(lab, async () => {
      const replace = 'quorate run replace-failed-member -e node=node003 -e stable_for=1 --yes --json';
      // The first change is made, but its effect has not been seen. The second is under way.
      await mustKillAtOutput(lab, replace, '"type":"settling".*"name":"Start node003');
      const resume = `quorate resume ${(await newestRun(lab)).run} --yes --json`;
      await mustKillAtOutput(lab, resume, '"type":"changing".*"name":"Move node003');
      expect(await resumeNewest(lab)).toContain('3 voters, 0 learners; quorum 2; fault tolerance 1');
    });
    expect(await memberList(lab, 'node003')).toEqual(VOTERS);
    expect(await overlays(lab)).toEqual({ members: VOTERS, learners: [] });

    const { run, outcome } = await newestRun(lab);
    expect(outcome).toBe('done');
    const events = await journalOf(lab, run);
    expect(events.filter(({ type }) => type === 'resumed')).toHaveLength(2);
    const changed = events.flatMap(event =>
      event.type === 'ended' && event.status === 'changed' && event.where.item === undefined
        ? [`${event.where.task} ${event.where.within.join()}`]
        : [],
    );
    expect(changed).toEqual([...new Set(changed)]);
    // BCM restarts the voters once for the node that is added.
    const state = JSON.parse(await lab.must('headnode', ['cat', '/var/spool/cmd/state.json']));
    const restarts = state.events.filter(
      ({ host, text }) => host === 'node001' && text === 'Service etcd was restarted',
    );
    expect(restarts).toHaveLength(1);
  });

  describe('restore-cluster', () => {
    const run = (...words: string[]) =>
      lab.exec('headnode', ['quorate', 'run', 'restore-cluster', '-e', RESTORED, ...words]);
    const sh = (host: string, script: string) => lab.must(host, ['sh', '-c', script]);
    const newestOf = async (node: string) => (await sh('node001', `ls -t ${BACKUP}/etcd-${node}-* | head -n 1`)).trim();
    const clusterId = async () =>
      JSON.parse(await lab.etcdctl('node001', 'endpoint status -w json'))[0].Status.header.cluster_id;
    let snapshot = '';
    let oldId = 0;

    test('refuses a cluster that has a quorum, and a damaged snapshot, before it stops anything', async () => {
      await lab.etcdctl('node001', 'put in-the-snapshot yes');
      succeeded(await lab.exec('headnode', ['quorate', 'run', 'snapshot']));
      await lab.etcdctl('node001', 'put after-it yes');
      snapshot = await newestOf('node001');
      oldId = await clusterId();

      const quorate = await run('-e', `snapshot=${snapshot}`, '--yes', '--allow', 'quorum-lost');
      expect(quorate.exitCode).toBe(4);
      expect(said(quorate)).toContain('3 of 3 voters are healthy, so the cluster has a quorum');

      const unnamed = await run();
      expect(unnamed.exitCode).toBe(4);
      expect(said(unnamed)).toContain(`the newest snapshots, latest first: ${BACKUP}/etcd-node00`);

      const damaged = `${BACKUP}/etcd-damaged`;
      await sh(
        'node001',
        `cp ${snapshot} ${damaged} && printf DAMAGED | dd of=${damaged} bs=1 seek=9000 conv=notrunc status=none && ! cmp -s ${snapshot} ${damaged}`,
      );
      const insisted = ['-e', 'despite_quorum=true', '--yes', '--allow', 'quorum-lost'];
      const broken = await run('-e', `snapshot=${damaged}`, ...insisted);
      expect(broken.exitCode).toBe(4);
      expect(said(broken)).toMatch(/etcd-damaged is not a complete snapshot: the checksum at its end/);
      expect(said(broken)).toContain('nothing was changed');
      for (const node of ['node001', 'node002', 'node003']) await lab.must(node, ['systemctl', 'is-active', 'etcd']);
    });

    test('needs unreachable nodes to be declared lost, and --allow to stop the remaining member', async () => {
      succeeded(await lab.lab('fault', 'power-off', 'node003'));
      const asking = ['-e', `snapshot=${snapshot}`, '-e', 'despite_quorum=true', '--yes'];
      const newer = await run(...asking, '--allow', 'quorum-lost');
      expect(newer.exitCode).toBe(4);
      expect(said(newer)).toMatch(
        /holds newer data than the snapshot: revision \d+, written .*Its cluster has a quorum.*quorate status/s,
      );

      const insisting = [...asking, '--allow', 'newer-data'];
      const silent = await run(...insisting);
      expect(silent.exitCode).toBe(4);
      expect(said(silent)).toContain('confirm it: -e lost=node003');

      const refused = await run(...insisting, '-e', 'lost=node003');
      expect(refused.exitCode).toBe(6);
      expect(said(refused)).toMatch(/refused[\s\S]*--allow quorum-lost/);
      await lab.must('node001', ['systemctl', 'is-active', 'etcd']);

      succeeded(await lab.lab('fault', 'wipe', 'node002'));
      succeeded(await lab.lab('fault', 'power-on', 'node002'));
    });

    // The two runs read the cluster ten times without a quorum. Each read takes 3 to 9 s, until etcdctl gives up.
    test('restores the snapshot as a new cluster if it is killed halfway and run again', async () => {
      const words = `restore-cluster -e ${RESTORED} -e snapshot=${snapshot} -e lost=node003 --yes --allow quorum-lost --allow newer-data`;
      const half = '"type":"ended".*"name":"Restore the snapshot.*"item":"node001"';
      await sh(
        'headnode',
        `quorate run ${words} --json >/root/killed 2>&1 & run=$!
       until grep -q '${half}' /root/killed; do kill -0 $run || { cat /root/killed; exit 1; }; sleep 0.2; done
       kill -KILL $run`,
      );
      expect((await lab.exec('node001', ['systemctl', 'is-active', 'etcd'])).stdout.trim()).toBe('inactive');

      // The lock of a run that was killed is taken over after 10 s.
      let again = await lab.exec('headnode', ['quorate', 'run', ...words.split(' ')]);
      while (again.exitCode === 7) again = await lab.exec('headnode', ['quorate', 'run', ...words.split(' ')]);
      expect(said(succeeded(again))).toMatch(/holds the data up to revision \d+/);
      // etcd 3.4.23 cannot bump the revision, so the clients that cache it must restart.
      expect(said(again)).toContain('ssh headnode systemctl try-restart kube-controller-manager kube-scheduler');
      expect(await lab.etcdctl('node004', 'get --print-value-only in-the-snapshot')).toBe('yes');
      expect(await lab.etcdctl('node004', 'get after-it')).toBe('');
      expect(await clusterId()).not.toBe(oldId);
      const members = await lab.etcdctl('node002', 'member list');
      expect(members.match(/node\d+/g)?.sort()).toEqual(['node001', 'node002', 'node004']);
      // One directory has the survivor's data, and the other has the data that the killed run had restored.
      expect((await sh('node001', 'ls -d /var/lib/etcd.aside/*/member')).trim().split('\n')).toHaveLength(2);
      expect(await sh('headnode', `curl -s ${READYZ}`)).toBe('ok');
    });

    test('changes nothing if it is run once more', async () => {
      const again = succeeded(await run('-e', `snapshot=${snapshot}`));
      expect(said(again)).toContain('nothing was changed');
    });

    test('keeps a returning member with the old data out, and moves those data aside in the next run', async () => {
      const members = await lab.etcdctl('node001', 'member list');
      // This site's exclude list keeps the unit and the data of a node without the role.
      await lab.must('headnode', ['cmsh', '-c', 'device; use node003; set excludelistsyncinstall "- /*"; commit']);
      succeeded(await lab.lab('fault', 'power-on', 'node003'));
      // BCM does not start the old member, so the test starts it by hand.
      await lab.must('node003', ['systemctl', 'start', '--no-block', 'etcd']);
      const refusals = async () => sh('node003', "journalctl -u etcd | grep -c 'cluster ID mismatch' || true");
      await expect.poll(async () => Number(await refusals()), { timeout: 30_000 }).toBeGreaterThan(0);
      expect(await lab.etcdctl('node001', 'member list')).toBe(members);
      expect(await lab.etcdctl('node002', 'get --print-value-only in-the-snapshot')).toBe('yes');

      await lab.must('node003', ['systemctl', 'stop', 'etcd']);
      succeeded(await run('-e', `snapshot=${snapshot}`, '--yes'));
      expect(await sh('node003', 'ls -A /var/lib/etcd')).toBe('');
      expect(await sh('node003', 'ls /var/lib/etcd.aside/*')).toContain('member');
    });
  });
});
