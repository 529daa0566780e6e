// The faults of a whole cluster under BCM. Most have several causes, and come from public reports.
import { expect } from 'vitest';
import type { FindingKind } from '../../src/diagnosis/finding.ts';
import { etcdctl, exceedQuota } from '../../src/stage/by-hand.ts';
import { until } from '../support/runs.ts';
import type { LabStage } from '../support/stage/lab-stage.ts';
import { dropIn, type LabFaults, overwriteLog, PASSWORD, removeDropIns } from './fault.ts';
import type { Repair } from './on-any-stage.ts';

const THREE = ['node001', 'node002', 'node003'];
const CERTIFICATES = '/cm/local/apps/etcd/var/etc';
const ENABLE_AUTHENTICATION =
  'etcdctl user add root:practice; etcdctl role add root; etcdctl user grant-role root root; etcdctl auth enable';

/** Runs in a login shell with etcd's environment module. Many incidents include a non-zero exit status. */
const on = async (stage: LabStage, host: string, script: string): Promise<string> =>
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

const LEAVE_PASSWORDS = `mkdir -p /etc/cron.d
  echo '0 3 * * * root etcdctl --user root:${PASSWORD} snapshot save /backup/etcd.db' > /etc/cron.d/etcd-copy
  echo ETCD_ROOT_PW=${PASSWORD} > /etc/default/etcdctl
  echo 'sshpass -p ${PASSWORD} scp /backup/etcd.db store:' > /usr/local/sbin/etcd-copy
  systemd-run -q --unit=etcd-check sh -c 'echo etcdctl --user=root:${PASSWORD} has failed; exit 1'`;

export const underBcm: LabFaults = {
  "two nodes have each other's addresses": {
    site: 'BCM 11',
    strike: stage => setAddresses(stage, 3, 2),
    says: /the address of node002, 10.141.0.2, leads to the machine node003/,
    repair: stage => repair('wrong-machine', () => setAddresses(stage, 2, 3)),
    steps: /^(?!.*(renew|restore|replace)).*wrong-machine/s,
  },
  'the certificate authority has expired, and the members restart': {
    site: 'BCM 9',
    strike: stage =>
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
  'CMDaemon is down, and a member stopped': {
    site: 'BCM 9',
    strike: async stage => {
      await stage.stop('node003');
      await stage.fault('cmdaemon', 'notConnected=true');
      await on(stage, 'headnode', 'systemctl stop cmd');
    },
    says: /CMDaemon does not answer[\s\S]*etcd on node003 is stopped/,
    repair: stage => repair('platform-down', () => stage.fault('cmdaemon', 'notConnected=false')),
    steps: /^systemctl restart cmd/,
  },
  'a stopped member still has ETCD_FORCE_NEW_CLUSTER in a drop-in': {
    site: 'BCM 9',
    strike: async stage => {
      await stage.stop('node003');
      await dropIn(stage, 'node003', 'recovery', 'Environment=ETCD_FORCE_NEW_CLUSTER=true');
    },
    says: /ETCD_FORCE_NEW_CLUSTER in \S+recovery.conf/,
    repair: stage => repair('new-cluster-forced', () => removeDropIns(stage, 'node003')),
    steps: /^by hand: new-cluster-forced\nquorate run start-member -e node=node003$/,
  },
  'no inodes are left': {
    site: 'BCM 9',
    strike: async stage => {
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
  'each leader stalls': {
    site: 'BCM 9',
    strike: async stage => {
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
  'the leader and one follower cannot reach each other': {
    site: 'BCM 9',
    strike: async stage => {
      await leads(stage, 'node001');
      await on(stage, 'node003', linkRules('add'));
    },
    says: /node001 and node003 can't reach each other/,
    repair: stage => repair('link-down', () => on(stage, 'node003', linkRules('del'))),
    steps: /^(quorate run move-leader -e to=node002\n)?by hand: link-down$/,
  },
  'all disks are new, and only a copy of a database is left': {
    site: 'BCM 9',
    strike: async stage => {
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
  'a script would stop etcd while one voter is off': {
    site: 'BCM 9',
    strike: async stage => {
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
  'a power cut damages two databases': {
    site: 'BCM 9',
    strike: async stage => {
      for (const node of ['node001', 'node002']) {
        await stage.fault('freeze-etcd', node);
        const zero =
          'dd if=/dev/zero of=$db bs=4096 seek=2 count=$(($(stat -c %s $db) / 4096 - 2)) conv=notrunc status=none';
        await on(stage, node, `db=/var/lib/etcd/member/snap/db; ${zero}`);
      }
      for (const node of THREE) await stage.fault('power-off', node);
      for (const node of THREE) await stage.fault('power-on', node);
    },
    says: /node001, node002 cannot be read, and may have later writes/,
    steps: /^quorate run snapshot-without-quorum -e node=node003 .*\nquorate run restore-cluster .*etcd-node003-/,
  },
  'the shared storage is not mounted, and a log is damaged': {
    site: 'BCM 9',
    strike: async stage => {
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
  'authentication was turned on, and a member has a new disk': {
    site: 'BCM 11',
    strike: async stage => {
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
  'authentication was turned on in etcd 3.4, which cannot be asked about it, and the API server has no user': {
    site: 'BCM 9',
    strike: async stage => {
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
  'the alarm CORRUPT': {
    site: 'BCM 11',
    strike: async stage => {
      await stage.configure('experimental-corrupt-check-time', '10s');
      await leads(stage, 'node001');
      await stage.spoilValue('node003');
    },
    says: /accepts no writes \(alarm CORRUPT\)[\s\S]*data of node003 differ/,
    steps:
      /^quorate run remove-member -e node=node003 --allow alarm\n.*alarm disarm.*\n[\s\S]*quorate run extend-to-three/,
  },
  'the alarm NOSPACE, and a node that is off for good': {
    site: 'BCM 11',
    strike: async stage => {
      await exceedQuota(stage);
      await stage.fault('power-off', 'node003');
    },
    says: /^clients can read, but etcd accepts no writes \(alarm NOSPACE\)[\s\S]*node003 is off/,
    repair: stage => repair('node-off', ({ fallback }) => stage.type(fallback?.plan[0]?.command ?? 'false')),
    steps:
      /^by hand: node-off\n[\s\S]*quorate run defragment\n[\s\S]*quorate run extend-to-three -e nodes=node001,node002,node004/,
    voters: ['node001', 'node002', 'node004'],
  },
  'a node has a new disk and a new host key': {
    site: 'BCM 11',
    strike: async stage => {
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
  'a snapshot is restored after keys were deleted': {
    site: 'BCM 11',
    strike: async stage => {
      await takeSnapshot(stage);
      await on(stage, 'node001', 'for i in $(seq 20); do etcdctl put counter $i; done; etcdctl del counter');
      const before = await revisionOf(stage);
      const inputs = `-e nodes=${THREE} -e snapshot=${(await stage.status()).backup?.path} -e despite_quorum=true`;
      expect(
        await stage.type(`quorate run restore-cluster ${inputs} --allow quorum-lost --allow newer-data`),
      ).toMatchObject({ exitCode: 0 });
      expect(await revisionOf(stage)).toBeGreaterThan(before);
    },
    // The new ID does not count as a loss.
    isHealthy: true,
    says: /^clients can read and write(?![\s\S]*error:)/,
    steps: /^$/,
    loses: true,
  },
  'the only member comes back with an empty disk': {
    site: 'one member',
    strike: async stage => {
      await stage.lab.lab('writer', 'stop');
      await takeSnapshot(stage);
      await reinstall(stage, ['node001']);
    },
    says: /it began empty/,
    steps: /^quorate run restore-cluster -e nodes=node001 -e snapshot=.*\nquorate run extend-to-three/,
  },
  'a second voter was added to a single member, and never started': {
    site: 'one member',
    strike: stage => on(stage, 'node001', 'etcdctl member add node002 --peer-urls=https://10.141.0.2:2380'),
    says: /node002 was added as a voter but never started/,
    steps: /^quorate run start-member -e node=node002[^\n]*\n(?![\s\S]*restore-cluster)/,
  },
  'three members were restored as one, whose log is damaged': {
    site: 'BCM 9',
    async strike(stage) {
      await stage.takeAway('node002');
      await stage.takeAway('node003');
      await stage.run('snapshot-without-quorum', { node: 'node001', nodes: 'node001' });
      const [restore = 'false'] =
        /quorate run restore-cluster[^"]*/.exec(JSON.stringify((await stage.status()).fallback)) ?? [];
      await stage.type(restore);
      await etcdctl(stage, 'node001', 'put', 'after-the-snapshot', 'yes');
      await stage.status();
      await stage.sh(
        'node001',
        `${overwriteLog(100, 'b"torn" * 50')}; systemctl kill -s KILL etcd; sleep 1; systemctl start --no-block etcd`,
      );
      await stage.pause(12);
    },
  },
  'history fills the quota, beside many small keys': {
    site: 'BCM 9',
    strike: exceedQuota,
  },
  'a node is off, and another has new files with passwords': {
    site: 'BCM 9',
    async strike(stage) {
      await stage.sh('node002', LEAVE_PASSWORDS);
      await dropIn(stage, 'node002', 'site', `Environment=BACKUP_PASS=${PASSWORD} ETCD_ROOT_PW=${PASSWORD}`);
      await stage.takeAway('node003');
    },
  },
};
