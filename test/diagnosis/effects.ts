// What following an advice makes of the site at best. Throws where etcd or the playbook would refuse it: then it was no good advice.
import type { Finding } from '../../src/diagnosis/finding.ts';
import { type FakeNode, type FakeSite, hasQuorum, idOf, NOW_MS, nodeIn, REMOVE_LOCK, situationOf } from './world.ts';

type Inputs = ReadonlyMap<string, string>;

const playbooks: Readonly<Record<string, (site: FakeSite, inputs: Inputs) => void>> = {
  'start-member': (site, inputs) => {
    const nodes = (inputs.get('node') ?? '').split(',').map(name => nodeIn(site, name));
    for (const node of nodes) {
      if (!hasQuorum(site)) node.inOverlay = true;
      if (node.unit === 'masked') node.unit = 'good';
      start(node);
    }
  },
  'update-peer-url': (site, inputs) => {
    if (!hasQuorum(site)) throw new Error('there is no quorum');
    delete memberIn(site, inputs).misplaced;
  },
  'restart-api-server': site => {
    site.apiServerHangs = false;
  },
  'raise-quota': site => {
    Object.assign(site, { nospace: false, quotaBytes: 8 * 2 ** 30 });
  },
  'renew-certificate': (site, inputs) => {
    const wrong = site.nodes.filter(({ certificate }) => certificate !== 'good').map(({ name }) => name);
    for (const name of inputs.get('node')?.split(',') ?? wrong) {
      const node = nodeIn(site, name);
      node.certificate = 'good';
      start(node);
    }
  },
  'move-leader': (site, inputs) => {
    if (!hasQuorum(site)) throw new Error('there is no quorum');
    site.leader = inputs.get('to') ?? '';
  },
  snapshot: site => {
    if (!hasQuorum(site)) throw new Error('there is no quorum');
    Object.assign(site, { snapshotMs: NOW_MS, isSnapshotEmpty: false });
  },
  'schedule-snapshots': site => {
    site.schedule = 'good';
  },
  // The data stay, and so does the alarm where they alone take up the quota.
  defragment: site => {
    if (!site.inUseByData) site.inUseBytes = Math.min(site.inUseBytes, 1e7);
    Object.assign(site, { isCompacted: true, sizeBytes: site.inUseBytes });
    site.nospace &&= site.sizeBytes >= site.quotaBytes;
  },
  'cancel-add': (site, inputs) => {
    const { node, role } = memberIn(site, inputs);
    if (role === 'voter') throw new Error('it is a voter');
    leave(site, node);
  },
  'remove-member': (site, inputs) => leave(site, inputs.get('node') ?? memberIn(site, inputs).node),
  'add-member': (site, inputs) => {
    needsAllVoters(site);
    join(site, inputs.get('node') ?? '');
  },
  // BCM restarts the others meanwhile.
  'restore-member': (site, inputs) => {
    if (!hasQuorum(site)) throw new Error('there is no quorum');
    join(site, inputs.get('node') ?? '');
  },
  'replace-failed-member': (site, inputs) => {
    const node = inputs.get('node') ?? '';
    leave(site, node);
    needsAllVoters(site);
    join(site, inputs.get('replacement') ?? node);
  },
  'extend-to-three': (site, inputs) => {
    needsAllVoters(site);
    for (const one of (inputs.get('nodes') ?? '').split(',')) join(site, one);
  },
  'snapshot-without-quorum': (site, inputs) => {
    site.snapshotMs = NOW_MS;
    site.snapshotOf = inputs.get('node') ?? '';
  },
  'restore-cluster': (site, inputs) => {
    delete site.odd;
    Object.assign(site, { seenRevision: 1, nospace: false, corruptAlarm: false });
    for (const { node } of site.members) {
      const old = site.nodes.find(one => one.name === node);
      if (old) Object.assign(old, { etcd: 'stopped', inOverlay: false, data: undefined });
    }
    site.members = [];
    for (const one of (inputs.get('nodes') ?? '').split(',')) join(site, one);
  },
};

/** Types the command. */
export function follow(site: FakeSite, command: string): void {
  const words = command.split(' ');
  const inputs = new Map(
    [...command.matchAll(/-e ([a-z_]+)=(\S+)/g)].map(([, name = '', value = '']) => [name, value]),
  );
  const [, onNode = '', done] = /^ssh (\w+) (chronyc makestep|mount \S+)$/.exec(command) ?? [];
  const [, leaving] = /^(?:cmsh .*removefrom nodes|ssh(?=.* systemctl stop etcd$)) (\w+)/.exec(command) ?? [];
  if (site.brokenLock && hasQuorum(site) && command.startsWith('quorate '))
    throw new Error('the lock can not be taken');
  if (site.cmdaemonDown && command.startsWith('quorate ')) throw new Error('cmsh does not answer');
  const playbook = command.startsWith('quorate run ') ? playbooks[words[2] ?? ''] : undefined;
  if (playbook) playbook(site, inputs);
  else if (command === 'systemctl restart cmd') site.cmdaemonDown = false;
  else if (command.endsWith(`alarm disarm'"`)) Object.assign(site, { corruptAlarm: site.odd !== undefined });
  else if (command.includes('--initial-cluster-state=existing')) join(site, /set nodes (\w+)/.exec(command)?.[1] ?? '');
  else if (command === 'chronyc makestep') for (const node of site.nodes) node.clockOffsetMs -= 3_600_000;
  else if (done === 'chronyc makestep') nodeIn(site, onNode).clockOffsetMs = 0;
  else if (done !== undefined) nodeIn(site, onNode).unit = 'good';
  else if (leaving !== undefined) Object.assign(nodeIn(site, leaving), { inOverlay: false, etcd: 'stopped' });
  else if (command === 'systemctl start etcd-snapshot-kube-default') {
    if (!hasQuorum(site)) throw new Error('there is no quorum');
    site.schedule = 'good';
  } else if (command === REMOVE_LOCK) site.brokenLock = false;
  else if (command === `quorate resume ${site.run?.run}`) delete site.run;
  else throw new Error('nobody knows what this does');
}

type Repairs = Partial<Record<Finding['kind'], object>>;

const SITE_REPAIRS: Repairs = {
  'run-active': { locked: false },
  'no-leader': { leaderless: false },
  'access-denied': { authentication: undefined },
  'authentication-on': { authentication: undefined },
  'client-certificate-wrong': { clientDays: 400 },
  'client-certificate-expires': { clientDays: 400 },
};

const each = (kinds: readonly Finding['kind'][], repair: object): Repairs =>
  Object.fromEntries(kinds.map(kind => [kind, repair]));

const NODE_REPAIRS: Repairs = {
  ...each(['unit-missing', 'need-failed', 'data-elsewhere', 'new-cluster-forced'], { unit: 'good' }),
  ...each(['option-wrong', 'etcd-crashes'], { signs: new Set(), isRepaired: true }),
  ...each(['authority-expired', 'authority-expires'], { authority: undefined }),
  ...each(['link-down', 'cut-from-leader'], { cutFrom: undefined }),
  ...each(['disk-slow', 'peers-slow'], { slow: undefined }),
  'disk-full': { freeBytes: 1e10 },
  'storage-fault': { writable: true },
  'port-blocked': { isBlocked: undefined, cutFrom: undefined },
  'etcd-unsteady': { failures: 0 },
  'leader-unstable': { elections: 0 },
  'storage-not-shared': { lacksSharedStorage: false },
};

/** What a person does who is told that there is nothing to type: exactly what the finding names. Meanwhile, members finish starting. */
export function see(site: FakeSite, { kind, node: name, memberId }: Finding): void {
  // Its host is gone, so the person takes the plan for the worst case.
  if (kind === 'host-unknown') site.members = site.members.filter(({ id }) => id !== memberId);
  Object.assign(site, SITE_REPAIRS[kind]);
  for (const node of site.nodes.filter(one => one.name === (name ?? one.name))) {
    Object.assign(node, NODE_REPAIRS[kind]);
    if (node.etcd === 'starts') node.etcd = 'runs';
    if (node.power === 'on' || !/^(node-|login-)/.test(kind)) continue;
    node.power = 'on';
    if (node.inOverlay) start(node);
  }
}

function start(node: FakeNode): void {
  const { power, freeBytes, writable, signs, certificate, unit } = node;
  const runs =
    power === 'on' && unit === 'good' && freeBytes > 1e8 && writable && certificate !== 'missing' && signs.size === 0;
  node.etcd = runs ? 'runs' : 'stopped';
  node.starts += 1;
}

function memberIn(site: FakeSite, inputs: Inputs): FakeSite['members'][number] {
  const member = site.members.find(m => m.node === inputs.get('node') || m.id === inputs.get('id'));
  if (!member) throw new Error('there is no such member');
  return member;
}

function leave(site: FakeSite, name: string): void {
  if (!hasQuorum(site)) throw new Error('there is no quorum');
  site.members = site.members.filter(member => member.node !== name);
  if (site.odd === name) delete site.odd;
  if (site.leader === name) delete site.leader;
  const node = site.nodes.find(one => one.name === name);
  if (!node) return;
  node.inOverlay = false;
  node.etcd = 'stopped';
  node.deleted = false;
  delete node.data;
}

function join(site: FakeSite, name: string): void {
  const node = nodeIn(site, name);
  if (node.power !== 'on') throw new Error(`${name} does not answer`);
  const member = site.members.find(one => one.node === name);
  if (member) Object.assign(member, { role: 'voter', started: true });
  else site.members.push({ id: idOf(name), node: name, role: 'voter', started: true });
  Object.assign(node, {
    data: idOf(name),
    createdMs: NOW_MS,
    startedEmpty: false,
    etcd: 'runs',
    inOverlay: true,
    certificate: 'good',
    signs: new Set(),
    unit: 'good',
    apart: false,
  });
}

/** etcd adds nobody while a voter is down, nor while another learner is there. */
function needsAllVoters(site: FakeSite): void {
  const { cluster } = situationOf(site);
  const down = cluster?.members.filter(member => member.role === 'voter' && member.health !== 'healthy') ?? [];
  if (!hasQuorum(site) || down.length > 0) throw new Error('voters are down');
  if (site.nospace || site.corruptAlarm) throw new Error('there is an alarm');
}
