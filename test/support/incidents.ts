// Hard incidents, most of them from public reports, each with what `quorate status` must say, and what a person does by hand.
import { expect } from 'vitest';
import type { FindingKind } from '../../src/diagnosis/finding.ts';
import { exceedQuota } from '../../src/stage/by-hand.ts';
import type { LabStage } from '../../src/stage/lab/lab-stage.ts';
import { until } from './runs.ts';
import type { Repair } from './stage/heal.ts';
import { dropIn, removeDropIns } from './stage/lab-faults.ts';

export interface Incident {
  readonly name: string;
  readonly site: 'BCM 9' | 'BCM 11' | 'one member';
  comesAbout(stage: LabStage): Promise<unknown>;
  /** In the text of `quorate status`, as soon as the incident shows. */
  readonly says: RegExp;
  repair?(stage: LabStage): Repair;
  /** What is typed and done, one step a line. */
  readonly steps: RegExp;
  /** A warning that the way of staging the incident causes. It stays after the repair. */
  readonly leaves?: FindingKind;
  /** Default: the first three nodes. */
  readonly members?: readonly string[];
  /** The writes since the snapshot are gone. */
  readonly loses?: true;
  /** True if nothing is wrong afterwards. */
  readonly isHealthy?: true;
}

const THREE = ['node001', 'node002', 'node003'];
const CERTIFICATES = '/cm/local/apps/etcd/var/etc';
const ENABLE_AUTHENTICATION =
  'etcdctl user add root:practice; etcdctl role add root; etcdctl user grant-role root root; etcdctl auth enable';

/** In a login shell with etcd's environment module. A status other than 0 is part of many an incident. */
export const on = async (stage: LabStage, host: string, script: string): Promise<string> =>
  (await stage.exec(host, ['bash', '-lc', `module load etcd; ${script}`])).stdout;

const repair = (kind: FindingKind, apply: Repair['apply']): Repair => ({ shownAs: [kind], apply });

const onEach = (stage: LabStage, nodes: readonly string[], script: string) =>
  Promise.all(nodes.map(node => on(stage, node, script)));

const leads = (stage: LabStage, node: string) =>
  stage.lab.must('headnode', ['quorate', 'run', 'move-leader', '-e', `to=${node}`, '--yes']);
const takeSnapshot = (stage: LabStage) => stage.lab.must('headnode', ['quorate', 'run', 'snapshot', '--yes']);

async function reinstall(stage: LabStage, nodes: readonly string[]): Promise<void> {
  for (const node of nodes) await stage.fault('wipe', node);
  for (const node of nodes) await stage.fault('power-on', node);
}

const revisionOf = async (stage: LabStage): Promise<number> =>
  JSON.parse(await stage.lab.etcdctl('node001', 'get counter -w json')).header.revision;

const linkRules = (verb: string): string =>
  `for port in 2380 5002; do for side in dport sport; do ip rule ${verb} to 10.141.0.1 $side $port blackhole; done; done`;

const STALL = `module load etcd
while sleep 4; do
  [ "$(etcdctl endpoint status | cut -d, -f5)" = " true" ] || continue
  pid=$(systemctl show --value -p MainPID etcd); [ "$pid" -gt 0 ] && { kill -STOP $pid; sleep 2.5; kill -CONT $pid; }
done`;

/** Gives node002 and node003 the addresses with these last numbers, and restarts their members. */
async function setAddresses(stage: LabStage, ofNode002: number, ofNode003: number): Promise<void> {
  const moved = { node002: ofNode002, node003: ofNode003 };
  for (const [node, last] of Object.entries(moved))
    await stage.sh(node, `ip -4 address flush dev eth0; ip address add 10.141.0.${last}/16 dev eth0`);
  for (const host of ['headnode', ...THREE]) await stage.sh(host, 'ip neighbour flush all');
  // The administrator accepts the changed host keys, as `status` advises first.
  await stage.sh(
    'headnode',
    'for h in node002 node003 10.141.0.2 10.141.0.3; do ssh-keygen -R $h; ssh -o StrictHostKeyChecking=accept-new $h true; done',
  );
  await onEach(stage, Object.keys(moved), 'systemctl restart --no-block etcd');
}

export const incidents: readonly Incident[] = [
  {
    name: "two nodes have each other's addresses",
    site: 'BCM 11',
    comesAbout: stage => setAddresses(stage, 3, 2),
    says: /the address of node002, 10.141.0.2, leads to the machine node003/,
    repair: stage => repair('wrong-machine', () => setAddresses(stage, 2, 3)),
    steps: /^(?!.*(renew|restore|replace)).*wrong-machine/s,
  },
  {
    name: 'the certificate authority has expired, and the members restart',
    site: 'BCM 9',
    comesAbout: stage =>
      on(
        stage,
        'headnode',
        `cd ${CERTIFICATES}; ca=etcdca-kube-default; cp $ca.pem /root/valid.pem
        openssl x509 -in $ca.pem -signkey $ca.key -days 0 -out /root/expired.pem; cat /root/expired.pem > $ca.pem; sleep 2
        for n in ${THREE.join(' ')}; do ssh $n "cat > $PWD/$ca.pem; systemctl restart --no-block etcd" < $ca.pem; done`,
      ),
    says: /certificate authority of etcd .* expired on \d{4}-\d\d-\d\d: \S+etcdca-kube-default.pem on node001, node002, node003/,
    repair: stage =>
      repair('authority-expired', () =>
        on(
          stage,
          'headnode',
          `ca=${CERTIFICATES}/etcdca-kube-default.pem; cat /root/valid.pem > $ca
          for n in ${THREE.join(' ')}; do ssh $n "cat > $ca; systemctl restart --no-block etcd" < $ca; done`,
        ),
      ),
    steps: /^by hand: authority-expired/,
  },
  {
    name: 'CMDaemon is down, and a member stopped',
    site: 'BCM 9',
    comesAbout: async stage => {
      await stage.stop('node003');
      await stage.fault('cmdaemon', 'notConnected=true');
      await on(stage, 'headnode', 'systemctl stop cmd');
    },
    says: /CMDaemon does not answer[\s\S]*etcd on node003 is stopped/,
    repair: stage => repair('platform-down', () => stage.fault('cmdaemon', 'notConnected=false')),
    steps: /^systemctl restart cmd/,
  },
  {
    name: 'a stopped member still has ETCD_FORCE_NEW_CLUSTER in a drop-in',
    site: 'BCM 9',
    comesAbout: async stage => {
      await stage.stop('node003');
      await dropIn(stage, 'node003', 'recovery', 'Environment=ETCD_FORCE_NEW_CLUSTER=true');
    },
    says: /ETCD_FORCE_NEW_CLUSTER in \S+recovery.conf/,
    repair: stage => repair('new-cluster-forced', () => removeDropIns(stage, 'node003')),
    steps: /^by hand: new-cluster-forced\nquorate run start-member -e node=node003$/,
  },
  {
    name: 'no inodes are left',
    site: 'BCM 9',
    comesAbout: async stage => {
      await stage.stop('node003');
      await on(
        stage,
        'node003',
        `cd /var/lib; cp -a etcd /root/data; rm -f /root/data/member/wal/*.tmp
        mount -t tmpfs -o size=2g,nr_inodes=200,mode=700 tmpfs etcd; cp -a /root/data/member etcd; rm -r /root/data
        mkdir etcd/litter; i=0; while touch etcd/litter/$((i++)) 2>/dev/null; do :; done; systemctl start etcd; systemctl stop etcd`,
      );
    },
    says: /has no free inodes/,
    // Only a tmpfs can be given so few inodes on the practice cluster.
    leaves: 'data-not-durable',
    repair: stage => repair('disk-full', () => on(stage, 'node003', 'rm -r /var/lib/etcd/litter')),
    steps: /^by hand: disk-full(\nquorate run start-member -e node=node003)?$/,
  },
  {
    name: 'each leader stalls',
    site: 'BCM 9',
    comesAbout: async stage => {
      await onEach(
        stage,
        THREE,
        `cat > /root/stall <<'END'\n${STALL}\nEND\nsystemd-run --quiet --unit stall bash -l /root/stall`,
      );
      await until(
        'status notices',
        async () => (await stage.status()).causes.some(({ kind }) => kind === 'leader-unstable'),
        120_000,
      );
      await onEach(stage, THREE, 'systemctl stop stall; systemctl kill --signal=CONT etcd');
    },
    says: /warning: the leader changed \d+ times/,
    steps: /^$/,
  },
  {
    name: 'the leader and one follower cannot reach each other',
    site: 'BCM 9',
    comesAbout: async stage => {
      await leads(stage, 'node001');
      await on(stage, 'node003', linkRules('add'));
    },
    says: /node001 and node003 can't reach each other/,
    repair: stage => repair('link-down', () => on(stage, 'node003', linkRules('del'))),
    steps: /^(quorate run move-leader -e to=node002\n)?by hand: link-down$/,
  },
  {
    name: 'all disks are new, and only a copy of a database is left',
    site: 'BCM 9',
    comesAbout: async stage => {
      await stage.status();
      await stage.lab.lab('writer', 'stop');
      await on(stage, 'node001', 'sleep 1; cp /var/lib/etcd/member/snap/db /cm/shared/last.db');
      await reinstall(stage, THREE);
    },
    says: /the data of the cluster are gone|the cluster has lost data/,
    repair: stage =>
      repair('cluster-reset', async ({ advice }) => {
        const [command = ''] = /quorate run restore-cluster [^.]*/.exec(advice.reason) ?? [];
        const typed = command.replace('FILE', '/cm/shared/last.db');
        expect(await on(stage, 'headnode', `${typed} --yes 2>&1`)).toMatch(
          /like a copy of a database[\s\S]*without_checksum=true/,
        );
        expect(await stage.type(`${typed} -e without_checksum=true`)).toMatchObject({ exitCode: 0 });
      }),
    steps: /^by hand: cluster-reset$/,
  },
  {
    name: 'a script would stop etcd while one voter is off',
    site: 'BCM 9',
    comesAbout: async stage => {
      await stage.fault('power-off', 'node003');
      await onEach(
        stage,
        ['node001', 'node002'],
        `printf '#!/bin/sh\\nsystemctl stop etcd\\n' > /root/maintain; chmod +x /root/maintain`,
      );
      await stage.lab.must(
        'headnode',
        ['tee', '/root/maintain.yml'],
        '- hosts: node001,node002\n  tasks:\n    - command: /root/maintain\n',
      );
      expect((await stage.lab.exec('headnode', ['quorate', 'run', '/root/maintain.yml'])).exitCode).toBe(6);
    },
    says: /clients can read and write; one more failure[\s\S]*node003 is off/,
    repair: stage => repair('node-off', () => stage.fault('power-on', 'node003')),
    steps: /^by hand: node-off/,
  },
  {
    name: 'a power cut damages two databases',
    site: 'BCM 9',
    comesAbout: async stage => {
      for (const node of ['node001', 'node002']) {
        await stage.fault('freeze-etcd', node);
        const zero =
          'dd if=/dev/zero of=$db bs=4096 seek=2 count=$(($(stat -c %s $db) / 4096 - 2)) conv=notrunc status=none';
        await on(stage, node, `db=/var/lib/etcd/member/snap/db; ${zero}`);
      }
      for (const node of THREE) await stage.fault('power-off', node);
      for (const node of THREE) await stage.fault('power-on', node);
    },
    says: /node003 has the newest data/,
    steps: /^quorate run snapshot-without-quorum -e node=node003 .*\nquorate run restore-cluster .*etcd-node003-/,
  },
  {
    name: 'the shared storage is not mounted, and a log is damaged',
    site: 'BCM 9',
    comesAbout: async stage => {
      await onEach(
        stage,
        [...THREE, 'node004'],
        'mkdir /root/shared; mount --bind /cm/shared /root/shared; umount --lazy /cm/shared',
      );
      await stage.damage('node003', 'log');
    },
    says: /node003 are damaged[\s\S]*\/cm\/shared is not mounted on node001, node002, node003.*local disk/,
    repair: stage => repair('storage-not-shared', () => onEach(stage, THREE, 'mount --bind /root/shared /cm/shared')),
    steps: /^quorate run replace-failed-member -e node=node003 .*\nby hand: storage-not-shared$/,
  },
  {
    name: 'authentication was turned on, and a member has a new disk',
    site: 'BCM 11',
    comesAbout: async stage => {
      await on(stage, 'node001', ENABLE_AUTHENTICATION);
      await on(
        stage,
        'node002',
        'rm -r /var/lib/etcd/member; install -d -m 700 /srv/disk /srv/disk/lost+found; mount --bind /srv/disk /var/lib/etcd',
      );
      await stage.fault('kill-etcd', 'node002');
    },
    says: /authentication is on[\s\S]*node002 are gone/,
    repair: stage => repair('authentication-on', () => on(stage, 'node001', 'etcdctl auth disable')),
    steps: /^by hand: authentication-on\n[\s\S]*quorate run replace-failed-member -e node=node002/,
  },
  {
    name: 'authentication was turned on in etcd 3.4, which cannot be asked about it, and the API server has no user',
    site: 'BCM 9',
    comesAbout: async stage => {
      await on(
        stage,
        'headnode',
        `cd ${CERTIFICATES}
        openssl req -new -newkey rsa:2048 -nodes -keyout api.key -subj /CN=kube-apiserver |
          openssl x509 -req -CA etcdca-kube-default.pem -CAkey etcdca-kube-default.key -set_serial 7 -out api.pem
        sed -i -E 's,(--etcd-certfile=)[^ ]+,\\1${CERTIFICATES}/api.pem,; s,(--etcd-keyfile=)[^ ]+,\\1${CERTIFICATES}/api.key,' /etc/systemd/system/kube-apiserver.service
        systemctl daemon-reload; systemctl restart kube-apiserver`,
      );
      await on(stage, 'node001', ENABLE_AUTHENTICATION);
    },
    says: /authentication is on in etcd, and the Kubernetes API server on headnode is not ready/,
    repair: stage => repair('authentication-on', () => on(stage, 'node001', 'etcdctl auth disable')),
    steps: /^by hand: authentication-on$/,
  },
  {
    name: 'the alarm CORRUPT',
    site: 'BCM 11',
    comesAbout: async stage => {
      await stage.configure('experimental-corrupt-check-time', '10s');
      await leads(stage, 'node001');
      await stage.spoilValue('node003');
    },
    says: /accepts no writes \(alarm CORRUPT\)[\s\S]*data of node003 differ/,
    steps:
      /^quorate run remove-member -e node=node003 --allow alarm\n.*alarm disarm.*\n[\s\S]*quorate run extend-to-three/,
  },
  {
    name: 'the alarm NOSPACE, and a node that is off for good',
    site: 'BCM 11',
    comesAbout: async stage => {
      await exceedQuota(stage);
      await stage.fault('power-off', 'node003');
    },
    says: /^clients can read, but etcd accepts no writes \(alarm NOSPACE\)[\s\S]*node003 is off/,
    repair: stage => repair('node-off', ({ fallback }) => stage.type(fallback?.plan[0]?.command ?? 'false')),
    steps:
      /^by hand: node-off\n[\s\S]*quorate run defragment\n[\s\S]*quorate run extend-to-three -e nodes=node001,node002,node004/,
    members: ['node001', 'node002', 'node004'],
  },
  {
    name: 'a node has a new disk and a new host key',
    site: 'BCM 11',
    comesAbout: async stage => {
      await reinstall(stage, ['node003']);
      const renew =
        'rm /etc/ssh/ssh_host_*; ssh-keygen -q -t ed25519 -N "" -f /etc/ssh/ssh_host_ed25519_key; systemctl restart ssh';
      await on(stage, 'node003', renew);
    },
    says: /node003 .*host key/,
    repair: stage =>
      repair('login-fails', () =>
        on(
          stage,
          'headnode',
          'for h in node003 10.141.0.3; do ssh-keygen -R $h; ssh -o StrictHostKeyChecking=accept-new $h true; done',
        ),
      ),
    steps: /^by hand: login-fails\nquorate run replace-failed-member -e node=node003/,
  },
  {
    name: 'a snapshot is restored after keys were deleted',
    site: 'BCM 11',
    comesAbout: async stage => {
      await takeSnapshot(stage);
      await on(stage, 'node001', 'for i in $(seq 20); do etcdctl put counter $i; done; etcdctl del counter');
      const before = await revisionOf(stage);
      const inputs = `-e nodes=${THREE} -e snapshot=${(await stage.status()).backup?.path} -e despite_quorum=true`;
      expect(
        await stage.type(`quorate run restore-cluster ${inputs} --allow quorum-lost --allow newer-data`),
      ).toMatchObject({ exitCode: 0 });
      expect(await revisionOf(stage)).toBeGreaterThan(before);
    },
    // The new ID is no loss.
    isHealthy: true,
    says: /^clients can read and write(?![\s\S]*error:)/,
    steps: /^$/,
    loses: true,
  },
  {
    name: 'the only member comes back with an empty disk',
    site: 'one member',
    comesAbout: async stage => {
      await stage.lab.lab('writer', 'stop');
      await takeSnapshot(stage);
      await reinstall(stage, ['node001']);
    },
    says: /it began empty/,
    steps: /^quorate run restore-cluster -e nodes=node001 -e snapshot=.*\nquorate run extend-to-three/,
  },
  {
    name: 'a second voter was added to a single member, and never started',
    site: 'one member',
    comesAbout: stage => on(stage, 'node001', 'etcdctl member add node002 --peer-urls=https://10.141.0.2:2380'),
    says: /node002 was added as a voter but never started/,
    steps: /^cmsh .*set nodes node002[^\n]*\n(?![\s\S]*restore-cluster)/,
  },
];
