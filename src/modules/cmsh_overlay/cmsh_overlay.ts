import type { ClusterAccess, Risk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import type { Change, NotSeen } from '../../core/module.ts';
import { converge } from '../../core/module.ts';
import { Mismatch, PARAMETERS, SETUP } from '../../core/modules/mismatch.ts';
import { type Static, Type } from '../../core/schema.ts';
import { CmshReading, change, Unreadable } from '../../platforms/bcm/client/cmsh.ts';
import { bcmCluster } from '../../platforms/bcm/cluster.ts';
import { assumedOverlays, type Overlay, sameName, wantedOverlay } from '../../platforms/bcm/overlay.ts';
import { changeCommands, differences, type OverlayStep, overlayText } from '../../platforms/bcm/overlay-change.ts';
import { readOverlay } from '../../platforms/bcm/read-overlay.ts';
import {
  afterUnassignments,
  hasDeviceRole,
  unassignCommands,
  unassignment,
} from '../../platforms/bcm/roles/device-role.ts';
import { readDevices, readEffectiveRoles } from '../../platforms/bcm/session.ts';
import { runChecked } from '../common/run-checked.ts';
import {
  contradictions,
  type DesiredOverlay,
  desiredOverlaySchema,
  isFulfilledByAbsence,
  isReadOnly,
} from './desired.ts';
import {
  type Effects,
  effectRisks,
  effectsOf,
  type KnownOverlays,
  type NodeRoles,
  possibleRestartOf,
} from './effects.ts';
import { findFailedUnits, START_COMMANDS } from './failed-units.ts';

const params = Type.Object(
  {
    overlays: Type.Array(desiredOverlaySchema, {
      minItems: 1,
      description: 'The overlays to configure. All changes are made in one commit.',
    }),
    unassign_from: Type.Optional(
      Type.Array(Type.String({ pattern: '^[A-Za-z0-9_.:][A-Za-z0-9_.:-]*$' }), {
        description:
          'Nodes that must not have the etcd role on their own device, where it overrides the overlays. It is unassigned after the overlays are committed.',
      }),
    ),
    started: Type.Optional(
      Type.Array(Type.String(), {
        description:
          'Nodes on which etcd is to run. If there is nothing to commit, BCM makes no new attempt, so a failed unit on one of them is started directly.',
      }),
    ),
    etcd_role: Type.String({
      default: 'Etcd::Host',
      pattern: '^[A-Za-z0-9_.:-]+$',
      description: 'The role that runs etcd on a node; upper and lower case are equal.',
    }),
    cmsh: Type.String({ default: 'cmsh', pattern: '(^|/)cmsh$', description: 'The path of cmsh.' }),
  },
  { additionalProperties: false },
);

const returns = Type.Object({
  overlays: Type.Array(
    Type.Object({
      name: Type.String(),
      exists: Type.Boolean(),
      priority: Type.Optional(Type.Integer({ description: 'Missing if the overlay does not exist.' })),
      all_head_nodes: Type.Boolean(),
      nodes: Type.Array(Type.String()),
      categories: Type.Array(Type.String()),
      roles: Type.Array(
        Type.Object({
          name: Type.String(),
          options: Type.Array(Type.String()),
          etcd_cluster: Type.Optional(Type.String()),
        }),
        { description: 'The etcd role and the requested roles, as far as the overlay has them.' },
      ),
    }),
    { description: 'The current overlays, in the requested order.' },
  ),
  started_nodes: Type.Array(Type.String(), { description: 'Nodes that gained the etcd role.' }),
  stopped_nodes: Type.Array(Type.String(), { description: 'Nodes that lost the etcd role.' }),
  restarted_nodes: Type.Array(Type.String(), {
    description: 'Nodes on which BCM restarts etcd because of the change.',
  }),
  commands: Type.Array(Type.String(), { description: 'The cmsh commands that were run.' }),
});

type Params = Static<typeof params>;
type Result = Static<typeof returns>;

/** The state that `observe` passes to `apply`. */
interface State {
  readonly commands: readonly string[];
  readonly risks: readonly Risk[];
  readonly effects: Effects;
  /** True if all overlays that change have the etcd role, and the task names no other role. */
  readonly isOnlyForEtcd?: boolean;
  /** The nodes whose failed etcd is started, if there is nothing to commit. */
  readonly failed?: readonly string[];
}

export const cmshOverlay = converge<typeof params, typeof returns, State>({
  name: 'cmsh_overlay',
  summary: "Configures BCM's configuration overlays, and the options of their roles, through cmsh.",
  description: [
    'Runs on the active head node. Settings that are omitted stay unchanged. All changes are made in **one** commit, so that a node that moves',
    'between overlays is restarted only once (section 6.5 of the article). The result is verified with a new cmsh process, because exit statuses and',
    'messages of cmsh are not reliable.',
    '',
    'BCM applies a commit some time later. This module does not wait for the services: use `systemd_check` and `etcd_health`. The guards expect',
    'these effects, which the transcripts in the article show:',
    '- When a node gains the etcd role, BCM restarts etcd on **all other nodes with the role, at the same moment** (6.3).',
    '- When a node loses the role, BCM stops its etcd (5.1).',
    '- When the role of a node comes from another overlay or has other options, BCM restarts only its etcd (6.5).',
    '',
    'No source says whether the other members keep running when a node loses the role. The plan announces that they may restart, later tasks',
    'wait for them if they do, and the run does not end within 40 s of that commit. No verdict depends on it.',
    '',
    'A missing overlay is created by cloning another one. The clone keeps the priority and roles, but has no nodes, categories or head nodes, so it',
    'applies only where you say. The task fails for nodes that BCM does not know, and for nodes whose role would still come from a source with a',
    'higher priority.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Start node003 as a learner (6.3)',
      yaml: [
        '- etcd_site:',
        '  register: site',
        '- cmsh_overlay:',
        '    overlays:',
        '      - name: kube-default-etcd-learners',
        '        clone_from: kube-default-etcd',
        '        priority: 510',
        '        all_head_nodes: false',
        '        categories: []',
        '        nodes: [node003]',
        '        roles:',
        '          - name: etcd::host',
        '            options: "{{ site.learner_options }}"',
      ].join('\n'),
    },
    {
      title: 'Move it to the default overlay (6.5)',
      yaml: [
        '- cmsh_overlay:',
        '    overlays:',
        '      - name: kube-default-etcd-learners',
        '        nodes_absent: [node003]',
        '      - name: kube-default-etcd',
        '        nodes_present: [node003]',
      ].join('\n'),
    },
    {
      title: 'Read an overlay',
      yaml: ['- cmsh_overlay:', '    overlays:', '      - name: kube-default-etcd', '  register: seen'].join('\n'),
    },
  ],
  guarded: true,
  lint: given => contradictions(given.overlays),
  async observe(probe, given, applied) {
    const contradiction = contradictions(given.overlays)[0];
    if (contradiction !== undefined) {
      throw new Mismatch(PARAMETERS, 'invalid-value', contradiction.message, hintOf(contradiction.hint));
    }
    try {
      // A start is attempted only once. If etcd fails again, the task that waits for it says why.
      return await look(probe, applied ? { ...given, started: [] } : given);
    } catch (error) {
      if (error instanceof Unreadable) return { kind: 'unknown', why: error.message } satisfies NotSeen;
      throw error;
    }
  },
  risks: (_given, { risks }) => risks,
  writes: (_given, state) => (state?.isOnlyForEtcd ? [] : undefined),
  async apply(host, given, { commands, effects, failed }) {
    if (!failed) await change(host, given.cmsh, commands);
    for (const node of failed ?? []) for (const argv of START_COMMANDS) await runChecked(host.peer(node), argv);
    return done(commands, effects);
  },
  byHand: (given, { host }, { commands, failed }) =>
    failed?.flatMap(node => START_COMMANDS.map(argv => ({ host: node, command: shellCommand(argv) }))) ?? [
      { host, command: shellCommand([given.cmsh, '-c', commands.join('; ')]) },
    ],
  // The next cmsh process sees a commit at once, unless CMDaemon is busy.
  settleMs: () => 30_000,
});

async function look(probe: Probe, given: Params) {
  const { unassign_from: devices = [], started = [], etcd_role: role } = given;
  const namesNodes = devices.length + started.length > 0;
  const cmsh = new CmshReading(probe, given.cmsh, 'overlays');
  const nodeRoles = given.overlays.every(isReadOnly) && !namesNodes ? undefined : readNodeRoles(cmsh, given);
  const [found] = await Promise.all([readOverlays(cmsh, given), Promise.allSettled([nodeRoles])]);
  const steps = given.overlays.map(entry => stepOf(entry, found, probe));
  const changes: Change[] = steps.flatMap(step => changesOf(step, probe));
  const result = resultOf(steps.map(step => [step.name, step.before]));
  const names = steps.flatMap(step => [...(step.before?.roles ?? []), ...(step.after?.roles ?? [])]).map(r => r.name);
  const touchesEtcd = names.some(name => sameName(name, given.etcd_role));
  const isNeeded = changes.length + devices.length > 0;
  const seen =
    isNeeded || namesNodes || touchesEtcd ? await nodeRoles?.catch(error => unreadable(error, isNeeded)) : undefined;
  const assumed = assumedOverlays(probe);
  const before: KnownOverlays = new Map([...assumed, ...steps.map(step => [step.name, step.before] as const)]);
  const after: KnownOverlays = new Map([...before, ...steps.map(step => [step.name, step.after] as const)]);
  const assigned = devices.filter(node => seen && hasDeviceRole(seen.roles, node, role));
  const unassignments = assigned.map(unassignment);
  changes.push(
    ...assigned.map(node => ({ what: `device ${node}: ${role}`, before: 'assigned', after: 'not assigned' })),
  );
  const effects = seen && effectsOf(before, after, seen, role, afterUnassignments(seen.roles, unassignments, role));
  const shadow = effects?.shadowed[0];
  if (shadow !== undefined) {
    throw new Mismatch(
      SETUP,
      'bcm-refused',
      `${shadow.node} has ${given.etcd_role} from ${shadow.by}, which has a higher priority than the overlay ${shadow.overlay}`,
      { hint: `to see where its roles come from: cmsh -c "device use ${shadow.node}; roles; list -p"` },
    );
  }
  if (seen) refuseUnknownNodes(steps, started, seen);
  if (changes.length === 0 || seen === undefined || effects === undefined)
    return withoutCommit(result, await findFailedUnits(probe, started));
  const commands = [
    ...changeCommands(steps, knownOf(found)),
    ...assigned.flatMap(node => unassignCommands(node, role)),
  ];
  const changed = steps.filter(step => differences(step).length > 0).map(step => [step.name, step.after] as const);
  const mayRestart = await possibleRestartOf(probe, effects);
  const risks = [...effectRisks(effects, new Map(changed), accessOf(steps, role), mayRestart), ...unassignments];
  const foreseen = { ...resultOf(steps.map(step => [step.name, step.after])), ...done(commands, effects) };
  const isOnlyForEtcd =
    names.every(name => sameName(name, role)) && changed.every(([, overlay]) => overlay?.roles.length !== 0);
  const state = { commands, risks, effects, isOnlyForEtcd };
  return { kind: 'differs', state, changes, foreseen } as const;
}

function withoutCommit(result: Result, failed: readonly string[]) {
  const idle: State = { commands: [], risks: [], effects: NO_EFFECTS };
  if (failed.length === 0) return { kind: 'same', state: idle, result } as const;
  const state: State = { ...idle, risks: [{ kind: 'start', hosts: failed }], failed, isOnlyForEtcd: true };
  const changes = failed.map(node => ({ what: `etcd on ${node}`, before: 'failed', after: 'started' }));
  return { kind: 'differs', state, changes, foreseen: result } as const;
}

/** With `--diff`, the first change includes the whole overlay. */
function changesOf(step: OverlayStep, { diff }: Probe): readonly Change[] {
  const [first, ...others] = differences(step);
  if (!first || !diff) return first ? [first, ...others] : [];
  return [{ ...first, texts: { before: overlayText(step.before), after: overlayText(step.after) } }, ...others];
}

/** Reads the requested overlays and those to clone. */
async function readOverlays(cmsh: CmshReading, given: Params): Promise<Map<string, Overlay | undefined>> {
  const assumed = assumedOverlays(cmsh.probe);
  const asked = given.overlays.flatMap(entry => entry.roles ?? []).map(role => role.name);
  const roles = [given.etcd_role, ...asked].filter((name, at, all) => all.findIndex(n => sameName(n, name)) === at);
  const read = async (name: string): Promise<readonly [string, Overlay | undefined]> => {
    if (assumed.has(name)) return [name, assumed.get(name)];
    return [name, await readOverlay(cmsh, name, roles, given.etcd_role)];
  };
  const found = new Map(await Promise.all(given.overlays.map(entry => read(entry.name))));
  const sources = given.overlays.flatMap(({ name, clone_from }) =>
    clone_from !== undefined && found.get(name) === undefined && !found.has(clone_from) ? [clone_from] : [],
  );
  for (const [name, overlay] of await Promise.all([...new Set(sources)].map(read))) found.set(name, overlay);
  return found;
}

function stepOf(entry: DesiredOverlay, found: KnownOverlays, probe: Probe): OverlayStep {
  const { name, clone_from } = entry;
  const before = found.get(name);
  if (before !== undefined || isFulfilledByAbsence(entry)) {
    return { name, before, after: before && wantedOverlay(entry, before, undefined) };
  }
  if (clone_from === undefined) {
    throw new Mismatch(SETUP, 'bcm-refused', `BCM on ${probe.name} has no configuration overlay ${name}`, {
      hint: 'to list the overlays: cmsh -c "configurationoverlay; list"; to create it, add clone_from',
    });
  }
  const cloned = found.get(clone_from);
  if (cloned === undefined) {
    throw new Mismatch(
      SETUP,
      'bcm-refused',
      `BCM on ${probe.name} has no configuration overlay ${clone_from} to clone`,
      {
        hint: 'to list the overlays: cmsh -c "configurationoverlay; list"',
      },
    );
  }
  return { name, before, after: wantedOverlay(entry, undefined, cloned), clonedFrom: clone_from };
}

async function readNodeRoles(cmsh: CmshReading, given: Params): Promise<NodeRoles> {
  const devices = await readDevices(cmsh);
  const names = devices.map(device => device.name);
  const roles = await readEffectiveRoles(cmsh, names);
  return { devices, roles: afterUnassignments(roles, cmsh.probe.assumed, given.etcd_role) };
}

/** Unreadable roles are an error only if there is a change to make. */
function unreadable(error: unknown, isNeeded: boolean): undefined {
  if (error instanceof Unreadable && !isNeeded) return undefined;
  throw error;
}

function refuseUnknownNodes(steps: readonly OverlayStep[], started: readonly string[], { devices }: NodeRoles): void {
  const known = devices.map(device => device.name);
  const check = (nodes: readonly string[], consequence: string): void => {
    const unknown = nodes.find(node => !known.includes(node));
    if (unknown === undefined) return;
    const hint = `the known nodes: ${known.join(', ')}`;
    throw new Mismatch(SETUP, 'bcm-refused', `BCM has no node ${unknown}, so ${consequence}`, { hint });
  };
  for (const { name, before, after } of steps) {
    const added = (after?.nodes ?? []).filter(node => !(before?.nodes ?? []).includes(node));
    check(added, `it cannot be added to the overlay ${name}`);
  }
  check(started, 'etcd cannot be started there');
}

const NO_EFFECTS: Effects = { start: [], stop: [], restart: [], mayRestart: [], shadowed: [], roleOptions: {} };

function knownOf(found: KnownOverlays): Map<string, Overlay> {
  return new Map([...found].flatMap(([name, overlay]) => (overlay === undefined ? [] : [[name, overlay] as const])));
}

/** Returns the access settings for the overlays' etcd cluster. BCM names the environment module after the cluster. */
function accessOf(steps: readonly OverlayStep[], etcdRole: string): ClusterAccess {
  const roles = steps.flatMap(({ before, after }) => [...(after?.roles ?? []), ...(before?.roles ?? [])]);
  const cluster = roles.find(role => sameName(role.name, etcdRole) && role.etcdCluster !== undefined)?.etcdCluster;
  return cluster === undefined ? {} : bcmCluster(cluster).access;
}

function resultOf(overlays: readonly (readonly [string, Overlay | undefined])[]): Result {
  const described = overlays.map(([name, overlay]) => ({
    name,
    exists: overlay !== undefined,
    ...(overlay === undefined ? {} : { priority: overlay.priority }),
    all_head_nodes: overlay?.allHeadNodes ?? false,
    nodes: [...(overlay?.nodes ?? [])],
    categories: [...(overlay?.categories ?? [])],
    roles: (overlay?.roles ?? []).map(({ name: role, options, etcdCluster }) => ({
      name: role,
      options: [...options],
      ...(etcdCluster === undefined ? {} : { etcd_cluster: etcdCluster }),
    })),
  }));
  return { overlays: described, ...done([], NO_EFFECTS) };
}

function done(commands: readonly string[], { start, stop, restart }: Effects) {
  return {
    commands: [...commands],
    started_nodes: [...start],
    stopped_nodes: [...stop],
    restarted_nodes: [...restart],
  };
}

const hintOf = (hint: string | undefined): { hint?: string } => (hint === undefined ? {} : { hint });
