import { seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { converge } from '../../core/module.ts';
import type { Static } from '../../core/schema.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { accessOf } from '../../etcd/client/access.ts';
import { ASSUMED_ID } from '../../etcd/client/assumed.ts';
import { moveLeader } from '../../etcd/client/change.ts';
import { findMemberOrNode, MEMBER_PATTERN } from '../../etcd/client/find-member.ts';
import { etcdctlWord, withModule } from '../../etcd/client/manual-steps.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { accessParams } from '../../etcd/client/schemas.ts';
import type { Cluster, ObservedMember } from '../../etcd/model/cluster.ts';
import { displayName, votersOf } from '../../etcd/model/cluster.ts';

const params = closedObject({
  to: Type.Optional(
    Type.String({
      pattern: MEMBER_PATTERN,
      description: 'The name, the node or the peer URL of the new leader. Default: any healthy voter.',
    }),
  ),
  away_from: Type.Optional(
    Type.String({
      pattern: MEMBER_PATTERN,
      description: 'The name, the node or the peer URL of a member that must not lead; it need not exist.',
    }),
  ),
  ...accessParams,
});

const returns = Type.Object({
  leader: Type.String({ description: 'The name of the leader.' }),
  leader_id: Type.String({ description: 'The ID of the leader, in hex.' }),
});

type Params = Static<typeof params>;

/** The current and the new leader. */
interface Move {
  readonly from: ObservedMember;
  readonly to: ObservedMember;
}

export const etcdMoveLeader = converge<typeof params, typeof returns, Move>({
  name: 'etcd_move_leader',
  guarded: false,
  summary: 'Moves the leadership of an etcd cluster to another voter.',
  description: [
    'With `to`, that voter becomes the leader. With `away_from`, any other healthy voter does, and nothing happens if that member does not lead. So you can use it before every',
    'task that stops or removes a member. Moving leadership interrupts writes for about 0.1 s, stopping or removing a leader for up to 2 s.',
    '',
    'The new leader must be a voter that answers linearizable reads. The voters stay the same, so the guards allow this at any time.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Before node003 is stopped',
      yaml: ['- etcd_move_leader:', '    away_from: node003'].join('\n'),
    },
    { title: 'To a specific member', yaml: ['- etcd_move_leader:', '    to: node001'].join('\n') },
  ],
  lint: ({ to, away_from }) => {
    if (to === undefined && away_from === undefined)
      return [{ at: [], severity: 'error', message: 'etcd_move_leader needs `to` or `away_from`' }];
    if (to !== undefined && to === away_from)
      return [{ at: ['away_from'], severity: 'error', message: '`to` and `away_from` are the same member' }];
    return [];
  },
  async observe(probe, p) {
    if (p.to === undefined && p.away_from === undefined)
      throw new Failure('invalid-value', 'etcd_move_leader needs to or away_from', { note: 'add one of them' });
    const { cluster } = await readCluster(probe, accessOf(probe, p));
    const leader = cluster.members.find(m => m.id === cluster.leaderId);
    if (!leader) return { kind: 'unknown', why: 'the members do not agree on a leader' };
    if (isWanted(probe, leader, cluster, p))
      return {
        kind: 'same',
        state: { from: leader, to: leader },
        result: { leader: leader.name, leader_id: leader.id },
      };
    const next = successor(probe, cluster, p);
    return {
      kind: 'differs',
      state: { from: leader, to: next },
      changes: [{ what: 'leader', before: leader.name, after: next.name }],
      foreseen: { leader: next.name, leader_id: next.id },
    };
  },
  risks: (_given, { from, to }) => (from.id === to.id ? [] : [{ kind: 'leadership', to: to.id }]),
  async apply(host, p, move) {
    const access = accessOf(host, p);
    const { client, cluster } = await readCluster(host, access);
    const from = cluster.members.find(m => m.id === move.from.id);
    const to = cluster.members.find(m => m.id === move.to.id);
    if (from && to && cluster.leaderId === from.id) await moveLeader(host, access, client, { from, to });
  },
  byHand(p, { cluster, etcdHosts }, { from, to }) {
    const access = accessOf({ cluster }, p);
    const any = etcdctlWord(access);
    // Only the leader accepts the command. On its own host, the environment module sets the endpoint.
    const own = access.endpoints ? undefined : etcdHosts.find(name => name === from.name);
    const named = access.endpoints
      ? etcdctlWord({ ...access, endpoints: from.clientUrls })
      : `ETCDCTL_ENDPOINTS=${shellCommand([from.clientUrls.join(',')])} ${any}`;
    const leader = own === undefined ? named : any;
    // If the member does not exist yet, its ID must be looked up later.
    const id = to.id.startsWith(ASSUMED_ID)
      ? `"$(${any} member list | awk -F', ' '$3 == "${to.name}" {print $1}')"`
      : to.id;
    // Do nothing if the member no longer leads, because a previous step may have moved leadership.
    const line = `! ${leader} endpoint status | grep -q ', true, ' || ${leader} move-leader ${id}`;
    const command = withModule(access, line);
    return [{ host: own ?? p.via?.[0] ?? etcdHosts[0] ?? '', command }];
  },
  // Followers learn of the new leader with its next heartbeat; an election takes longer.
  settleMs: () => 10_000,
});

/**
 * Whether the current leader already satisfies the task. Throws Failure `ambiguous-member` if several members have the
 * given name.
 */
function isWanted(probe: Probe, leader: ObservedMember, { members }: Cluster, { to, away_from }: Params): boolean {
  if (to !== undefined) return findMemberOrNode(probe, members, to, 'to')?.id === leader.id;
  return away_from === undefined || findMemberOrNode(probe, members, away_from, 'away_from')?.id !== leader.id;
}

/** Chooses the healthy voter that should become the leader. Throws Failure `task-failed` if there is none. */
function successor(probe: Probe, { members }: Cluster, { to, away_from = '' }: Params): ObservedMember {
  const wanted = to === undefined ? undefined : findMemberOrNode(probe, members, to, 'to');
  const avoided = to === undefined ? findMemberOrNode(probe, members, away_from, 'away_from') : undefined;
  const healthy = votersOf(members).filter(m => m.health === 'healthy');
  const next = healthy.find(m => (to === undefined ? m.id !== avoided?.id : m.id === wanted?.id));
  if (next) return next;
  let why: string;
  if (to === undefined) why = `there is no healthy voter except ${away_from}`;
  else if (wanted === undefined) why = `${to} is not a member`;
  else why = `${displayName(wanted)} cannot lead: it is ${wanted.role === 'learner' ? 'a learner' : 'not healthy'}`;
  throw new Failure('task-failed', why, { choices: [seeStatus('To see the members')] });
}
