import { offer } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { ExposureRisk, Risk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { type Change, converge } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { noteUnsavedHosts, readHostsToProtect } from '../../etcd/client/survey/evidence.ts';
import { findUnsavedData } from '../../etcd/client/survey/unsaved-data.ts';
import { change, Unreadable } from '../../platforms/bcm/client/cmsh.ts';
import {
  type BootSettings,
  exposureAtBoot,
  forgetProtection,
  PROTECTED,
  readBootSettings,
  readEarlierSettings,
  rememberSettings,
  unprotected,
} from '../../platforms/bcm/data-protection.ts';
import { yesNo } from '../../platforms/bcm/overlay.ts';
import { assumedInstallModes, installModesOf } from '../../platforms/bcm/provisioning.ts';
import { command } from '../../platforms/bcm/script.ts';

const flag = (description: string) => Type.Boolean({ default: false, description });

const params = closedObject({
  nodes: Type.Array(Type.String(), { description: 'The nodes with the data.' }),
  state: Type.Enum(['present', 'absent'], {
    default: 'present',
    description: '`absent` puts the earlier settings back. The other parameters are only for that.',
  }),
  members: Type.Array(Type.String(), {
    default: [],
    description: 'The nodes that have a member, and so stay data nodes.',
  }),
  started: flag(
    'Whether the run has just given the nodes the role, which keeps their data directories. It implies `members` and `keep_if_unsaved`.',
  ),
  keep_if_unsaved: flag('Whether to leave a node protected, with a warning, if the guard would refuse the change.'),
  require_record: flag('Whether to fail for a node in NOSYNC whose earlier settings are not recorded.'),
  backup_dir: Type.String({ default: '', description: "The directory of the snapshots; by default, the cluster's." }),
  snapshot: Type.String({ default: '', description: 'Data that this snapshot has count as saved.' }),
});

const returns = Type.Object({
  kept: Type.Array(Type.String(), { description: 'With `keep_if_unsaved`: which nodes stay protected, and why.' }),
});

type Params = Static<typeof params>;

interface NodeChange {
  readonly name: string;
  readonly now: BootSettings;
  readonly wanted: BootSettings;
}

interface State {
  readonly changes: readonly NodeChange[];
  /** The nodes whose protection ends, even if only the record still asks for it. */
  readonly released: readonly string[];
  readonly kept: string[];
}

export const etcdDataProtection = converge<typeof params, typeof returns, State>({
  name: 'etcd_data_protection',
  summary: 'Under BCM, keeps every boot from deleting the data of nodes that lack the etcd role, or ends that.',
  description: [
    'Sets `installmode NOSYNC` and `datanode yes`, and clears `nextinstallmode`, which would overrule the mode. The earlier values of the first',
    'two are kept in the record of the cluster. `absent` puts them back, unless the mode was changed in the meantime. The guard refuses that as',
    '`only-copy` unless the node answers, and all data in `DATA_DIR*` are saved or are those of its serving member.',
  ].join('\n'),
  params,
  returns,
  examples: [{ title: 'Before node003 loses its role', yaml: '- etcd_data_protection:\n    nodes: [node003]' }],
  guarded: true,
  warning: ({ kept }) => kept.join('\n') || undefined,
  async observe(probe, given, applied) {
    try {
      const state = await (given.state === 'present' ? planProtection(probe, given) : planEnd(probe, given, applied));
      const result = { kept: state.kept };
      const changes = changesIn(state);
      if (changes.length > 0) return { kind: 'differs', state, changes, foreseen: result };
      if (!probe.check && given.state === 'present') await noteUnsavedHosts(probe, given.nodes);
      return { kind: 'same', state, result };
    } catch (error) {
      if (error instanceof Unreadable) return { kind: 'unknown', why: error.message };
      throw error;
    }
  },
  risks: (given, { changes, released }) => [
    ...changes.map(changeOfModes),
    ...(released.length > 0 ? [exposureOf(released, given)] : []),
  ],
  writes: () => [],
  async apply(host, given, { changes, released }) {
    for (const node of changes) {
      if (given.state === 'present') await rememberSettings(host, node.name, node.now);
      await change(host, 'cmsh', commandsFor(node));
    }
    await forgetProtection(host, released);
    return undefined;
  },
  byHand: (_given, { host }, { changes }) => changes.map(node => ({ host, command: cmshLineFor(node) })),
});

async function planProtection(probe: Probe, given: Params): Promise<State> {
  return { changes: await findChanges(probe, given.nodes, given), released: [], kept: [] };
}

async function planEnd(probe: Probe, given: Params, applied: State | undefined): Promise<State> {
  if (applied) return { changes: await findUnmade(probe, applied.changes), released: [], kept: applied.kept };
  const recorded = await readHostsToProtect(probe);
  const nodes = given.nodes.filter(name => recorded.includes(name) || isAssumedProtected(probe, name));
  if (given.require_record) for (const name of given.nodes) await requireRecord(probe, name, given);
  const mayKeep = given.keep_if_unsaved || given.started;
  const unsaved = mayKeep ? await findUnsavedData(exposureOf(nodes, given), probe) : [];
  const released = nodes.filter(name => !unsaved.some(({ host }) => host === name));
  const kept = unsaved.map(
    ({ host, reason }) => `${host} stays protected, because ${reason}. \`quorate status\` has them saved`,
  );
  return { changes: await findChanges(probe, released, given), released, kept };
}

const isAssumedProtected = (probe: Probe, name: string): boolean =>
  assumedInstallModes(probe, name)?.installMode === PROTECTED.installMode;

async function findChanges(probe: Probe, nodes: readonly string[], { state, members, started }: Params) {
  const found = nodes.map(async (name): Promise<readonly NodeChange[]> => {
    const recorded = await readEarlierSettings(probe, name);
    const isAssumed = isAssumedProtected(probe, name);
    const read = state === 'present' || recorded || isAssumed ? await readBootSettings(probe, name) : undefined;
    if (!read) return [];
    const now = isAssumed ? PROTECTED : read;
    const earlier = unprotected(read, recorded ?? read, false);
    const wanted = state === 'present' ? PROTECTED : unprotected(now, earlier, started || members.includes(name));
    return [{ name, now, wanted }];
  });
  return (await Promise.all(found)).flat().filter(isNeeded);
}

/** Checks the changes that have ended a protection. The record no longer has their nodes. */
async function findUnmade(probe: Probe, changes: readonly NodeChange[]): Promise<readonly NodeChange[]> {
  const found = changes.map(async node => ({
    ...node,
    now: (await readBootSettings(probe, node.name)) ?? node.wanted,
  }));
  return (await Promise.all(found)).filter(isNeeded);
}

const isNeeded = (node: NodeChange): boolean => differences(node).length > 0;

/** Without the record, a protection looks like the site's own NOSYNC, so only the administrator can end it. */
async function requireRecord(probe: Probe, name: string, given: Params): Promise<void> {
  const now = (await readEarlierSettings(probe, name)) ? undefined : await readBootSettings(probe, name);
  if (now?.installMode !== PROTECTED.installMode) return;
  const message = `${name} has installmode NOSYNC, but the record of the cluster does not say what it had before`;
  const line = cmshLineFor({ name, now, wanted: { ...now, installMode: '' } });
  const [unsaved] = await findUnsavedData(exposureOf([name], given), probe);
  if (!unsaved)
    throw new Failure('task-failed', message, { choices: [offer('To give it the mode of its category', line)] });
  const giveUp = { purpose: 'Only if you give these data up', command: line, cost: 'the next boot deletes them' };
  throw new Failure('task-failed', `${message}. Also, ${unsaved.reason}`, { choices: [unsaved.remedy, giveUp] });
}

function exposureOf(hosts: readonly string[], { started, backup_dir, snapshot }: Params): ExposureRisk {
  const copies = { backupDir: backup_dir || undefined, snapshot: snapshot || undefined };
  return { ...exposureAtBoot(hosts), ...withoutUndefined({ ...copies, isStarted: started || undefined }) };
}

function changesIn({ changes, released }: State): readonly Change[] {
  const onlyRecorded = released.filter(name => !changes.some(node => node.name === name));
  const ofRecord = onlyRecorded.map(name => ({ what: `${name}: old data`, before: 'to be kept', after: 'not needed' }));
  return [...changes.flatMap(settingsToChange), ...ofRecord];
}

/** Lets check mode assume the change. */
function changeOfModes({ name, wanted: { installMode, nextInstallMode } }: NodeChange): Risk {
  const summary = installMode || 'the mode of its category';
  return { kind: 'configuration', overlay: installModesOf(name), becomes: { installMode, nextInstallMode }, summary };
}

function differences({ now, wanted }: NodeChange) {
  const settings = [
    { property: 'installmode', before: now.installMode, after: wanted.installMode },
    { property: 'nextinstallmode', before: now.nextInstallMode, after: wanted.nextInstallMode },
    { property: 'datanode', before: yesNo(now.dataNode), after: yesNo(wanted.dataNode) },
  ];
  return settings.filter(({ before, after }) => before !== after);
}

const settingsToChange = (node: NodeChange): readonly Change[] =>
  differences(node).map(({ property, before, after }) => ({
    what: `${node.name}: ${property}`,
    before: before || 'none',
    after: after || 'none',
  }));

const cmshLineFor = (node: NodeChange): string => shellCommand(['cmsh', '-c', commandsFor(node).join('; ')]);

function commandsFor(node: NodeChange): readonly string[] {
  const sets = differences(node).map(({ property, after }) =>
    command(after === '' ? ['clear', property] : ['set', property, after]),
  );
  return ['device', command(['use', node.name]), ...sets, 'commit'];
}
