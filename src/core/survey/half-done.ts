import type { Choice } from '../commands/choice.ts';
import type { RunEvent } from '../event.ts';
import type { MembershipRisk, MembershipView, OwnChange, Verdict } from '../guard.ts';
import { hostOfMember, type MemberLocator } from './placement.ts';

/** Something that a run has left half done, and the shipped playbook that undoes it. */
export interface HalfDone {
  readonly what: string;
  readonly playbook: string;
  readonly inputs: Readonly<Record<string, string>>;
  /** The name of the member that the playbook removes, if the inputs have only its ID. */
  readonly member?: string | undefined;
  /** The hosts on which the playbook starts something. */
  readonly hosts?: readonly string[] | undefined;
  /** The voters that are down, beside which the guard would refuse the step. */
  readonly awaits?: readonly string[] | undefined;
  /** The changes that none of the steps undoes, such as "node003 stays removed". */
  readonly stays?: string | undefined;
  /** The hosts that have lost their etcd role. BCM deletes their data at their next boot. */
  readonly withoutRole?: readonly string[] | undefined;
}

/** Offers the steps in their order. They are called a way back only if the members would then be those of before. */
export function choicesToUndo(
  steps: readonly HalfDone[],
  hasQuorum = true,
  offHosts: readonly string[] = [],
): readonly Choice[] {
  const stays = steps.find(step => step.stays)?.stays;
  return steps.map(({ playbook, inputs, member, hosts = [], awaits = [] }, index) => {
    // Before a later step, the earlier ones have started what the run had stopped.
    const needed = [...(index === 0 ? awaits : []), ...hosts.filter(host => offHosts.includes(host))];
    const needsVoters = needed.length > 0 ? `needs ${needed.join(', ')} back first` : undefined;
    const needs = member !== undefined && !hasQuorum ? 'needs a quorum' : needsVoters;
    const cost = [inputs.unmark && 'takes off its mark as a data node', needs].filter(Boolean).join('; ');
    const step = { command: { playbook, inputs }, member, cost: cost || undefined };
    if (index > 0) return { ...step, purpose: 'And after that' };
    if (stays === undefined) return { ...step, purpose: 'To take its changes back instead' };
    const purpose = playbook === 'cancel-add' ? `To give up on ${inputs.node ?? member} instead` : 'To give up instead';
    return { ...step, purpose, cost: [stays, cost].filter(Boolean).join('; ') };
  });
}

export const describeHalfDone = (steps: readonly HalfDone[]): string => steps.map(({ what }) => what).join(', and ');

/** Returns the changes that an unfinished run has left half done. `now` is undefined if the cluster cannot be read. */
export function findHalfDone(
  changes: readonly OwnChange[],
  now: MembershipView | undefined,
  locator: MemberLocator,
): readonly HalfDone[] {
  const steps = [
    ...stoppedMembers(changes, now, locator),
    ...addedMembers(changes, now, locator),
    ...halfDoneOn(hostsOfStoppedApiServers(changes), 'the run has stopped the API server on', 'start-api-servers'),
  ];
  const marked = markedNodes(changes).filter(node => !steps.some(({ member }) => member === node));
  const isMember = (node: string): boolean => now?.members.some(member => hostOf(member, locator) === node) === true;
  const marks = marked.filter(node => !isMember(node)).map(node => `${node} stays a data node`);
  const stays = [...lastingChanges(changes, now, steps), ...marks].join(', and ');
  return stays === '' ? steps : steps.map(step => ({ ...step, stays }));
}

/**
 * Returns the steps that lead as far back as possible, in order. There are none once a restore has replaced data.
 */
export function findWayBack(
  changes: readonly OwnChange[],
  now: MembershipView | undefined,
  locator: MemberLocator,
): readonly HalfDone[] {
  if (changes.some(({ risks }) => risks.some(risk => risk.kind === 'service' && risk.effect === 'restore'))) return [];
  const steps = findHalfDone(changes, now, locator);
  // That playbook starts the API servers too.
  const startsCluster = steps.some(({ playbook }) => playbook === 'start-cluster');
  return steps.filter(({ playbook }) => !startsCluster || playbook !== 'start-api-servers');
}

export function ownChangeOf(
  { where, changes, starts = [] }: Extract<RunEvent, { type: 'changing' }>,
  verdicts: readonly Verdict[],
): OwnChange {
  const keepsVoters = verdicts.every(
    ({ before, after }) => before && before.spareVoters >= 0 && before.healthy === after?.healthy,
  );
  return { module: where.module, on: where.on, changes, risks: verdicts.map(({ risk }) => risk), starts, keepsVoters };
}

function stoppedMembers(
  changes: readonly OwnChange[],
  now: MembershipView | undefined,
  locator: MemberLocator,
): readonly HalfDone[] {
  const stoppedBy = new Map<string, OwnChange>();
  for (const change of changes) {
    for (const host of change.starts) stoppedBy.delete(host);
    for (const risk of change.risks) {
      if (risk.kind === 'membership' && risk.change === 'remove') stoppedBy.delete(hostOf(risk.member, locator));
      if (risk.kind !== 'service' || risk.anyHost) continue;
      if (risk.effect === 'stop' && !change.keepsVoters) for (const host of risk.hosts) stoppedBy.set(host, change);
      // Without its data a member cannot simply be started; `quorate status` knows what it needs.
      else if (risk.effect !== 'restart') for (const host of risk.hosts) stoppedBy.delete(host);
    }
  }
  const isDown = (host: string): boolean => {
    if (!now) return true;
    const membersOnHost = now.members.filter(member => hostOf(member, locator) === host);
    const unplaced = now.members.filter(({ id, peerUrl }) => hostOfMember(locator, id, [peerUrl]) === undefined);
    return (membersOnHost.length > 0 ? membersOnHost : unplaced).some(({ health }) => health !== 'healthy');
  };
  const hostsWhere = (isByOverlay: boolean) =>
    [...stoppedBy].filter(([, { module }]) => (module === 'cmsh_overlay') === isByOverlay).map(([host]) => host);
  const [outOfOverlay, stopped] = [hostsWhere(true), hostsWhere(false).filter(isDown)];
  const voters = now?.members.filter(({ role }) => role === 'voter') ?? [];
  const isMinority = outOfOverlay.length * 2 < voters.length;
  const [playbook, input] = isMinority ? ['start-member', 'node'] : ['start-cluster', 'nodes'];
  const lostRoles = halfDoneOn(outOfOverlay, 'the run has taken the etcd role from', playbook, input);
  return [
    // BCM restarts the other voters when a node gets its role back.
    ...lostRoles.map(step => ({
      ...step,
      withoutRole: outOfOverlay,
      awaits: isMinority ? downVoters(now, locator, outOfOverlay) : undefined,
    })),
    ...halfDoneOn(stopped, 'the run has stopped etcd on', 'start-member', 'node'),
  ];
}

/** Lists the newest member first. A voter that has taken the place of another is needed, and is left out. */
function addedMembers(
  changes: readonly OwnChange[],
  now: MembershipView | undefined,
  locator: MemberLocator,
): readonly HalfDone[] {
  const made = membershipChanges(changes);
  const replaces = made.some(({ change }) => change === 'remove') || hasGivenUpVoter(changes, now, locator);
  const added = new Map(
    made.filter(({ change }) => change.startsWith('add-')).map(({ member }) => [member.peerUrl, member.name]),
  );
  return [...added].toReversed().flatMap(([peerUrl, name]) => {
    const { id = '', role, health } = now?.members.find(member => member.peerUrl === peerUrl) ?? {};
    if (!/^[0-9a-f]+$/.test(id) || (role === 'voter' && replaces)) return [];
    const playbook = role === 'learner' ? 'cancel-add' : 'remove-member';
    const member = name ?? peerUrl ?? '';
    const inputs = markedNodes(changes).includes(member) ? { id, unmark: 'true' } : { id };
    const awaits = role === 'voter' && health === 'healthy' ? downVoters(now, locator) : undefined;
    return [{ what: `the run has added ${member} as a ${role}`, playbook, inputs, member, awaits }];
  });
}

/** Returns the hosts of the voters that are down, or undefined if there is none. */
function downVoters(now: MembershipView | undefined, locator: MemberLocator, except: readonly string[] = []) {
  const down = (now?.members ?? []).filter(({ role, health }) => role === 'voter' && health !== 'healthy');
  const hosts = down.map(member => hostOf(member, locator)).filter(host => !except.includes(host));
  return hosts.length > 0 ? hosts : undefined;
}

/** Returns the nodes that the run has made data nodes of BCM. */
function markedNodes(changes: readonly OwnChange[]): readonly string[] {
  const settings = changes.filter(({ module }) => module === 'cmsh_device').flatMap(change => change.changes);
  return settings.flatMap(({ what, after }) => (after === 'yes' ? (/^(.+): datanode$/.exec(what)?.[1] ?? []) : []));
}

/** True if a voter has lost its etcd role while it was down. It cannot return, because BCM then deletes its data. */
function hasGivenUpVoter(
  changes: readonly OwnChange[],
  now: MembershipView | undefined,
  locator: MemberLocator,
): boolean {
  const withoutRole = new Set<string>();
  for (const { module, risks, starts, keepsVoters } of changes) {
    for (const host of starts) withoutRole.delete(host);
    if (module !== 'cmsh_overlay' || !keepsVoters) continue;
    const stopped = risks.flatMap(risk => (risk.kind === 'service' && risk.effect === 'stop' ? risk.hosts : []));
    for (const host of stopped) withoutRole.add(host);
  }
  return (now?.members ?? []).some(member => member.role === 'voter' && withoutRole.has(hostOf(member, locator)));
}

const hostOf = ({ id = '', peerUrl = '', name = '' }: MembershipRisk['member'], locator: MemberLocator): string =>
  hostOfMember(locator, id, [peerUrl]) ?? name;

const membershipChanges = (changes: readonly OwnChange[]): readonly MembershipRisk[] =>
  changes.flatMap(({ risks }) => risks).filter(risk => risk.kind === 'membership');

/** Describes the changes of the members that are in effect, or may be, and that the steps do not undo. */
function lastingChanges(
  changes: readonly OwnChange[],
  now: MembershipView | undefined,
  steps: readonly HalfDone[],
): readonly string[] {
  const made = membershipChanges(changes);
  const added = made.filter(({ change }) => change.startsWith('add-')).map(({ member }) => member.peerUrl);
  const clauses = made.flatMap(({ change, member }, index) => {
    const name = member.name ?? member.peerUrl ?? member.id ?? 'a member';
    const present = now?.members.find(({ id, peerUrl }) => (member.id ? id === member.id : peerUrl === member.peerUrl));
    const isUndone = steps.some(({ inputs }) => present !== undefined && inputs.id === present.id);
    const wasAddedByRun = made.slice(0, index).some(one => one.change.startsWith('add-') && one.member.name === name);
    const isAddedAgain = made.slice(index).some(one => one.change.startsWith('add-') && one.member.name === name);
    if (change === 'remove' && (present || wasAddedByRun)) return [];
    if (change === 'remove') return `${isAddedAgain ? `the old member on ${name}` : name} stays removed`;
    if (isUndone || (now && !present)) return [];
    if (change === 'update') return `${name} keeps its new peer URL`;
    return change === 'promote' && !added.includes(member.peerUrl) ? `${name} stays a voter` : `${name} stays a member`;
  });
  return [...new Set(clauses)];
}

export function hostsOfStoppedApiServers(changes: readonly OwnChange[]): readonly string[] {
  const states = new Map(changes.filter(({ module }) => module === 'api_server').map(c => [c.on, c.changes[0]?.after]));
  return [...states].filter(([, state]) => state === 'stopped').map(([host]) => host);
}

function halfDoneOn(hosts: readonly string[], what: string, playbook: string, input?: string): readonly HalfDone[] {
  if (hosts.length === 0) return [];
  return [{ what: `${what} ${hosts.join(', ')}`, hosts, playbook, inputs: input ? { [input]: hosts.join(',') } : {} }];
}
