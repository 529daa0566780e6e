// What goes wrong with an etcd cluster under BCM, each brought about as it happens.
import { waitForAdvice } from './advice.ts';
import { succeeded, type TestLab } from './lab.ts';
import { addByHand, cmsh, isActive, leaderOf, memberId, replaceDisk, serve, until } from './runs.ts';

export interface Situation {
  readonly name: string;
  /** `all` are the nodes of the members; one more node is there that is none. */
  comesAbout(lab: TestLab, all: readonly string[]): Promise<unknown>;
  /** In what is typed, or in why there is nothing to type. */
  readonly advice: RegExp;
  /** What only a person can do, after the advice has said so. */
  outside?(lab: TestLab, all: readonly string[]): Promise<unknown>;
  /** What is written to one that is apart is only there. */
  readonly loses?: true;
  /** Also in `.ci/run`. */
  readonly always?: true;
}

const CERTIFICATES = '/cm/local/apps/etcd/var/etc';
const OVERLAY = 'configurationoverlay; use kube-default-etcd';

const fault = async (lab: TestLab, ...words: string[]) => succeeded(await lab.lab('fault', ...words));
const sh = (lab: TestLab, host: string, script: string) => lab.must(host, ['bash', '-c', script]);

/** etcd is stopped, and BCM gives up on it. */
export async function stopForGood(lab: TestLab, nodes: readonly string[]): Promise<void> {
  await fault(lab, 'cmdaemon', 'givesUp=true');
  await Promise.all(nodes.map(node => sh(lab, node, 'systemctl stop etcd')));
  for (const node of nodes) await until(`etcd has ended on ${node}`, async () => !(await isActive(lab, node)));
  // Until CMDaemon has heard of it twice.
  await until('CMDaemon has given up', async () => {
    const events = await cmsh(lab, 'events 20');
    return nodes.every(node => events.includes(`${node}: Service etcd died`));
  });
  await fault(lab, 'cmdaemon', 'givesUp=false');
}

/** A member gets a certificate that no authority has issued, and restarts with it. */
export async function spoilCertificate(lab: TestLab, node: string): Promise<void> {
  const request = 'openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=wrong';
  await sh(lab, node, `cd ${CERTIFICATES} && ${request} -keyout member.key -out member.pem 2>/dev/null`);
  await sh(lab, node, 'systemctl restart --no-block etcd');
}

/** Somebody lists a member at a peer URL that leads nowhere. */
export async function misplace(lab: TestLab, node: string): Promise<void> {
  await lab.etcdctl(node, `member update ${await memberId(lab, node, node)} --peer-urls=https://wrong:2380`);
}

/** Cuts a node's connections with the other members, and no others; `del` brings them back. */
async function partFrom(lab: TestLab, node: string, all: readonly string[], verb: 'add' | 'del'): Promise<void> {
  for (const other of all.filter(name => name !== node)) {
    const address = (await sh(lab, node, `getent hosts ${other}`)).split(/\s/)[0];
    await sh(lab, node, `ip route ${verb} blackhole ${address}/32`);
  }
}

/** Starts etcd on a node once with other options than BCM's. */
async function startOnceWith(lab: TestLab, node: string, options: string): Promise<void> {
  const unit = '/etc/systemd/system/etcd.service';
  const start = String.raw`sed -n '/^ExecStart=/,/[^\\]$/p' ${unit} | sed '$ s|$| ${options}|'`;
  const dropIn = `mkdir -p ${unit}.d; { echo [Service]; echo ExecStart=; ${start}; } > ${unit}.d/once.conf`;
  await sh(lab, node, `${dropIn}; systemctl daemon-reload; systemctl start etcd`);
  await sh(lab, node, `rm -r ${unit}.d; systemctl daemon-reload`);
}

async function termOn(lab: TestLab, node: string): Promise<number> {
  return JSON.parse(await lab.etcdctl(node, 'endpoint status --write-out=json'))[0].Status.raftTerm;
}

/** Another one of these members leads, in the next term. */
async function moveLeader(lab: TestLab, [one = '', other = '']: readonly string[]): Promise<void> {
  const leader = await leaderOf(lab, one);
  const id = await memberId(lab, one, leader === one ? other : one);
  await lab.etcdctl(leader, `move-leader ${id}`);
}

export const situations: readonly Situation[] = [
  {
    name: 'a member that was stopped',
    always: true,
    comesAbout: lab => stopForGood(lab, ['node002']),
    advice: /^quorate run start-member -e node=node002$/m,
  },
  {
    name: 'a wrong certificate',
    always: true,
    comesAbout: lab => spoilCertificate(lab, 'node002'),
    advice: /^quorate run renew-certificate -e node=node002$/m,
  },
  {
    name: 'wrong certificates of all members',
    comesAbout: async (lab, all) => void (await Promise.all(all.map(node => spoilCertificate(lab, node)))),
    advice: /^quorate run renew-certificate -e node=node001,node002,node003\S* --allow unseen$/m,
  },
  {
    name: 'a member with a wrong peer URL',
    comesAbout: lab => misplace(lab, 'node002'),
    advice: /^quorate run update-peer-url -e node=node002$/m,
  },
  {
    name: 'a masked unit, behind which is that of BCM',
    comesAbout: async lab => {
      await stopForGood(lab, ['node002']);
      const units = '/etc/systemd/system/etcd.service /usr/lib/systemd/system/etcd.service';
      await sh(lab, 'node002', `mv ${units}; systemctl mask etcd; systemctl daemon-reload`);
    },
    advice: /^quorate run start-member -e node=node002$/m,
  },
  {
    name: "a mask in the place of BCM's unit",
    comesAbout: async lab => {
      await stopForGood(lab, ['node002']);
      await sh(lab, 'node002', 'ln -sf /dev/null /etc/systemd/system/etcd.service; systemctl daemon-reload');
    },
    advice: /unit that starts etcd is missing on node002.*reboot/,
    outside: lab => cmsh(lab, 'device; use node002; reboot'),
  },
  {
    name: 'a drop-in with another data directory',
    comesAbout: async lab => {
      await stopForGood(lab, ['node002']);
      const start = String.raw`sed -n '/^ExecStart=/,/[^\\]$/p' etcd.service | sed s,data-dir=/var/lib,data-dir=/data,`;
      const dropIn = `{ echo [Service]; echo ExecStart=; ${start}; } > etcd.service.d/data.conf`;
      await sh(lab, 'node002', `cd /etc/systemd/system; mkdir etcd.service.d; ${dropIn}; systemctl daemon-reload`);
    },
    advice: /its data are in \/var\/lib\/etcd, because of .*data\.conf/,
    outside: lab => sh(lab, 'node002', 'rm /etc/systemd/system/etcd.service.d/data.conf; systemctl daemon-reload'),
  },
  {
    name: 'a member that was started with --force-new-cluster',
    comesAbout: async lab => {
      await stopForGood(lab, ['node003']);
      await startOnceWith(lab, 'node003', '--force-new-cluster');
    },
    advice: /^cmsh .*removefrom nodes node003/m,
    loses: true,
  },
  {
    name: 'a member that began a cluster of its own with nothing',
    comesAbout: async lab => {
      await stopForGood(lab, ['node003']);
      await sh(lab, 'node003', 'rm -rf /var/lib/etcd/member');
      await startOnceWith(lab, 'node003', '--initial-cluster=node003=https://10.141.0.3:2380');
    },
    advice: /^cmsh .*removefrom nodes node003/m,
    loses: true,
  },
  {
    name: 'a key in the place of the lock',
    comesAbout: lab => lab.etcdctl('node001', 'put quorate/lock nobody'),
    advice: /^ssh node00\d .*etcdctl del quorate\/lock/m,
  },
  {
    name: 'a majority that was stopped',
    comesAbout: (lab, all) => stopForGood(lab, all.slice(0, (all.length + 1) / 2)),
    advice: /^quorate run start-member -e node=node001,node002/m,
  },
  {
    name: 'a clock that is wrong',
    comesAbout: lab => fault(lab, 'skew-clock', 'node002'),
    advice: /^ssh node002 chronyc makestep$/m,
  },
  {
    name: 'a full disk',
    comesAbout: async lab => {
      await fault(lab, 'fill', 'node003');
      await fault(lab, 'kill-etcd', 'node003');
    },
    advice: /node003.*full|full.*node003/,
    outside: lab => fault(lab, 'free', 'node003'),
  },
  {
    name: 'a disk that has become read-only',
    comesAbout: async lab => {
      const directory = '/var/lib/etcd';
      await sh(lab, 'node003', `mount --bind ${directory} ${directory}; mount -o remount,ro,bind ${directory}`);
      await fault(lab, 'kill-etcd', 'node003');
    },
    advice: /storage of node003 repaired.*replace-failed-member -e node=node003/,
    outside: lab => sh(lab, 'node003', 'umount --lazy /var/lib/etcd'),
  },
  {
    name: 'a database that has reached its quota',
    comesAbout: async lab => {
      await cmsh(lab, `${OVERLAY}; roles; use etcd::host; append options "--quota-backend-bytes=16777216"; commit`);
      const put = 'head -c 1000000 /dev/zero | etcdctl put filling';
      await until(
        'etcd accepts no writes',
        async () => {
          const { stderr } = await lab.exec('node001', ['bash', '--login', '-c', `module load etcd; ${put}`]);
          return stderr.includes('database space exceeded');
        },
        120_000,
      );
    },
    advice: /^quorate run defragment/m,
  },
  {
    name: "somebody's forgotten learner, on a host that BCM does not know",
    comesAbout: lab => addByHand(lab, 'node077', 'node001'),
    advice: /^quorate run cancel-add -e id=\w+/m,
  },
  {
    name: 'a learner that nobody has started',
    comesAbout: (lab, all) => addByHand(lab, `node00${all.length + 1}`, 'node001'),
    advice: /^quorate run cancel-add -e node=/m,
  },
  {
    name: 'a member that runs and stands in no overlay',
    comesAbout: async lab => {
      await cmsh(lab, `${OVERLAY}; removefrom nodes node003; commit`);
      const isStopped = async () => (await cmsh(lab, 'events 20')).includes('node003: Service etcd was stopped');
      await until('BCM has stopped etcd on node003', isStopped);
      await sh(lab, 'node003', 'systemctl start etcd');
    },
    advice: /^quorate run add-member -e node=node003/m,
  },
  {
    name: 'a member that was removed and still stands in its overlay',
    comesAbout: async lab => {
      const remove = `module load etcd && etcdctl member remove ${await memberId(lab, 'node001', 'node003')}`;
      // Not in the first seconds after a start.
      const isRemoved = async () => (await lab.exec('node001', ['bash', '--login', '-c', remove])).exitCode === 0;
      await until('node003 is removed', isRemoved);
    },
    // Then one more voter is advised, because an even number tolerates no more failures.
    advice: /^quorate run remove-member -e node=node003/m,
  },
  {
    name: 'data that were deleted under a running member',
    comesAbout: lab => sh(lab, 'node002', 'rm -rf /var/lib/etcd/*'),
    advice: /^quorate run remove-member -e node=node002$/m,
  },
  {
    name: 'a damaged log',
    comesAbout: async lab => {
      await sh(lab, 'node002', 'for f in /var/lib/etcd/member/wal/*.wal; do head -c 4096 /dev/urandom > "$f"; done');
      await fault(lab, 'kill-etcd', 'node002');
    },
    advice: /^quorate run replace-failed-member -e node=node002/m,
  },
  {
    name: 'a node with a new disk',
    comesAbout: lab => replaceDisk(lab, 'node002'),
    advice: /^quorate run replace-failed-member -e node=node002/m,
  },
  {
    name: 'new disks for a majority, started while the last member with the data was off',
    comesAbout: async (lab, all) => {
      // What is written to the new cluster is not meant to survive.
      await lab.lab('writer', 'stop');
      // The journal of a cluster that is not as young as this one no longer has its first start.
      await sh(lab, 'node001', 'rm -f /var/log/journal/*/*');
      const oldTerm = await termOn(lab, 'node001');
      for (const node of all) await fault(lab, 'power-off', node);
      const [, ...emptied] = all;
      for (const node of emptied) await fault(lab, 'wipe', node);
      for (const node of emptied) await fault(lab, 'power-on', node);
      await serve(lab, emptied);
      // With the later term, node001 could win an election and pass on its data, which leaves nothing to advise.
      while ((await termOn(lab, 'node002')) <= oldTerm) await moveLeader(lab, emptied);
      await fault(lab, 'power-on', 'node001');
      await waitForAdvice(lab, ({ command }) => command !== null);
    },
    advice: /^quorate run restore-cluster .*-e snapshot=\S+node001/m,
  },
  {
    name: 'a member that runs and does nothing',
    comesAbout: async lab => {
      await fault(lab, 'freeze-etcd', 'node002');
      await waitForAdvice(lab, ({ command }) => command !== null);
    },
    advice: /^quorate run start-member -e node=node002$/m,
  },
  {
    name: 'a firewall between a member and the others',
    comesAbout: (lab, all) => partFrom(lab, 'node002', all, 'add'),
    advice: /the other members can't connect to it/,
    outside: (lab, all) => partFrom(lab, 'node002', all, 'del'),
  },
  {
    name: 'a member that was stopped, on a node that no longer lets ssh in',
    comesAbout: async lab => {
      await stopForGood(lab, ['node002']);
      await sh(lab, 'node002', 'mv /root/.ssh/authorized_keys /root/.ssh/kept');
    },
    advice: /A login without a password must work/,
    outside: lab => sh(lab, 'node002', 'mv /root/.ssh/kept /root/.ssh/authorized_keys'),
  },
  {
    name: 'an API server that hangs',
    comesAbout: lab => sh(lab, 'headnode', 'systemctl kill --signal=STOP kube-apiserver'),
    advice: /^quorate run restart-api-server$/m,
  },
  {
    name: 'an overlay without members',
    comesAbout: async (lab, all) => {
      await cmsh(lab, `${OVERLAY}; clear nodes; commit`);
      for (const node of all) await until(`${node} is stopped`, async () => !(await isActive(lab, node)));
    },
    advice: /^quorate run start-member -e node=node001,node002,node003/m,
  },
  {
    name: 'silent corruption',
    comesAbout: async lab => {
      await lab.etcdctl('node001', 'put odd AAAABBBBCCCC');
      const spoil = 'sed -i s/AAAABBBBCCCC/AAAABBBBCCCX/g /var/lib/etcd/member/snap/db';
      // It writes its database every 100 ms.
      await sh(lab, 'node002', `sleep 1; systemctl stop etcd; ${spoil}; systemctl start etcd`);
    },
    advice: /^quorate run remove-member -e node=node002$/m,
  },
  {
    name: 'a voter that was added by hand and never started, and another one that was stopped',
    comesAbout: async (lab, all) => {
      const spare = all.length + 1;
      const add = `module load etcd && etcdctl member add node00${spare} --peer-urls=https://10.141.0.${spare}:2380`;
      const isAdded = async () => (await lab.exec('node001', ['bash', '--login', '-c', add])).exitCode === 0;
      await until('it is added', isAdded);
      await stopForGood(lab, ['node003']);
    },
    advice: /^quorate run start-member -e node=node003$/m,
  },
];
