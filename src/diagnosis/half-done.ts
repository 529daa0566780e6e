import type { MembershipRisk, MembershipView, OwnChange } from '../core/guard.ts';
import { hostOfMember, type MemberLocator } from '../core/survey/placement.ts';

/** Something that a run has left half done, and the shipped playbook that undoes it. */
export interface HalfDone {
  readonly what: string;
  readonly playbook: string;
  readonly inputs: Readonly<Record<string, string>>;
}

/** Returns the changes that an unfinished run has left half done. `now` is undefined if the cluster cannot be read. */
export function findHalfDone(
  changes: readonly OwnChange[],
  now: MembershipView | undefined,
  locator: MemberLocator,
): readonly HalfDone[] {
  return [...stoppedMembers(changes, now, locator), ...addedLearners(changes, now), ...stoppedApiServers(changes)];
}

function stoppedMembers(
  changes: readonly OwnChange[],
  now: MembershipView | undefined,
  locator: MemberLocator,
): readonly HalfDone[] {
  const hostOf = ({ id = '', peerUrl = '', name = '' }: MembershipRisk['member']): string =>
    hostOfMember(locator, id, [peerUrl]) ?? name;
  const stoppedBy = new Map<string, OwnChange>();
  for (const change of changes) {
    for (const host of change.starts) stoppedBy.delete(host);
    for (const risk of change.risks) {
      if (risk.kind === 'membership' && risk.change === 'remove') stoppedBy.delete(hostOf(risk.member));
      if (risk.kind !== 'service' || risk.anyHost) continue;
      if (risk.effect === 'stop') for (const host of risk.hosts) stoppedBy.set(host, change);
      // Without its data a member cannot simply be started; `quorate status` knows what it needs.
      else if (risk.effect !== 'restart') for (const host of risk.hosts) stoppedBy.delete(host);
    }
  }
  const isDown = (host: string): boolean =>
    !now || now.members.some(member => hostOf(member) === host && member.health !== 'healthy');
  const hostsWhere = (isOfOverlay: boolean) =>
    [...stoppedBy].filter(([, { module }]) => (module === 'cmsh_overlay') === isOfOverlay).map(([host]) => host);
  const [outOfOverlay, stopped] = [hostsWhere(true), hostsWhere(false).filter(isDown)];
  return [
    ...about(outOfOverlay, 'the run has taken the etcd role from', 'start-cluster', 'nodes'),
    ...about(stopped, 'the run has stopped etcd on', 'start-member', 'node'),
  ];
}

export function addedLearners(
  changes: readonly Pick<OwnChange, 'risks'>[],
  now: MembershipView | undefined,
): readonly HalfDone[] {
  const added = changes.flatMap(({ risks }) => risks).filter(risk => risk.kind === 'membership');
  return (now?.members ?? []).flatMap(({ id, role, peerUrl }) => {
    const own = added.find(({ change, member }) => change === 'add-learner' && member.peerUrl === peerUrl);
    if (role !== 'learner' || !own || !/^[0-9a-f]+$/.test(id)) return [];
    return [
      { what: `the run has added ${own.member.name ?? peerUrl} as a learner`, playbook: 'cancel-add', inputs: { id } },
    ];
  });
}

function stoppedApiServers(changes: readonly OwnChange[]): readonly HalfDone[] {
  const states = new Map(changes.filter(({ module }) => module === 'api_server').map(c => [c.on, c.changes[0]?.after]));
  const hosts = [...states].filter(([, state]) => state === 'stopped').map(([host]) => host);
  return about(hosts, 'the run has stopped the API server on', 'start-api-servers');
}

function about(hosts: readonly string[], what: string, playbook: string, input?: string): readonly HalfDone[] {
  if (hosts.length === 0) return [];
  return [{ what: `${what} ${hosts.join(', ')}`, playbook, inputs: input ? { [input]: hosts.join(',') } : {} }];
}
