// The faults of a member that need real hosts: a shell, signals, clocks, routes, or etcd's own checks of certificates.
import type { FindingKind } from '../../src/diagnosis/finding.ts';
import {
  addUnstartedMember,
  etcdctl,
  idOn,
  leaderNode,
  saveSnapshot,
  until,
  untilServing,
} from '../../src/stage/by-hand.ts';
import { MACHINES, node as nodeNumber } from '../../src/stage/stage.ts';
import { cmsh } from '../support/runs.ts';
import type { LabStage } from '../support/stage/lab-stage.ts';
import { dropIn, type LabFaults, removeDropIns, UNIT } from './fault.ts';
import type { Repair } from './on-any-stage.ts';

const DATA = '/var/lib/etcd';
const BCM = ['bcm'] as const;
const STARTED = /^quorate run start-member -e node=node002$/m;

const byScript =
  (kind: FindingKind, script: string) =>
  (stage: LabStage, node: string): Repair => ({ shownAs: [kind], apply: () => stage.sh(node, script) });

/** Cuts a node's connections with the other members, and no others; `del` brings them back. */
async function partFrom(stage: LabStage, node: string, verb: 'add' | 'del'): Promise<void> {
  for (const other of stage.members.filter(name => name !== node))
    await stage.sh(node, `ip route ${verb} blackhole ${new URL(stage.peerUrl(other)).hostname}/32`);
}

/** Prints a drop-in with the unit's own `ExecStart`, after `sed` has applied `edit` to it. */
const editedStart = (edit: string): string =>
  String.raw`{ echo [Service]; echo ExecStart=; sed -n '/^ExecStart=/,/[^\\]$/p' ${UNIT} | sed '${edit}'; }`;

/** Starts etcd on a node once with other options than BCM's. */
async function startOnceWith(stage: LabStage, node: string, options: string): Promise<void> {
  const write = `mkdir -p ${UNIT}.d; ${editedStart(`$ s|$| ${options}|`)} > ${UNIT}.d/once.conf`;
  await stage.sh(node, `${write}; systemctl daemon-reload; systemctl start etcd`);
  await removeDropIns(stage, node);
}

async function termOn(stage: LabStage, node: string): Promise<number> {
  return JSON.parse(await etcdctl(stage, node, 'endpoint', 'status', '--write-out=json'))[0].Status.raftTerm;
}

async function foundEmptyMajority(stage: LabStage): Promise<void> {
  const [survivor = '', ...emptied] = stage.members;
  const [one = '', other = ''] = emptied;
  // Writes to the new cluster are not meant to survive.
  await stage.lab.lab('writer', 'stop');
  // On an older cluster, the systemd journal no longer contains the first start.
  await stage.sh(survivor, 'rm -f /var/log/journal/*/*');
  const oldTerm = await termOn(stage, survivor);
  for (const node of stage.members) await stage.takeAway(node);
  for (const node of emptied) await stage.fault('wipe', node);
  for (const node of emptied) await stage.bringBack(node);
  await untilServing(stage, emptied);
  // With the later term, the survivor could win an election and pass on its data, which leaves nothing to advise.
  while ((await termOn(stage, one)) <= oldTerm) {
    const leader = (await leaderNode(stage, one)) ?? one;
    await etcdctl(stage, leader, 'move-leader', await idOn(stage, leader === one ? other : one));
  }
  await stage.bringBack(survivor);
  await until(stage, 'there is a command to type', async () => (await stage.status()).advice.command !== null);
}

export const ofMembers: LabFaults = {
  'with a wrong certificate': {
    platforms: MACHINES,
    strike: (stage, node) => stage.spoilCertificate(node),
    advice: /^quorate run renew-certificate -e node=node002/m,
  },
  frozen: { platforms: MACHINES, strike: (stage, node) => stage.fault('freeze-etcd', node), advice: STARTED },
  'with a wrong clock': {
    platforms: MACHINES,
    strike: (stage, node) => stage.fault('skew-clock', node),
    advice: /^ssh node002 chronyc makestep$/m,
  },
  'with data that were deleted while it runs': {
    platforms: MACHINES,
    strike: (stage, node) => stage.sh(node, `rm -rf ${DATA}/*`),
    advice: /^quorate run remove-member -e node=node002$/m,
  },
  'with too little memory': {
    platforms: BCM,
    async strike(stage, node) {
      await dropIn(stage, node, 'memory', 'LimitDATA=50M');
      await stage.sh(node, 'systemctl restart --no-block etcd');
    },
    advice: /^by hand: etcd-crashes$/m,
    repair: (stage, node) => ({ shownAs: ['etcd-crashes'], apply: () => removeDropIns(stage, node) }),
  },
  'with a disk that has become read-only': {
    platforms: BCM,
    isAlone: true,
    async strike(stage, node) {
      await stage.sh(node, `mount --bind ${DATA} ${DATA}; mount -o remount,ro,bind ${DATA}`);
      await stage.fault('kill-etcd', node);
    },
    advice: /storage of node002 repaired.*replace-failed-member -e node=node002/,
    repair: byScript('storage-fault', `umount --lazy ${DATA}`),
  },
  'behind a firewall': {
    platforms: MACHINES,
    isAlone: true,
    strike: (stage, node) => partFrom(stage, node, 'add'),
    advice: /connections between node002 and .* do not arrive/,
    repair: (stage, node) => ({ shownAs: ['port-blocked'], apply: () => partFrom(stage, node, 'del') }),
  },
  'stopped, on a node that no longer lets ssh in': {
    platforms: MACHINES,
    isAlone: true,
    async strike(stage, node) {
      await stage.stop(node);
      await stage.sh(node, 'mv /root/.ssh/authorized_keys /root/.ssh/kept');
    },
    advice: /A login without a password must work/,
    repair: byScript('login-fails', 'mv /root/.ssh/kept /root/.ssh/authorized_keys'),
  },
  'with a masked unit': {
    platforms: MACHINES,
    isAlone: true,
    async strike(stage, node) {
      await stage.stop(node);
      await stage.sh(node, `mv ${UNIT} /usr/lib/systemd/system; systemctl mask etcd; systemctl daemon-reload`);
    },
    advice: STARTED,
  },
  "with a mask in the place of BCM's unit": {
    platforms: BCM,
    isAlone: true,
    async strike(stage, node) {
      await stage.stop(node);
      await stage.sh(node, `ln -sf /dev/null ${UNIT}; systemctl daemon-reload`);
    },
    advice: /unit that starts etcd is missing on node002.*reboot/,
    repair: ({ lab }, node) => ({ shownAs: ['unit-missing'], apply: () => cmsh(lab, `device; use ${node}; reboot`) }),
  },
  'with another data directory in a drop-in': {
    platforms: BCM,
    isAlone: true,
    async strike(stage, node) {
      await stage.stop(node);
      const start = editedStart('s,data-dir=/var/lib,data-dir=/data,');
      await stage.sh(node, `mkdir ${UNIT}.d; ${start} > ${UNIT}.d/data.conf; systemctl daemon-reload`);
    },
    advice: /its data are in \/var\/lib\/etcd, because of .*data\.conf/,
    repair: (stage, node) => ({ shownAs: ['data-elsewhere'], apply: () => removeDropIns(stage, node) }),
  },
  'started with --force-new-cluster': {
    platforms: BCM,
    isAlone: true,
    async strike(stage, node) {
      await stage.stop(node);
      await etcdctl(stage, 'node001', 'put', 'only', 'in the cluster');
      await stage.lab.lab('writer', 'stop');
      await startOnceWith(stage, node, '--force-new-cluster');
      // A busy member soon pushes its start out of the part of the log that is read.
      await stage.sh(node, 'journalctl --rotate; rm /var/log/journal/*/*@*');
    },
    advice: /^quorate run snapshot-without-quorum -e node=node00[12]$/m,
    repair: stage => ({ shownAs: ['histories-differ'], apply: () => stage.type('quorate status --accept node001') }),
  },
  'started with --force-new-cluster, after which both sides have writes of their own': {
    platforms: BCM,
    isAlone: true,
    async strike(stage, node) {
      await stage.stop(node);
      await etcdctl(stage, 'node001', 'put', 'only', 'in the cluster');
      await stage.lab.lab('writer', 'stop');
      await startOnceWith(stage, node, '--force-new-cluster');
      await untilServing(stage, [node]);
      await etcdctl(stage, node, 'put', 'only', 'on the forced member');
    },
    says: /^clients can read and write on node002, but another history[\s\S]*alone has 1 write, the last to "only"/,
    advice: /^quorate run snapshot-without-quorum -e node=node00[12]$/m,
    repair: stage => ({ shownAs: ['histories-differ'], apply: () => stage.type('quorate status --accept node001') }),
  },
  'started as an empty cluster of its own': {
    platforms: BCM,
    isAlone: true,
    async strike(stage, node) {
      // Otherwise the client may write more to the new cluster than to the old one, and then only a person can choose.
      await stage.lab.lab('writer', 'stop');
      await stage.stop(node);
      await stage.sh(node, `rm -rf ${DATA}/member`);
      await startOnceWith(stage, node, `--initial-cluster=${node}=${stage.peerUrl(node)}`);
    },
    advice: /^cmsh .*removefrom nodes node002/m,
  },
  'running outside of any overlay': {
    platforms: BCM,
    isAlone: true,
    async strike(stage, node) {
      await stage.retire(node);
      const isLogged = async () => (await cmsh(stage.lab, 'events 20')).includes(`${node}: Service etcd was stopped`);
      await until(stage, 'BCM has finished stopping it', isLogged);
      await stage.sh(node, 'systemctl start etcd');
    },
    advice: /^quorate run add-member -e node=node002/m,
  },
  'with a learner on the spare node that nobody has started': {
    platforms: MACHINES,
    isAlone: true,
    strike: stage => addUnstartedMember(stage, nodeNumber(stage.members.length + 1), 'learner'),
    advice: /^quorate run cancel-add -e node=/m,
  },
  'stopped, beside a voter that never started': {
    platforms: MACHINES,
    isAlone: true,
    async strike(stage, node) {
      await addUnstartedMember(stage, nodeNumber(stage.members.length + 1), 'voter');
      await stage.stop(node);
    },
    advice: STARTED,
  },
  'with wrong certificates, like all others': {
    platforms: BCM,
    isAlone: true,
    strike: stage => Promise.all(stage.members.map(node => stage.spoilCertificate(node))),
    advice: /^quorate run renew-certificate -e node=node001,node002,node003\S* --allow unseen$/m,
  },
  'stopped, with a majority': {
    platforms: MACHINES,
    isAlone: true,
    strike: stage => stage.stop(...stage.members.slice(0, (stage.members.length + 1) / 2)),
    advice: /^quorate run start-member -e node=node001,node002/m,
  },
  'retired, like all others': {
    platforms: BCM,
    isAlone: true,
    async strike(stage) {
      for (const node of stage.members) await stage.retire(node);
    },
    advice: /^quorate run start-member -e node=node001,node002,node003/m,
  },
  "with a new disk, as are the others, and only a snapshot of the site's own job is left": {
    platforms: BCM,
    isAlone: true,
    loses: true,
    async strike(stage) {
      await stage.lab.lab('writer', 'stop');
      await saveSnapshot(stage);
      await stage.status();
      for (const node of stage.members) await stage.fault('wipe', node);
      for (const node of stage.members) await stage.bringBack(node);
      await untilServing(stage, stage.members);
    },
    advice: /^quorate run restore-cluster .*-e snapshot=\S+etcd-by-hand/m,
  },
  'with a new disk, in an empty majority that started while the last member with the data was off': {
    platforms: BCM,
    isAlone: true,
    strike: foundEmptyMajority,
    advice: /^quorate run restore-cluster .*-e snapshot=\S+node001/m,
  },
};
