// Hard incidents, most of them from public reports, each with what `quorate status` must say, and what a person does by hand.
import { expect } from 'vitest';
import { type } from './advice.ts';
import { fault, on, type Repairs, statusOf } from './healing.ts';
import type { TestLab } from './lab.ts';
import { cmsh, serve, until } from './runs.ts';
import { stopForGood } from './situations.ts';

export interface Incident {
  readonly name: string;
  readonly site: 'BCM 9' | 'BCM 11' | 'one member';
  comesAbout(lab: TestLab): Promise<unknown>;
  /** In the text of `quorate status`, as soon as the incident shows. */
  readonly says: RegExp;
  repairs?(lab: TestLab): Repairs;
  /** What is typed and done, one step a line. */
  readonly steps: RegExp;
  /** Default: the first three nodes. */
  readonly members?: readonly string[];
  /** The writes since the snapshot are gone. */
  readonly loses?: true;
}

const THREE = ['node001', 'node002', 'node003'];
const CERTIFICATES = '/cm/local/apps/etcd/var/etc';
const DROP_INS = '/etc/systemd/system/etcd.service.d';

const onEach = (lab: TestLab, nodes: readonly string[], script: string) =>
  Promise.all(nodes.map(node => on(lab, node, script)));

export const dropIn = (lab: TestLab, node: string, name: string, line: string) =>
  on(
    lab,
    node,
    `mkdir -p ${DROP_INS}; printf '[Service]\\n${line}\\n' > ${DROP_INS}/${name}.conf; systemctl daemon-reload`,
  );

export const removeDropIns = (lab: TestLab, node: string) =>
  on(lab, node, `rm -r ${DROP_INS}; systemctl daemon-reload`);

/** BCM restarts all members for it. */
async function addOption(lab: TestLab, option: string): Promise<void> {
  await cmsh(
    lab,
    `configurationoverlay; use kube-default-etcd; roles; use etcd::host; append options "${option}"; commit`,
  );
  const has = `grep -qF -e '${option}' /proc/$(systemctl show -p MainPID etcd | cut -d= -f2)/cmdline && echo yes`;
  await until('all members have the option', async () =>
    (await onEach(lab, THREE, has)).every(said => said.includes('yes')),
  );
  await serve(lab, THREE);
}

export async function exceedQuota(lab: TestLab): Promise<void> {
  await addOption(lab, '--quota-backend-bytes=16777216');
  await on(
    lab,
    'node001',
    'for i in $(seq 60); do head -c 1000000 /dev/zero | etcdctl put filling 2>&1 | grep -q "space exceeded" && break; done',
  );
}

/** Changes a value in the database of a member, which does not notice. */
export async function spoilValue(lab: TestLab, node: string): Promise<void> {
  await fault(lab, 'cmdaemon', 'givesUp=true');
  const spoil = 'sed -i s/AAAABBBBCCCC/AAAABBBBCCCX/g /var/lib/etcd/member/snap/db';
  // It writes its database every 100 ms.
  await on(lab, node, `etcdctl put odd AAAABBBBCCCC; sleep 1; systemctl stop etcd; ${spoil}; systemctl start etcd`);
  await fault(lab, 'cmdaemon', 'givesUp=false');
}

export async function damageLog(lab: TestLab, node: string): Promise<void> {
  await on(lab, node, 'for f in /var/lib/etcd/member/wal/*.wal; do head -c 4096 /dev/urandom > $f; done');
  await fault(lab, 'kill-etcd', node);
}

const leads = (lab: TestLab, node: string) =>
  lab.must('headnode', ['quorate', 'run', 'move-leader', '-e', `to=${node}`, '--yes']);
const takeSnapshot = (lab: TestLab) => lab.must('headnode', ['quorate', 'run', 'snapshot', '--yes']);

async function reinstall(lab: TestLab, nodes: readonly string[]): Promise<void> {
  for (const node of nodes) await fault(lab, 'wipe', node);
  for (const node of nodes) await fault(lab, 'power-on', node);
}

const revisionOf = async (lab: TestLab): Promise<number> =>
  JSON.parse(await lab.etcdctl('node001', 'get counter -w json')).header.revision;

const linkRules = (verb: string): string =>
  `for port in 2380 5002; do for side in dport sport; do ip rule ${verb} to 10.141.0.1 $side $port blackhole; done; done`;

const STALL = `module load etcd
while sleep 4; do
  [ "$(etcdctl endpoint status | cut -d, -f5)" = " true" ] || continue
  pid=$(systemctl show --value -p MainPID etcd); [ "$pid" -gt 0 ] && { kill -STOP $pid; sleep 2.5; kill -CONT $pid; }
done`;

export const incidents: readonly Incident[] = [
  {
    name: 'the certificate authority has expired, and the members restart',
    site: 'BCM 9',
    comesAbout: lab =>
      on(
        lab,
        'headnode',
        `cd ${CERTIFICATES}; ca=etcdca-kube-default; cp $ca.pem /root/valid.pem
        openssl x509 -in $ca.pem -signkey $ca.key -days 0 -out /root/expired.pem; cat /root/expired.pem > $ca.pem; sleep 2
        for n in ${THREE.join(' ')}; do ssh $n "cat > $PWD/$ca.pem; systemctl restart --no-block etcd" < $ca.pem; done`,
      ),
    says: /certificate authority of etcd .* expired on \d{4}-\d\d-\d\d: \S+etcdca-kube-default.pem on node001, node002, node003/,
    repairs: lab => ({
      'authority-expired': () =>
        on(
          lab,
          'headnode',
          `ca=${CERTIFICATES}/etcdca-kube-default.pem; cat /root/valid.pem > $ca
          for n in ${THREE.join(' ')}; do ssh $n "cat > $ca; systemctl restart --no-block etcd" < $ca; done`,
        ),
    }),
    steps: /^by hand: authority-expired/,
  },
  {
    name: 'CMDaemon is down, and a member stopped',
    site: 'BCM 9',
    comesAbout: async lab => {
      await stopForGood(lab, ['node003']);
      await fault(lab, 'cmdaemon', 'notConnected=true');
      await on(lab, 'headnode', 'systemctl stop cmd');
    },
    says: /CMDaemon does not answer[\s\S]*etcd on node003 is stopped/,
    repairs: lab => ({ 'platform-down': () => fault(lab, 'cmdaemon', 'notConnected=false') }),
    steps: /^systemctl restart cmd/,
  },
  {
    name: 'a stopped member still has ETCD_FORCE_NEW_CLUSTER in a drop-in',
    site: 'BCM 9',
    comesAbout: async lab => {
      await stopForGood(lab, ['node003']);
      await dropIn(lab, 'node003', 'recovery', 'Environment=ETCD_FORCE_NEW_CLUSTER=true');
    },
    says: /ETCD_FORCE_NEW_CLUSTER in \S+recovery.conf/,
    repairs: lab => ({ 'new-cluster-forced': () => removeDropIns(lab, 'node003') }),
    steps: /^by hand: new-cluster-forced\nquorate run start-member -e node=node003$/,
  },
  {
    name: 'no inodes are left',
    site: 'BCM 9',
    comesAbout: async lab => {
      await stopForGood(lab, ['node003']);
      await on(
        lab,
        'node003',
        `cd /var/lib; cp -a etcd /root/data; rm -f /root/data/member/wal/*.tmp
        mount -t tmpfs -o size=2g,nr_inodes=200,mode=700 tmpfs etcd; cp -a /root/data/member etcd; rm -r /root/data
        mkdir etcd/litter; i=0; while touch etcd/litter/$((i++)) 2>/dev/null; do :; done; systemctl start etcd; systemctl stop etcd`,
      );
    },
    says: /has no free inodes/,
    repairs: lab => ({ 'disk-full': () => on(lab, 'node003', 'rm -r /var/lib/etcd/litter') }),
    steps: /^by hand: disk-full(\nquorate run start-member -e node=node003)?$/,
  },
  {
    name: 'each leader stalls',
    site: 'BCM 9',
    comesAbout: async lab => {
      await onEach(
        lab,
        THREE,
        `cat > /root/stall <<'END'\n${STALL}\nEND\nsystemd-run --quiet --unit stall bash -l /root/stall`,
      );
      await until(
        'status notices',
        async () => (await statusOf(lab)).causes.some(({ kind }) => kind === 'leader-unstable'),
        120_000,
      );
      await onEach(lab, THREE, 'systemctl stop stall; systemctl kill --signal=CONT etcd');
    },
    says: /warning: the leader changed \d+ times/,
    steps: /^$/,
  },
  {
    name: 'a drop-in limits the memory of a member',
    site: 'BCM 9',
    comesAbout: async lab => {
      await dropIn(lab, 'node003', 'memory', 'LimitDATA=50M');
      await on(lab, 'node003', 'systemctl restart --no-block etcd');
    },
    says: /etcd on node003 failed .*(pthread_create|memory)[\s\S]*only node003 has the drop-in \S+memory.conf: LimitDATA=50M/,
    repairs: lab => ({ 'etcd-crashes': () => removeDropIns(lab, 'node003') }),
    steps: /^by hand: etcd-crashes(\nquorate run start-member -e node=node003)?$/,
  },
  {
    name: 'the leader and one follower cannot reach each other',
    site: 'BCM 9',
    comesAbout: async lab => {
      await leads(lab, 'node001');
      await on(lab, 'node003', linkRules('add'));
    },
    says: /node001 and node003 can't reach each other/,
    repairs: lab => ({ 'link-down': () => on(lab, 'node003', linkRules('del')) }),
    steps: /^(quorate run move-leader -e to=node002\n)?by hand: link-down$/,
  },
  {
    name: 'all disks are new, and only a copy of a database is left',
    site: 'BCM 9',
    comesAbout: async lab => {
      await statusOf(lab);
      await lab.lab('writer', 'stop');
      await on(lab, 'node001', 'sleep 1; cp /var/lib/etcd/member/snap/db /cm/shared/last.db');
      await reinstall(lab, THREE);
    },
    says: /the data of the cluster are gone|the cluster has lost data/,
    repairs: lab => ({
      'cluster-reset': async ({ advice }) => {
        const [command = ''] = /quorate run restore-cluster [^.]*/.exec(advice.reason) ?? [];
        const typed = command.replace('FILE', '/cm/shared/last.db');
        expect(await on(lab, 'headnode', `${typed} --yes 2>&1`)).toMatch(
          /like a copy of a database[\s\S]*without_checksum=true/,
        );
        expect(await type(lab, `${typed} -e without_checksum=true`)).toBe(0);
      },
    }),
    steps: /^by hand: cluster-reset$/,
  },
  {
    name: 'a script would stop etcd while one voter is off',
    site: 'BCM 9',
    comesAbout: async lab => {
      await fault(lab, 'power-off', 'node003');
      await onEach(
        lab,
        ['node001', 'node002'],
        `printf '#!/bin/sh\\nsystemctl stop etcd\\n' > /root/maintain; chmod +x /root/maintain`,
      );
      await lab.must(
        'headnode',
        ['tee', '/root/maintain.yml'],
        '- hosts: node001,node002\n  tasks:\n    - command: /root/maintain\n',
      );
      expect((await lab.exec('headnode', ['quorate', 'run', '/root/maintain.yml'])).exitCode).toBe(6);
    },
    says: /clients can read and write; one more failure[\s\S]*node003 is off/,
    repairs: lab => ({ 'node-off': () => fault(lab, 'power-on', 'node003') }),
    steps: /^by hand: node-off/,
  },
  {
    name: 'a power cut damages two databases',
    site: 'BCM 9',
    comesAbout: async lab => {
      for (const node of ['node001', 'node002']) {
        await fault(lab, 'freeze-etcd', node);
        const zero =
          'dd if=/dev/zero of=$db bs=4096 seek=2 count=$(($(stat -c %s $db) / 4096 - 2)) conv=notrunc status=none';
        await on(lab, node, `db=/var/lib/etcd/member/snap/db; ${zero}`);
      }
      for (const node of THREE) await fault(lab, 'power-off', node);
      for (const node of THREE) await fault(lab, 'power-on', node);
    },
    says: /node003 has the newest data/,
    steps: /^quorate run snapshot-without-quorum -e node=node003 .*\nquorate run restore-cluster .*etcd-node003-/,
  },
  {
    name: 'the shared storage is not mounted, and a log is damaged',
    site: 'BCM 9',
    comesAbout: async lab => {
      await onEach(
        lab,
        [...THREE, 'node004'],
        'mkdir /root/shared; mount --bind /cm/shared /root/shared; umount --lazy /cm/shared',
      );
      await damageLog(lab, 'node003');
    },
    says: /node003 are damaged[\s\S]*\/cm\/shared is not mounted on node001, node002, node003.*local disk/,
    repairs: lab => ({ 'storage-not-shared': () => onEach(lab, THREE, 'mount --bind /root/shared /cm/shared') }),
    steps: /^quorate run replace-failed-member -e node=node003 .*\nby hand: storage-not-shared$/,
  },
  {
    name: 'authentication was turned on, and a member has a new disk',
    site: 'BCM 11',
    comesAbout: async lab => {
      await on(
        lab,
        'node001',
        'etcdctl user add root:practice; etcdctl role add root; etcdctl user grant-role root root; etcdctl auth enable',
      );
      await on(
        lab,
        'node002',
        'mount -t tmpfs -o size=2g,mode=700 tmpfs /var/lib/etcd; mkdir /var/lib/etcd/lost+found',
      );
      await fault(lab, 'kill-etcd', 'node002');
    },
    says: /authentication is on[\s\S]*node002 are gone/,
    repairs: lab => ({ 'authentication-on': () => on(lab, 'node001', 'etcdctl auth disable') }),
    steps: /^by hand: authentication-on\n[\s\S]*quorate run replace-failed-member -e node=node002/,
  },
  {
    name: 'the alarm CORRUPT',
    site: 'BCM 11',
    comesAbout: async lab => {
      await addOption(lab, '--experimental-corrupt-check-time=10s');
      await leads(lab, 'node001');
      await spoilValue(lab, 'node003');
    },
    says: /accepts no writes \(alarm CORRUPT\)[\s\S]*data of node003 differ/,
    steps:
      /^quorate run remove-member -e node=node003 --allow alarm\n.*alarm disarm.*\n[\s\S]*quorate run extend-to-three/,
  },
  {
    name: 'the alarm NOSPACE, and a node that is off for good',
    site: 'BCM 11',
    comesAbout: async lab => {
      await exceedQuota(lab);
      await fault(lab, 'power-off', 'node003');
    },
    says: /^clients can read, but etcd accepts no writes \(alarm NOSPACE\)[\s\S]*node003 is off/,
    repairs: lab => ({ 'node-off': ({ fallback }) => type(lab, fallback?.plan[0]?.command ?? 'false') }),
    steps:
      /^by hand: node-off\n[\s\S]*quorate run defragment\n[\s\S]*quorate run extend-to-three -e nodes=node001,node002,node004/,
    members: ['node001', 'node002', 'node004'],
  },
  {
    name: 'a node has a new disk and a new host key',
    site: 'BCM 11',
    comesAbout: async lab => {
      await reinstall(lab, ['node003']);
      const renew =
        'rm /etc/ssh/ssh_host_*; ssh-keygen -q -t ed25519 -N "" -f /etc/ssh/ssh_host_ed25519_key; systemctl restart ssh';
      await on(lab, 'node003', renew);
    },
    says: /node003 .*host key/,
    repairs: lab => ({
      'login-fails': () =>
        on(
          lab,
          'headnode',
          'for h in node003 10.141.0.3; do ssh-keygen -R $h; ssh -o StrictHostKeyChecking=accept-new $h true; done',
        ),
    }),
    steps: /^by hand: login-fails\nquorate run replace-failed-member -e node=node003/,
  },
  {
    name: 'a snapshot is restored after keys were deleted',
    site: 'BCM 11',
    comesAbout: async lab => {
      await takeSnapshot(lab);
      await on(lab, 'node001', 'for i in $(seq 20); do etcdctl put counter $i; done; etcdctl del counter');
      const before = await revisionOf(lab);
      const inputs = `-e nodes=${THREE} -e snapshot=${(await statusOf(lab)).backup?.path} -e despite_quorum=true`;
      expect(await type(lab, `quorate run restore-cluster ${inputs} --allow quorum-lost --allow newer-data`)).toBe(0);
      expect(await revisionOf(lab)).toBeGreaterThan(before);
    },
    // The new ID is no loss.
    says: /^clients can read and write(?![\s\S]*error:)/,
    steps: /^$/,
    loses: true,
  },
  {
    name: 'the only member comes back with an empty disk',
    site: 'one member',
    comesAbout: async lab => {
      await lab.lab('writer', 'stop');
      await takeSnapshot(lab);
      await reinstall(lab, ['node001']);
    },
    says: /it began empty/,
    steps: /^quorate run restore-cluster -e nodes=node001 -e snapshot=.*\nquorate run extend-to-three/,
  },
  {
    name: 'a second voter was added to a single member, and never started',
    site: 'one member',
    comesAbout: lab => on(lab, 'node001', 'etcdctl member add node002 --peer-urls=https://10.141.0.2:2380'),
    says: /node002 was added as a voter but never started/,
    steps: /^cmsh .*set nodes node002[^\n]*\n(?![\s\S]*restore-cluster)/,
  },
];
