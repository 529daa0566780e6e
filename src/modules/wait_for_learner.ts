import { Failure } from '../core/failure.ts';
import type { Probe, Progress } from '../core/host.ts';
import { observe } from '../core/module.ts';
import { type Static, Type } from '../core/schema.ts';
import { withoutUndefined } from '../core/without-undefined.ts';
import { awaitMember, type Suspect } from '../diagnosis/hopeless-wait.ts';
import { accessOf } from '../etcd/client/access.ts';
import { otherHost } from '../etcd/client/client.ts';
import { findMember, memberName, nodeOf } from '../etcd/client/find-member.ts';
import { etcdctlLine } from '../etcd/client/manual-steps.ts';
import { inSync, type LearnerProgress, readProgress, whyNotInSync } from '../etcd/client/progress.ts';
import { type ClusterView, readCluster } from '../etcd/client/read-cluster.ts';
import { accessParams } from '../etcd/client/schemas.ts';
import { Arrival, leaderBytes } from '../etcd/client/snapshot/arrival.ts';
import type { ValueOrReason } from '../etcd/model/answer.ts';
import { displayName, isStarted, type ObservedMember } from '../etcd/model/cluster.ts';
import type { StartWatch } from '../host/start-watch.ts';
import { platformOf } from '../platforms/registry.ts';
import { mayBeNamedLater, notAMember } from './common/missing-learner.ts';

const params = Type.Object(
  {
    name: Type.Optional(Type.String({ pattern: '^[A-Za-z0-9._-]+$', description: 'The name of the learner.' })),
    peer_url: Type.Optional(Type.String({ pattern: '^https?://', description: 'The peer URL of the learner.' })),
    max_lag: Type.Integer({
      default: 10,
      minimum: 0,
      description: 'How many raft entries the learner may be behind the leader.',
    }),
    polls: Type.Integer({
      default: 3,
      minimum: 1,
      description: 'The number of polls in a row, a second apart, that must find the learner in sync.',
    }),
    stall: Type.Number({
      default: 300,
      minimum: 1,
      description: 'Seconds without progress after which the wait fails.',
    }),
    timeout: Type.Number({
      default: 3600,
      minimum: 0,
      description: 'Seconds after which the wait fails even if the learner makes progress; 0 for no such limit.',
    }),
    data_dir: Type.String({
      default: '/var/lib/etcd',
      pattern: '^/',
      description: "The learner's data directory. The growth of a snapshot that arrives there counts as progress.",
    }),
    ...accessParams,
  },
  { additionalProperties: false },
);

const returns = Type.Object({
  member_id: Type.String({ description: 'In hex.' }),
  name: Type.String(),
  role: Type.Enum(['learner', 'voter']),
  lag: Type.Integer({ description: 'How many raft entries the member was behind the leader at the last poll.' }),
  source: Type.Enum(['debug/vars', 'endpoint status', 'none'], {
    description:
      "The source of `lag`: the leader's progress report, or the indexes that both members report. `none` for a voter.",
  }),
  waited_ms: Type.Integer(),
});

const POLL_MS = 1000;
const NEEDS_LEARNER = 'wait_for_learner needs `name` or `peer_url`';
const NO_VOTER_SERVES = 'no voter serves';

type Params = Static<typeof params>;
type Result = Static<typeof returns>;

export const waitForLearner = observe<typeof params, typeof returns>({
  name: 'wait_for_learner',
  foresees: true,
  members: 'judged',
  awaitsStart: true,
  byHand(p, { cluster, etcdHosts }) {
    const host = p.via?.[0] ?? etcdHosts.find(name => name !== p.name) ?? '';
    const command = etcdctlLine(accessOf({ cluster }, p), 'endpoint status --cluster -w table');
    const who = p.name ?? `the learner of the peer URL ${p.peer_url}`;
    return [
      { host, command, until: `${who} is in the table, its RAFT INDEX at most ${p.max_lag} behind the leader's` },
    ];
  },
  summary: 'Waits until a learner is alive and in sync with the leader, and shows how far it is behind.',
  description: [
    'A learner is in sync if, in several polls in a row, a second apart, it answers, the leader replicates to it normally, and it is at most',
    '`max_lag` entries behind. The leader reports this in `/debug/vars`, which is read with curl and the client certificates. If that is not',
    'available, the indexes that both members report are compared; `source` tells which way was used. The check that etcd itself makes before a',
    'promotion requires only 90 % of the log, and does not require that the learner is alive.',
    '',
    'The wait fails with `stalled` when the learner has made no progress for `stall` seconds. A stuck learner blocks every other membership',
    'change, so remove it then. If the member is already a voter, there is nothing to wait for.',
  ].join('\n'),
  params,
  returns,
  answer: () => true,
  examples: [
    {
      title: 'Before a promotion',
      yaml: ['- wait_for_learner:', '    name: node003', '    max_lag: 5'].join('\n'),
    },
  ],
  lint: ({ name, peer_url }) =>
    name === undefined && peer_url === undefined ? [{ at: [], severity: 'error', message: NEEDS_LEARNER }] : [],
  async observe(probe, p) {
    const startMs = probe.clock.now();
    const wait: Wait = { movedMs: startMs, best: -1, inARow: 0, arrival: new Arrival() };
    let found: Found | undefined;
    const options = {
      everyMs: POLL_MS,
      limitMs: Math.min(p.stall, p.timeout || Infinity) * 1000,
      isEager: true,
      code: 'stalled',
    } as const;
    return await awaitMember(probe, options, async starts => {
      const polledMs = probe.clock.now();
      const look = await lookAt(probe, p, found);
      if (look.kind === 'found') {
        const { member } = look.found;
        // In check mode, a learner that was only assumed to be added never makes progress, so there is nothing to wait
        // for.
        const isVoter = member.role === 'voter' && member.health === 'healthy';
        if (isVoter || probe.assumed.length > 0) return { result: resultOf(probe, member, startMs, progressIn(look)) };
      }
      const progress = progressIn(look);
      follow(wait, progress, { nowMs: probe.clock.now(), maxLag: p.max_lag });
      if (look.kind === 'found' && progress && wait.inARow >= p.polls)
        return { result: resultOf(probe, look.found.member, startMs, progress) };
      const receiving = look.kind === 'found' && progress?.replicating !== true;
      const shown =
        (receiving && (await followSnapshot(probe, look.found, p, wait))) || describeProgress(look, p, wait);
      const explained = look.kind === 'blind' ? { text: starts.explain(shown.text) } : shown;
      // Each bit of progress moves the limit for a stall.
      const limitS = Math.min(Math.round((wait.movedMs - startMs) / 1000) + p.stall, p.timeout || Infinity);
      await failIfStuck(probe, look, p, { wait, starts });
      // List the members again only if the leader stops reporting the progress of this learner.
      const isUnchanged = progress?.answers === true && progress.source === 'debug/vars';
      found = look.kind === 'found' && isUnchanged ? look.found : undefined;
      return {
        progress: { ...explained, limitMs: limitS * 1000 },
        suspect: look.kind === 'found' ? silentLearner(probe, look.found) : undefined,
        againInMs: wait.inARow > 0 ? polledMs + POLL_MS - probe.clock.now() : undefined,
      };
    });
  },
});

/** The progress of a wait. */
interface Wait {
  /** When the learner last made progress. */
  movedMs: number;
  /** The highest index that the learner has reached. */
  best: number;
  /** The number of polls in a row that found the learner in sync. */
  inARow: number;
  readonly arrival: Arrival;
}

interface Found extends ClusterView {
  readonly member: ObservedMember;
}

type Look =
  | { readonly kind: 'found'; readonly found: Found; readonly progress?: ValueOrReason<LearnerProgress> }
  | { readonly kind: 'blind'; readonly why: string };

async function lookAt(probe: Probe, p: Params, known: Found | undefined): Promise<Look> {
  const found = known ?? (await find(probe, p));
  if ('why' in found) return { kind: 'blind', why: found.why };
  const { client, cluster, member } = found;
  if (member.role === 'voter' || probe.assumed.length > 0) return { kind: 'found', found };
  return { kind: 'found', found, progress: await readProgress(client, cluster, member) };
}

async function find(probe: Probe, p: Params): Promise<Found | { readonly why: string }> {
  let seen: ClusterView;
  try {
    seen = await readCluster(probe, accessOf(probe, p));
  } catch (error) {
    // A loss of quorum may be temporary, because BCM restarts the voters when an overlay gains a node.
    if (error instanceof Failure && error.code === 'no-quorum') return { why: `${NO_VOTER_SERVES}: ${error.message}` };
    throw error;
  }
  const { members, linearizable } = seen.cluster;
  if (!linearizable && probe.assumed.length === 0) return { why: NO_VOTER_SERVES };
  const member = findMember(
    members,
    withoutUndefined({
      name: p.name === undefined ? undefined : memberName(probe, members, p.name),
      peerUrl: p.peer_url,
    }),
  );
  if (member) return { ...seen, member };
  // A member that never started has no name yet.
  const unstarted = members.find(m => m.role === 'learner' && !isStarted(m));
  if (p.peer_url === undefined && unstarted) {
    // In check mode, assume that it starts.
    if (probe.assumed.length > 0) return { ...seen, member: { ...unstarted, name: p.name ?? '' } };
    return { why: `${p.name} has not started yet` };
  }
  const wanted = p.name ?? p.peer_url;
  throw notAMember(
    wanted === undefined ? NEEDS_LEARNER : `${wanted} is not a member`,
    mayBeNamedLater(probe, members, p),
  );
}

function silentLearner(probe: Probe, { member, cluster }: Found): Suspect | undefined {
  const node = member.status ? undefined : nodeOf(probe, member);
  return node === undefined ? undefined : { host: otherHost(probe, node), members: cluster.members };
}

function progressIn(look: Look): LearnerProgress | undefined {
  return look.kind === 'found' && look.progress && 'value' in look.progress ? look.progress.value : undefined;
}

function follow(
  wait: Wait,
  progress: LearnerProgress | undefined,
  { nowMs, maxLag }: { readonly nowMs: number; readonly maxLag: number },
): void {
  const synced = progress !== undefined && inSync(progress, maxLag);
  wait.inARow = synced ? wait.inARow + 1 : 0;
  if (!progress) return;
  if (progress.match > wait.best || synced) wait.movedMs = nowMs;
  wait.best = Math.max(wait.best, progress.match);
}

/** Returns the progress of the database transfer to the learner, or undefined if there is no transfer. */
async function followSnapshot(
  probe: Probe,
  { cluster, member }: Found,
  p: Params,
  wait: Wait,
): Promise<Progress | undefined> {
  const node = nodeOf(probe, member);
  if (node === undefined) return undefined;
  const progress = await wait.arrival.follow(otherHost(probe, node), p.data_dir, leaderBytes(cluster));
  wait.movedMs = Math.max(wait.movedMs, wait.arrival.movedMs);
  return progress;
}

function describeProgress(look: Look, p: Params, { inARow }: Wait) {
  if (look.kind === 'blind') return { text: look.why };
  const name = displayName(look.found.member);
  if (!isStarted(look.found.member)) return { text: `${name} has not started yet` };
  if (!look.progress) return { text: `${name} is a voter and is not healthy` };
  if ('why' in look.progress) return { text: `${name}: ${look.progress.why}` };
  const { lag, match, commit } = look.progress.value;
  const fraction = commit > 0 ? Math.min(1, match / commit) : 0;
  const lacking = whyNotInSync(look.progress.value, Number.POSITIVE_INFINITY);
  if (lacking !== undefined) return { text: `${name} ${lacking}`, fraction };
  const entries = lag === 1 ? 'entry' : 'entries';
  const sure = inARow > 0 && inARow < p.polls ? ` (seen ${inARow} of ${p.polls} times)` : '';
  return { text: `${name} is ${lag} ${entries} behind${sure}`, fraction };
}

async function failIfStuck(
  { cluster }: Probe,
  look: Look,
  p: Params,
  { wait, starts }: { readonly wait: Wait; readonly starts: StartWatch },
): Promise<void> {
  const name = look.kind === 'found' ? displayName(look.found.member) : (p.name ?? p.peer_url ?? '');
  const last = starts.explain(describeProgress(look, p, wait).text);
  if (await starts.hasPassed(p.stall * 1000, { sinceMs: wait.movedMs, parameter: 'stall' })) {
    // The hint uses the host name from the task, because a member can choose any name for itself.
    const logs = `to see why: ${p.name === undefined ? 'on its host,' : `ssh ${p.name}`} ${platformOf(cluster).etcd.commands.log}`;
    const isLearner = look.kind === 'found' && look.found.member.role === 'learner';
    throw new Failure('stalled', `${name} has made no progress for ${p.stall} s: ${last}`, {
      hint: isLearner
        ? `${logs}; a stuck learner blocks every other membership change. To remove it: etcdctl member remove ${look.found.member.id}`
        : logs,
    });
  }
  if (p.timeout > 0 && (await starts.hasPassed(p.timeout * 1000, { parameter: 'timeout' })))
    throw new Failure('timed-out', `${name} was not in sync within ${p.timeout} s: ${last}`, {
      hint: 'the learner may need more time: run the playbook again',
    });
}

function resultOf(
  probe: Probe,
  member: ObservedMember,
  startMs: number,
  progress: LearnerProgress | undefined,
): Result {
  return {
    member_id: member.id,
    name: member.name,
    role: member.role,
    lag: progress?.lag ?? 0,
    source: progress?.source ?? 'none',
    waited_ms: probe.clock.now() - startMs,
  };
}
