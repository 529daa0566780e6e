// Compares BCM's overlays with the requested ones, and works out the commit and its risks.

import type { ClusterAccess, Risk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import type { Change } from '../../core/module.ts';
import { Mismatch, SETUP } from '../../core/modules/mismatch.ts';
import { CmshReading, Unreadable } from '../../platforms/bcm/client/cmsh.ts';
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
import { type DesiredOverlay, isFulfilledByAbsence, isReadOnly } from './desired.ts';
import { type Effects, effectRisks, effectsOf, type KnownOverlays, type NodeRoles, roleOptionsOn } from './effects.ts';
import { findFailedUnits } from './failed-units.ts';
import type { Params, Result } from './schema.ts';

/** The state that `observe` passes to `apply`. */
export interface State {
  readonly commands: readonly string[];
  readonly risks: readonly Risk[];
  readonly effects: Effects;
  /** True if all overlays that change have the etcd role, and the task names no other role. */
  readonly isOnlyForEtcd?: boolean;
  /** The nodes whose failed etcd is started, if there is nothing to commit. */
  readonly failed?: readonly string[];
}

export async function compareOverlays(probe: Probe, given: Params) {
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
  const currentRoles =
    isNeeded || namesNodes || touchesEtcd
      ? await nodeRoles?.catch(error => ignoreIfUnneeded(error, isNeeded))
      : undefined;
  const assumed = assumedOverlays(probe);
  const before: KnownOverlays = new Map([...assumed, ...steps.map(step => [step.name, step.before] as const)]);
  const after: KnownOverlays = new Map([...before, ...steps.map(step => [step.name, step.after] as const)]);
  const assigned = devices.filter(node => currentRoles && hasDeviceRole(currentRoles.roles, node, role));
  const unassignments = assigned.map(unassignment);
  changes.push(
    ...assigned.map(node => ({ what: `device ${node}: ${role}`, before: 'assigned', after: 'not assigned' })),
  );
  const effects =
    currentRoles &&
    effectsOf(before, after, currentRoles, role, afterUnassignments(currentRoles.roles, unassignments, role));
  const shadow = effects?.shadowed[0];
  if (shadow !== undefined) {
    throw new Mismatch(
      SETUP,
      'bcm-refused',
      `${shadow.node} has ${given.etcd_role} from ${shadow.by}, which has a higher priority than the overlay ${shadow.overlay}`,
      {
        choices: [
          {
            purpose: 'To see where its roles come from',
            command: `cmsh -c "device use ${shadow.node}; roles; list -p"`,
          },
        ],
      },
    );
  }
  if (currentRoles) refuseUnknownNodes(steps, started, currentRoles);
  if (changes.length === 0 || currentRoles === undefined || effects === undefined) {
    const optionsOf = (node: string) => (currentRoles ? roleOptionsOn(node, after, currentRoles, role) : []);
    return withoutCommit(result, await findFailedUnits(probe, started, optionsOf));
  }
  const commands = [
    ...changeCommands(steps, existingOverlays(found)),
    ...assigned.flatMap(node => unassignCommands(node, role)),
  ];
  const changed = steps.filter(step => differences(step).length > 0).map(step => [step.name, step.after] as const);
  const risks = [...(await effectRisks(probe, effects, new Map(changed), accessOf(steps, role))), ...unassignments];
  const foreseen = { ...resultOf(steps.map(step => [step.name, step.after])), ...commitResult(commands, effects) };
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
  const requestedRoles = given.overlays.flatMap(entry => entry.roles ?? []).map(role => role.name);
  const roles = [given.etcd_role, ...requestedRoles].filter(
    (name, at, all) => all.findIndex(n => sameName(n, name)) === at,
  );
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
  const missing = (overlay: string, note?: string): Mismatch =>
    new Mismatch(SETUP, 'bcm-refused', `BCM on ${probe.name} has no configuration overlay ${overlay}`, {
      note,
      choices: [{ purpose: 'To list the overlays', command: 'cmsh -c "configurationoverlay; list"' }],
    });
  if (clone_from === undefined) throw missing(name, 'to create it, add clone_from');
  const cloned = found.get(clone_from);
  if (cloned === undefined) throw missing(`${clone_from} to clone`);
  return { name, before, after: wantedOverlay(entry, undefined, cloned), clonedFrom: clone_from };
}

async function readNodeRoles(cmsh: CmshReading, given: Params): Promise<NodeRoles> {
  const devices = await readDevices(cmsh);
  const names = devices.map(device => device.name);
  const roles = await readEffectiveRoles(cmsh, names);
  return { devices, roles: afterUnassignments(roles, cmsh.probe.assumed, given.etcd_role) };
}

/** Unreadable roles are an error only if there is a change to make. */
function ignoreIfUnneeded(error: unknown, isNeeded: boolean): undefined {
  if (error instanceof Unreadable && !isNeeded) return undefined;
  throw error;
}

function refuseUnknownNodes(steps: readonly OverlayStep[], started: readonly string[], { devices }: NodeRoles): void {
  const known = devices.map(device => device.name);
  const check = (nodes: readonly string[], consequence: string): void => {
    const unknown = nodes.find(node => !known.includes(node));
    if (unknown === undefined) return;
    const note = `the known nodes: ${known.join(', ')}`;
    throw new Mismatch(SETUP, 'bcm-refused', `BCM has no node ${unknown}, so ${consequence}`, { note });
  };
  for (const { name, before, after } of steps) {
    const added = (after?.nodes ?? []).filter(node => !(before?.nodes ?? []).includes(node));
    check(added, `it cannot be added to the overlay ${name}`);
  }
  check(started, 'etcd cannot be started there');
}

const NO_EFFECTS: Effects = {
  start: [],
  stop: [],
  restart: [],
  mayRestart: [],
  shadowed: [],
  roleOptions: {},
  changedOptions: {},
};

function existingOverlays(found: KnownOverlays): Map<string, Overlay> {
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
  return { overlays: described, ...commitResult([], NO_EFFECTS) };
}

export function commitResult(commands: readonly string[], { start, stop, restart }: Effects) {
  return {
    commands: [...commands],
    started_nodes: [...start],
    stopped_nodes: [...stop],
    restarted_nodes: [...restart],
  };
}
