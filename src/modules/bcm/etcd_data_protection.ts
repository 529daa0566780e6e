import type { Risk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { type Change, converge } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { noteUnsavedHosts } from '../../etcd/client/survey/evidence.ts';
import { change, Unreadable } from '../../platforms/bcm/client/cmsh.ts';
import {
  type BootSettings,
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

const params = closedObject({
  nodes: Type.Array(Type.String(), { description: 'The nodes with the data.' }),
  state: Type.Enum(['present', 'absent'], {
    default: 'present',
    description: '`absent` says that the data are saved or given up, and puts the earlier settings back.',
  }),
  members: Type.Array(Type.String(), {
    default: [],
    description: 'With `absent`: the nodes that have a member, and so stay data nodes.',
  }),
});

const returns = Type.Object({});

type Params = Static<typeof params>;

interface NodeChange {
  readonly name: string;
  readonly now: BootSettings;
  readonly wanted: BootSettings;
}

export const etcdDataProtection = converge<typeof params, typeof returns, readonly NodeChange[]>({
  name: 'etcd_data_protection',
  summary: 'Under BCM, keeps every boot from deleting the data of nodes that lack the etcd role, or ends that.',
  description: [
    'Sets `installmode NOSYNC` and `datanode yes`, and clears `nextinstallmode`, which would overrule the mode. The earlier values of the first',
    'two are kept in the record of the cluster. `absent` puts them back, unless the mode was changed in the meantime.',
  ].join('\n'),
  params,
  returns,
  examples: [{ title: 'Before node003 loses its role', yaml: '- etcd_data_protection:\n    nodes: [node003]' }],
  guarded: true,
  async observe(probe, given) {
    try {
      const state = await findChanges(probe, given);
      const changes = state.flatMap(settingsToChange);
      if (changes.length > 0) return { kind: 'differs', state, changes, foreseen: {} };
      if (!probe.check) await (given.state === 'present' ? noteUnsavedHosts : forgetProtection)(probe, given.nodes);
      return { kind: 'same', state, result: {} };
    } catch (error) {
      if (error instanceof Unreadable) return { kind: 'unknown', why: error.message };
      throw error;
    }
  },
  risks: (_given, state) => state.map(changeOfModes),
  writes: () => [],
  async apply(host, given, state) {
    for (const node of state) {
      if (given.state === 'present') await rememberSettings(host, node.name, node.now);
      await change(host, 'cmsh', commandsFor(node));
    }
    return undefined;
  },
  byHand: (_given, { host }, state) =>
    state.map(node => ({ host, command: shellCommand(['cmsh', '-c', commandsFor(node).join('; ')]) })),
});

async function findChanges(probe: Probe, { nodes, state, members }: Params): Promise<readonly NodeChange[]> {
  const found = nodes.map(async (name): Promise<readonly NodeChange[]> => {
    const recorded = await readEarlierSettings(probe, name);
    const isAssumed = assumedInstallModes(probe, name)?.installMode === PROTECTED.installMode;
    const read = state === 'present' || recorded || isAssumed ? await readBootSettings(probe, name) : undefined;
    if (!read) return [];
    const now = isAssumed ? PROTECTED : read;
    const earlier = unprotected(read, recorded ?? read, false);
    const wanted = state === 'present' ? PROTECTED : unprotected(now, earlier, members.includes(name));
    return [{ name, now, wanted }];
  });
  return (await Promise.all(found)).flat().filter(node => settingsToChange(node).length > 0);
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

function commandsFor(node: NodeChange): readonly string[] {
  const sets = differences(node).map(({ property, after }) =>
    command(after === '' ? ['clear', property] : ['set', property, after]),
  );
  return ['device', command(['use', node.name]), ...sets, 'commit'];
}
