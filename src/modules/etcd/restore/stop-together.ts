// The parts that are common to the modules that stop a whole cluster.
import type { Risk } from '../../../core/guard.ts';
import { closedObject, Type } from '../../../core/schema.ts';

export const stopTogetherParams = closedObject({
  nodes: Type.Array(Type.String(), { description: 'The hosts on which etcd is stopped.' }),
  last: Type.Array(Type.String(), {
    default: [],
    description:
      'Those of `nodes` that stop after the others. Name the leader, so that no new one is elected meanwhile.',
  }),
});

export interface MemberToStop {
  readonly node: string;
  readonly runs: boolean;
  /** True if the platform would start the member again. */
  readonly isEnabled: boolean;
}

/** One risk covers all members, because the guard can no longer read the cluster once a majority has stopped. */
export function risksOfStopping(members: readonly MemberToStop[]): readonly Risk[] {
  const hosts = members.filter(({ runs }) => runs).map(({ node }) => node);
  return hosts.length === 0 ? [] : [{ kind: 'service', effect: 'stop', hosts, together: true, access: {} }];
}

/** Splits the members into those to stop first and those to stop last. */
export function groupsToStop(members: readonly MemberToStop[], last: readonly string[]): readonly MemberToStop[][] {
  return [members.filter(({ node }) => !last.includes(node)), members.filter(({ node }) => last.includes(node))];
}

/**
 * Stops the members group by group, in parallel within a group. A failure is thrown only after all stops in its group
 * have finished.
 */
export async function stopInGroups(
  members: readonly MemberToStop[],
  last: readonly string[],
  stop: (member: MemberToStop) => Promise<void>,
): Promise<void> {
  for (const group of groupsToStop(members, last)) {
    const ends = await Promise.allSettled(group.map(stop));
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
  }
}
