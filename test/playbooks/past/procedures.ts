// Sections 5, 6 and 7 of the vendor's article under BCM, and etcd's own procedure under systemd, command by command.
import { initialClusterFor, setFlags } from '../../../src/memory-cluster/platforms/installed.ts';
import { etcdctl, idOn, must, serves, until } from '../../../src/stage/by-hand.ts';
import { node as nodeNumber, nodesUpTo } from '../../../src/stage/stage.ts';
import type { Stage } from '../../support/stage/stage.ts';
import type { Command, Procedure, Scene } from './slips.ts';

/** The article's commands need only a stage, so they can be typed on a practice cluster too. */
type OnStage = Pick<Scene, 'stage'>;

const MEMBERS = 'kube-default-etcd';
const LEARNERS = `${MEMBERS}-learners`;

const cmsh = (stage: Stage, commands: string) => must(stage, 'headnode', 'cmsh', '-q', '-c', commands);
const inOverlays = (stage: Stage, commands: string) => cmsh(stage, `configurationoverlay; ${commands}; commit`);

/** Returns the node on which etcdctl is typed: the first one that serves, if possible not the one that is changed. */
async function askedAbout(stage: Stage, node: string): Promise<string> {
  for (const other of nodesUpTo(4)) if (other !== node && (await serves(stage, other))) return other;
  return nodeNumber(1);
}

const changeMember =
  (verb: 'remove' | 'promote') =>
  async ({ stage }: OnStage, node: string) => {
    const asked = await askedAbout(stage, node);
    await etcdctl(stage, asked, 'member', verb, await idOn(stage, node, asked));
  };

const URL_MISTAKES: Readonly<Record<string, (url: string) => string>> = {
  'mistype the address': url => url.replace(/(?=:\d+$)/, '2'),
  'give the client port': url => url.replace(/2380$/, '2379'),
  'give the wrong scheme': url => url.replace('https:', 'http:'),
};

const IN_MEMBER_ADD = ['forget --learner', 'mistype the name', ...Object.keys(URL_MISTAKES)];

async function addMember({ stage }: OnStage, node: string, mistakes: readonly string[]): Promise<void> {
  const url = mistakes.reduce((typed, mistake) => URL_MISTAKES[mistake]?.(typed) ?? typed, stage.peerUrl(node));
  const name = mistakes.includes('mistype the name') ? node.replace('00', '0') : node;
  const flags = mistakes.includes('forget --learner') ? [] : ['--learner'];
  await etcdctl(stage, await askedAbout(stage, node), 'member', 'add', name, `--peer-urls=${url}`, ...flags);
}

/** An etcd whose directory is deleted exits within half a minute, and is then started without data. */
async function deleteData({ stage }: OnStage, node: string): Promise<void> {
  if (await serves(stage, node)) await stage.loseData(node);
  else await must(stage, node, 'rm', '-rf', `${stage.dataDirectory(node)}/member`);
}

const ASSIGN = 'roles; assign etcd::host; set etcdcluster kube-default; commit';

/** The ways to give a node the role without the learners' overlay. */
const OTHER_ROLES: Readonly<Record<string, (node: string) => string>> = {
  "use the members' overlay": node => `configurationoverlay; use ${MEMBERS}; append nodes ${node}; commit`,
  'assign the role to the device': node => `device; use ${node}; ${ASSIGN}`,
  'assign the role to the category': () => `category; use default; ${ASSIGN}`,
};

const IN_OVERLAY = [
  'forget the priority',
  'forget the clearing',
  'forget existing',
  'misspell the option',
  ...Object.keys(OTHER_ROLES),
];

async function startLearner({ stage }: OnStage, node: string, mistakes: readonly string[]): Promise<void> {
  const [otherRole] = mistakes.flatMap(mistake => OTHER_ROLES[mistake]?.(node) ?? []);
  if (otherRole !== undefined) {
    await cmsh(stage, otherRole);
    return;
  }
  if ((await cmsh(stage, 'configurationoverlay; list -f name:128')).includes(LEARNERS)) {
    await inOverlays(stage, `use ${LEARNERS}; append nodes ${node}`);
    return;
  }
  const unlessForgotten = (part: string, commands: string) => (mistakes.includes(`forget ${part}`) ? [] : [commands]);
  const option = mistakes.includes('misspell the option') ? '--inital-cluster-state' : '--initial-cluster-state';
  const commands = [
    `clone ${MEMBERS} ${LEARNERS}`,
    ...unlessForgotten('the priority', 'set priority 510'),
    ...unlessForgotten('the clearing', 'set allheadnodes no; set nodes; set categories'),
    `append nodes ${node}`,
    ...unlessForgotten('existing', `roles; use etcd::host; append options "${option}=existing"`),
  ];
  await inOverlays(stage, commands.join('; '));
}

async function reinstall({ stage }: OnStage, node: string): Promise<void> {
  await cmsh(stage, `device; use ${node}; set datanode no; set nextinstallmode FULL; commit; reboot`);
  // ssh can answer before the installer has emptied the disk. BCM clears the mode only afterwards.
  const nextMode = () => cmsh(stage, `device; use ${node}; get nextinstallmode`);
  await until(stage, `${node} is installed`, async () => !(await nextMode()).includes('FULL'));
}

/** Returns the directories that section 7 copies, each with the place of its copy. */
const copiesOf = (stage: Stage, node: string) => [
  [stage.dataDirectory(node), `/cm/shared/etcd-backups/${node}/etcd`],
  ['/cm/local/apps/etcd/var/etc', `/cm/shared/etcd-backups/${node}/etc`],
];

/** Without a slash after its source, rsync puts the directory itself into the target. That slip is made with the data. */
async function rsync(stage: Stage, node: string, [source, target]: readonly string[], mistakes: readonly string[]) {
  const isNested = mistakes.includes('forget the slash') && source.endsWith('/etcd');
  const into = isNested ? `${target}/etcd` : target;
  await must(stage, node, 'mkdir', '-p', into);
  await must(stage, node, 'rsync', '--archive', '--delete', `${source}/`, `${into}/`);
}

async function copyOut({ stage }: OnStage, node: string, mistakes: readonly string[]): Promise<void> {
  for (const paths of copiesOf(stage, node)) await rsync(stage, node, paths, mistakes);
}

const OTHER_COPY = 'take the copy of node001';
/** The node keeps its own certificate, so the other members accept its connections. */
const OTHER_DATA = 'take the data of node001';

async function copyBack({ stage }: OnStage, node: string, mistakes: readonly string[]): Promise<void> {
  const certificateOwner = mistakes.includes(OTHER_COPY) ? 'node001' : node;
  const dataOwner = mistakes.includes(OTHER_DATA) ? 'node001' : certificateOwner;
  if (dataOwner !== node) await copyOut({ stage }, dataOwner, []);
  for (const paths of [copiesOf(stage, dataOwner)[0], copiesOf(stage, certificateOwner)[1]])
    await rsync(stage, node, paths.toReversed(), mistakes);
  // With an empty copy, rsync deletes the directory of a running etcd, which then exits as it does in `deleteData`.
  const isEmptied = !(await must(stage, node, 'ls', stage.dataDirectory(node))).includes('member');
  if (isEmptied && (await serves(stage, node))) await stage.loseData(node);
}

const command = <On>(title: string, node: string, type: Command<On>['type'], ...possible: string[]): Command<On> => ({
  name: `${title} for ${node}`,
  node,
  type,
  possible,
});

const leaveOverlay = ({ stage }: OnStage, node: string) =>
  inOverlays(stage, `use ${MEMBERS}; removefrom nodes ${node}`);

interface Sections<On> {
  remove(node: string): readonly Command<On>[];
  add(node: string): readonly Command<On>[];
}

const article: Sections<OnStage> = {
  remove: node => [command('5.1', node, leaveOverlay), command('5.2', node, changeMember('remove'))],
  add: node => [
    command('6.1', node, deleteData),
    command('6.2', node, addMember, ...IN_MEMBER_ADD),
    command('6.3', node, startLearner, ...IN_OVERLAY),
    command('6.4', node, changeMember('promote')),
    command('6.5', node, ({ stage }, moved) =>
      inOverlays(stage, `use ${LEARNERS}; removefrom nodes ${moved}; ..; use ${MEMBERS}; append nodes ${moved}; ..`),
    ),
  ],
};

const backupAndRestore = (node: string): readonly Command<OnStage>[] => [
  command('5.1', node, leaveOverlay),
  command('7.1', node, copyOut, 'forget the slash'),
  command('the reinstallation', node, reinstall),
  command(
    'the copy of 7.2',
    node,
    copyBack,
    'forget the slash',
    ...(node === 'node001' ? [] : [OTHER_COPY, OTHER_DATA]),
  ),
  command('the commit of 7.2', node, ({ stage }, back) => inOverlays(stage, `use ${MEMBERS}; append nodes ${back}`)),
];

/** Gives a node the files of a member, with the settings that `member add` prints. */
async function writeSettings({ cluster }: Scene, node: string, mistakes: readonly string[]): Promise<void> {
  const machine = cluster.machine(node);
  if (!machine.unit(machine.etcdUnit)) cluster.platform.installMember?.(machine, cluster.nodes);
  const [name, url] = ['name', 'initial-advertise-peer-urls'].map(flag => machine.etcdFlags.get(flag));
  const members = new Set([...initialClusterFor(cluster, name, url).split(','), `${name}=${url}`].filter(Boolean));
  const state = mistakes.includes('forget existing') ? 'new' : 'existing';
  setFlags(machine, { 'initial-cluster': [...members].join(','), 'initial-cluster-state': state });
}

const systemctl =
  (...words: string[]) =>
  ({ stage }: Scene, node: string) =>
    must(stage, node, 'systemctl', ...words, 'etcd');

const ofEtcd: Sections<Scene> = {
  remove: node => [
    command('member remove', node, changeMember('remove')),
    command('disable', node, systemctl('disable', '--now')),
  ],
  add: node => [
    command('rm', node, deleteData),
    command('member add', node, addMember, ...IN_MEMBER_ADD),
    command('the settings', node, writeSettings, 'forget existing'),
    command('enable', node, systemctl('enable')),
    command('start', node, systemctl('start', '--no-block')),
    command('member promote', node, changeMember('promote')),
  ],
};

function membershipProcedures<On>(platform: Procedure['platform'], { add, remove }: Sections<On>): Procedure<On>[] {
  const three = nodesUpTo(3);
  const replacement = {
    platform,
    voters: 3,
    commands: [...remove('node003'), ...add('node003')],
    intention: { playbook: 'replace-failed-member', inputs: { node: 'node003' }, voters: ['node003'] },
  };
  return [
    {
      name: 'extend 1',
      platform,
      voters: 1,
      commands: [...add('node002'), ...add('node003')],
      intention: { playbook: 'extend-to-three', inputs: { nodes: three.join() }, voters: three },
    },
    {
      name: 'add to 2',
      platform,
      voters: 2,
      commands: add('node003'),
      intention: { playbook: 'add-member', inputs: { node: 'node003' }, voters: ['node003'] },
    },
    { ...replacement, name: 'replace a failed one of 3', failed: 'node003' },
    { ...replacement, name: 'set up one of 3 anew' },
    ...[1, 2, 3].map(voters => {
      const [from, to] = [nodeNumber(voters), nodeNumber(voters + 1)];
      const intention = { playbook: 'migrate-member', inputs: { from, to }, voters: [to], gone: [from] };
      return { name: `migrate one of ${voters}`, platform, voters, commands: [...add(to), ...remove(from)], intention };
    }),
    ...[2, 3].map(voters => {
      const node = nodeNumber(voters);
      const intention = { playbook: 'remove-member', inputs: { node }, gone: [node] };
      return { name: `remove one of ${voters}`, platform, voters, commands: remove(node), intention };
    }),
  ];
}

export const ARTICLE: readonly Procedure<OnStage>[] = [
  ...membershipProcedures('bcm', article),
  ...[1, 2, 3].map((voters): Procedure<OnStage> => {
    const node = nodeNumber(voters);
    const intention = { playbook: 'restore-member', inputs: { node }, voters: [node] };
    return { name: `back up one of ${voters}`, platform: 'bcm', voters, commands: backupAndRestore(node), intention };
  }),
];

export const UNDER_SYSTEMD: readonly Procedure[] = membershipProcedures('systemd', ofEtcd);
