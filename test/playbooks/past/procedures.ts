// Sections 5, 6 and 7 of the vendor's article under BCM, and etcd's own procedure under systemd, command by command.
import { initialClusterFor, setFlags } from '../../../src/memory-cluster/platforms/installed.ts';
import { bootOf, etcdctl, idOn, must, serves, until } from '../../../src/stage/by-hand.ts';
import { node as nodeNumber, nodesUpTo, type Stage } from '../../../src/stage/stage.ts';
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

async function addMember({ stage }: OnStage, node: string, forgotten: readonly string[]): Promise<void> {
  const flags = ['--learner', `--peer-urls=${stage.peerUrl(node)}`].filter(flag => !forgotten.includes(flag));
  await etcdctl(stage, await askedAbout(stage, node), 'member', 'add', node, ...flags);
}

/** An etcd whose directory is deleted exits within half a minute, and is then started without data. */
async function deleteData({ stage }: OnStage, node: string): Promise<void> {
  if (await serves(stage, node)) await stage.loseData(node);
  else await must(stage, node, 'rm', '-rf', `${stage.dataDirectory(node)}/member`);
}

async function startLearner({ stage }: OnStage, node: string, forgotten: readonly string[]): Promise<void> {
  if ((await cmsh(stage, 'configurationoverlay; list -f name:128')).includes(LEARNERS)) {
    await inOverlays(stage, `use ${LEARNERS}; append nodes ${node}`);
    return;
  }
  const unlessForgotten = (part: string, commands: string) => (forgotten.includes(part) ? [] : [commands]);
  const commands = [
    `clone ${MEMBERS} ${LEARNERS}`,
    ...unlessForgotten('the priority', 'set priority 510'),
    ...unlessForgotten('the clearing', 'set allheadnodes no; set nodes; set categories'),
    `append nodes ${node}`,
    ...unlessForgotten('existing', 'roles; use etcd::host; append options "--initial-cluster-state=existing"'),
  ];
  await inOverlays(stage, commands.join('; '));
}

async function reinstall({ stage }: OnStage, node: string): Promise<void> {
  const boot = await bootOf(stage, node);
  await cmsh(stage, `device; use ${node}; set datanode no; set nextinstallmode FULL; commit; reboot`);
  await until(stage, `${node} has booted`, async () => (await bootOf(stage, node).catch(() => boot)) !== boot);
}

const copyData =
  (direction: 'out' | 'back') =>
  async ({ stage }: OnStage, node: string) => {
    for (const [own, name] of [
      [stage.dataDirectory(node), 'etcd'],
      ['/cm/local/apps/etcd/var/etc', 'etc'],
    ]) {
      const paths = [`${own}/`, `/cm/shared/etcd-backups/${node}/${name}/`];
      if (direction === 'out') await must(stage, node, 'mkdir', '-p', `/cm/shared/etcd-backups/${node}/${name}`);
      await must(stage, node, 'rsync', '--archive', '--delete', ...(direction === 'out' ? paths : paths.toReversed()));
    }
  };

const command = <On>(title: string, node: string, type: Command<On>['type'], ...parts: string[]): Command<On> => ({
  name: `${title} for ${node}`,
  node,
  type,
  parts,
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
    command('6.2', node, addMember, '--learner'),
    command('6.3', node, startLearner, 'the priority', 'the clearing', 'existing'),
    command('6.4', node, changeMember('promote')),
    command('6.5', node, ({ stage }, moved) =>
      inOverlays(stage, `use ${LEARNERS}; removefrom nodes ${moved}; ..; use ${MEMBERS}; append nodes ${moved}; ..`),
    ),
  ],
};

const backupAndRestore = (node: string): readonly Command<OnStage>[] => [
  command('5.1', node, leaveOverlay),
  command('7.1', node, copyData('out')),
  command('the reinstallation', node, reinstall),
  command('the copy of 7.2', node, copyData('back')),
  command('the commit of 7.2', node, ({ stage }, back) => inOverlays(stage, `use ${MEMBERS}; append nodes ${back}`)),
];

/** Gives a node the files of a member, with the settings that `member add` prints. */
async function writeSettings({ cluster }: Scene, node: string, forgotten: readonly string[]): Promise<void> {
  const machine = cluster.machine(node);
  if (!machine.unit(machine.etcdUnit)) cluster.platform.installMember?.(machine, cluster.nodes);
  const [name, url] = ['name', 'initial-advertise-peer-urls'].map(flag => machine.etcdFlags.get(flag));
  const members = new Set([...initialClusterFor(cluster, name, url).split(','), `${name}=${url}`].filter(Boolean));
  const state = forgotten.includes('existing') ? 'new' : 'existing';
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
    command('member add', node, addMember, '--learner'),
    command('the settings', node, writeSettings, 'existing'),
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
