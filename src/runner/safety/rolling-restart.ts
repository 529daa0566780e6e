import type { ClusterAccess, LeadershipRisk, MembershipView, Risk, ServiceRisk, Verdict } from '../../core/guard.ts';
import type { Task } from '../../core/plan.ts';
import { Unknown, unknownIn } from '../../core/value.ts';
import { AGAIN, poll } from '../../host/retry.ts';
import { type ConnectionOptions, probeOf, withoutTaskOptions } from '../interpreter/hosts/host.ts';
import type { HostContext, StepContext } from '../interpreter/state/host-context.ts';
import type { RunState } from '../interpreter/state/pass.ts';
import type { AttemptContext } from '../interpreter/tasks/attempt-context.ts';
import { iterationsOf } from '../interpreter/variables/loop.ts';
import type { Names } from '../interpreter/variables/scope.ts';
import { jsonOf, withoutOmitted } from '../interpreter/variables/values.ts';
import { clusterOn, memberOn, readMembership } from './membership.ts';

/** The hosts on which a task runs in parallel, and those on which it then runs one by one, in this order. */
export interface HostOrder {
  readonly atOnce: readonly HostContext[];
  readonly oneByOne: readonly HostContext[];
}

/**
 * Orders a task that restarts etcd on several hosts, such as a handler: one member after the other, the leader last.
 * `recordMembership` and the guard ensure that each member is healthy before the next one restarts.
 */
export async function restartOrder(
  task: Task,
  contexts: readonly HostContext[],
  { play, runState }: StepContext,
): Promise<HostOrder> {
  const restartingContexts = contexts.filter(
    ({ host, names }) => clusterOn(host, runState) && restartsEtcd(task, host, names, runState),
  );
  if (restartingContexts.length === 0) return { atOnce: contexts, oneByOne: [] };
  const clusters = new Map(
    restartingContexts.map(({ host }) => clusterOn(host, runState)).map(one => [one?.access, one]),
  );
  const assumed = runState.check ? runState.assumed : undefined;
  const views = await Promise.all(clusters.values().map(cluster => readMembership(runState, assumed, cluster)));
  const memberOf = (host: string) => views.map(view => view && memberOn(host, view, runState)).find(Boolean);
  if (play.hosts.filter(memberOf).length < 2) return { atOnce: contexts, oneByOne: [] };
  runState.rollingRestarts.add(task.id);
  const isLeader = ({ host }: HostContext) => Number(memberOf(host)?.leader === true);
  return {
    atOnce: contexts.filter(context => !restartingContexts.includes(context)),
    oneByOne: restartingContexts.toSorted((a, b) => isLeader(a) - isLeader(b)),
  };
}

/** True if the known parameters show that the task restarts etcd. The guard catches the other cases. */
function restartsEtcd(
  { module, args, loop, delegateTo }: Task,
  host: string,
  names: Names,
  runState: RunState,
): boolean {
  if (delegateTo || (module.kind !== 'act' && module.kind !== 'converge')) return false;
  const risksWith = (scope: Names): readonly Risk[] => {
    const given = withoutOmitted(args.render(scope));
    if (unknownIn(given)) return [];
    const params = runState.deps.validate(module, jsonOf(given));
    return module.kind === 'act' ? module.risks(params, host, new Map()) : (module.expectedRisks?.(params) ?? []);
  };
  try {
    const iterations = loop ? iterationsOf(loop, names) : [{ names }];
    if (iterations instanceof Unknown) return false;
    return iterations.some(iteration => risksWith(iteration.names).some(isRestart));
  } catch {
    // The task reports the error itself when it runs.
    return false;
  }
}

/** The voter that takes over leadership, and how to reach the cluster. */
interface LeadershipTransfer {
  /** The label shown in the planned changes. */
  readonly name: string;
  readonly verdict: Verdict;
  readonly risk: LeadershipRisk;
  readonly access: ClusterAccess;
}

/**
 * Plans to move leadership away from a leader that is about to restart. Undefined if a voter is down: then the guard
 * refuses the restart, and nothing should change before that.
 */
export async function planLeadershipTransfer(
  risks: readonly Risk[],
  { runState, where, task, connectionOptions }: AttemptContext,
): Promise<LeadershipTransfer | undefined> {
  const restart = risks.find(isRestart);
  if (!restart || !runState.rollingRestarts.has(task.id)) return undefined;
  const { access, hosts } = restart;
  const view = await runState.deps.guard.membership(probeOf(where.on, withoutTaskOptions(connectionOptions)), access);
  if (!view || view.quorumStatus.healthy < view.quorumStatus.voters) return undefined;
  const leader = hosts.map(host => memberOn(host, view, runState)).find(member => member?.leader);
  const successor = view.members.find(member => member.role === 'voter' && !member.leader);
  if (!leader || !successor) return undefined;
  const risk = { kind: 'leadership', to: successor.id } as const;
  const reason = `${leader.name} is the leader: leadership moves to ${successor.name} before it restarts`;
  const verdict = { kind: 'safe', risk, reason, before: view.quorumStatus, after: view.quorumStatus } as const;
  return { name: `Move leadership to ${successor.name}`, verdict, risk, access };
}

const isRestart = (risk: Risk): risk is ServiceRisk => risk.kind === 'service' && risk.effect === 'restart';

/** True if a single member restarts, unlike the restarts by BCM, which affect several at once. */
export const isSingleRestart = (risks: readonly Risk[]): boolean =>
  risks.some(risk => isRestart(risk) && !risk.together);

/** How long a member may take to become healthy after a restart; then the guard decides about the next change. */
const BACK_MS = 60_000;

/** Waits until as many voters are healthy as before and there is a leader. No other change may start until then. */
export async function waitForHealthyMembers(
  readMembers: () => Promise<MembershipView | undefined>,
  before: MembershipView | undefined,
  connectionOptions: ConnectionOptions,
): Promise<MembershipView | undefined> {
  const isBack = ({ quorumStatus, members }: MembershipView) =>
    quorumStatus.healthy >= (before?.quorumStatus.healthy ?? 0) && members.some(({ leader }) => leader);
  return before ? await waitForMembers(isBack, readMembers, connectionOptions) : await readMembers();
}

/** Polls the members until `isBack` accepts them or a minute has passed, and returns the last view. */
export async function waitForMembers(
  isBack: (view: MembershipView) => boolean,
  readMembers: () => Promise<MembershipView | undefined>,
  { clock, signal, progress }: ConnectionOptions,
): Promise<MembershipView | undefined> {
  const until = clock.now() + BACK_MS;
  const look = async () => {
    const view = await readMembers();
    if ((view && isBack(view)) || clock.now() >= until || signal.aborted) return view;
    progress({ text: 'waiting until the members are healthy again' });
    return AGAIN;
  };
  // The change is already made, so a stop request takes effect only at the next poll.
  return await poll({ clock, signal: new AbortController().signal }, 1000, look);
}
