// Waits for the restarts that a member's host or its platform still has before it.

import prettyMilliseconds from 'pretty-ms';
import type { ClusterHosts } from '../../../core/cluster.ts';
import { type Choice, ONLY_STATUS, offer } from '../../../core/commands/choice.ts';
import { Refused } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import { onNode } from '../../../core/manual-steps.ts';
import type { ComingRestart } from '../../../core/platform/coming-restart.ts';
import { madeDuring, readComingRestarts } from '../../../host/coming-restarts.ts';
import { withoutReadCache } from '../../../host/read-cache.ts';
import { offerResume } from '../../run-deps.ts';
import { awaitCluster } from '../await-cluster.ts';
import { probeForRun, probeOfHead, readAndRecordMembership } from '../membership.ts';
import { nameTasks } from '../proof/configuration-state.ts';
import type { SafetyState } from '../safety-state.ts';
import type { AwaitedEffect, Question } from './awaited-effects.ts';

/** The `--allow` name for going on although a restart has not happened. */
const RESTART_PENDING = 'restart-pending';

type Restart = AwaitedEffect<'other-process' | 'no-restart'>;

/** A restart that has not begun yet. */
interface Pending extends Pick<ComingRestart, 'dueInMs'> {
  readonly effect: Restart;
  /** The evidence, as a clause for the message. */
  readonly evidence: string;
  readonly cancel?: Choice | undefined;
}

/** A restart has `begun` if the member has no process, because it is starting or its host is booting. */
type Stage = Pending | 'begun' | 'over';

/**
 * Waits until the restarts have begun, or have turned out not to come. Returns true if a member may be down because of one.
 * Throws `Refused` if one does not come within the limit.
 */
export async function awaitRestarts(
  effects: readonly Restart[],
  cluster: ClusterHosts,
  safety: SafetyState,
): Promise<boolean> {
  let isUnderWay = false;
  const read = async (some: readonly Restart[]): Promise<readonly Pending[]> => {
    const stages = await Promise.all(some.map(effect => readStage(effect, cluster, safety)));
    isUnderWay ||= stages.some(stage => stage !== 'over');
    return stages.filter(stage => typeof stage === 'object');
  };
  let pending = await read(effects);
  if (pending.length === 0) return isUnderWay;
  // A site can say that its platform is slower than usual.
  const limitMs = Math.max(LIMITS.restart.ms, 2 * (await readReactionMs(safety)));
  const late = pending.filter(({ dueInMs = 0 }) => dueInMs > limitMs);
  refuseUnlessAllowed(late, `it is due only in ${formatDuration(late[0]?.dueInMs ?? 0)}`, safety);
  pending = pending.filter(one => !late.includes(one));
  if (pending.length === 0) return isUnderWay;

  safety.emit({ type: 'waiting', message: `the run waits for the restart of etcd on ${hostsOf(pending)}` });
  const { waitedMs } = await awaitCluster(cluster, safety, {
    limitMs: limitMs + Math.max(0, ...pending.map(({ dueInMs = 0 }) => dueInMs)),
    async read() {
      pending = await read(pending.map(({ effect }) => effect));
    },
    isSettled: () => pending.length === 0,
  });
  const areNeedless = await Promise.all(pending.map(({ effect }) => runsWithNewOptions(effect, safety)));
  const missing = pending.filter((_, at) => !areNeedless[at]);
  refuseUnlessAllowed(missing, `it has not come in ${formatDuration(waitedMs)}`, safety);
  return true;
}

async function readStage(effect: Restart, cluster: ClusterHosts, safety: SafetyState): Promise<Stage> {
  const stage = await orNothing(() =>
    effect.until === 'no-restart' ? askHost(effect, safety) : askProcess(effect, safety),
  );
  if (stage) return stage;
  // A host that shuts down closes its sshd before etcd has ended.
  await readAndRecordMembership(safety, cluster);
  const { host, cause } = effect;
  const serves = safety.history.at(cluster.access)?.members.some(row => row.host === host && row.serves);
  if (serves)
    return { effect, evidence: `${'asked' in effect ? effect.asked : host} does not say whether one is coming` };
  if (effect.reboots) safety.awaited.put({ until: 'other-boot', host, cause });
  return 'begun';
}

async function askHost(effect: Question, safety: SafetyState): Promise<Stage | undefined> {
  const probe = freshProbe(effect.asked, safety);
  const found = await readComingRestarts(probe, effect.isNamed);
  if (!found) return undefined;
  const own = madeDuring(found, { sinceMs: effect.first.sinceMs, endedMs: effect.cause.endedMs }, probe.clock.now());
  const restart = own.find(({ kind }) => effect.asked === effect.host || kind === 'timer' || kind === 'process');
  if (!restart) return 'over';
  effect.reboots ||= restart.reboots;
  const cancel = restart.cancel === undefined ? undefined : offer('To cancel it', onNode(probe, restart.cancel));
  return { effect, evidence: `${effect.asked} has ${restart.what}`, dueInMs: restart.dueInMs, cancel };
}

async function askProcess(effect: AwaitedEffect<'other-process'>, safety: SafetyState): Promise<Stage> {
  const { host, cause, newOptions, reboots } = effect;
  const probe = freshProbe(host, safety);
  const ageMs = await probe.platform.etcd.readAgeMs(probe);
  const nowMs = probe.clock.now();
  // Another process is no evidence of a reboot, because a later task may have restarted etcd.
  if (!reboots && ageMs <= nowMs - cause.sinceMs) return ageMs === 0 ? 'begun' : 'over';
  const isCertain = newOptions !== undefined && !cause.isDoubtful;
  const mayStillCome = isCertain || nowMs < (cause.endedMs ?? nowMs) + (await readReactionMs(safety));
  if (!mayStillCome) return 'over';
  return { effect, evidence: reboots ? 'its host has not gone down' : 'it still has its old process' };
}

const freshProbe = (host: string, safety: SafetyState): Probe => withoutReadCache(probeForRun(host, safety));

/** Without a provisioner, only a power controller defers a restart. */
async function readReactionMs(safety: SafetyState): Promise<number> {
  const source = safety.connections.platform.provisioner?.configuration;
  return (await orNothing(async () => await source?.readReactionMs(probeOfHead(safety)))) ?? LIMITS.effect.ms;
}

/** True if the platform has no reason to restart a member, because its new options have the values that it runs with. */
async function runsWithNewOptions(effect: Restart, safety: SafetyState): Promise<boolean> {
  const wanted = Object.entries((effect.until === 'other-process' && effect.newOptions) || {});
  if (wanted.length === 0) return false;
  const probe = freshProbe(effect.host, safety);
  const running = (await orNothing(() => probe.platform.readSettings(probe)))?.running;
  return running !== undefined && wanted.every(([name, value]) => (running.values.get(name)?.value ?? null) === value);
}

const formatDuration = (ms: number): string => prettyMilliseconds(ms, { secondsDecimalDigits: 0, unitCount: 2 });

const hostsOf = (pending: readonly Pending[]): string =>
  [...new Set(pending.map(({ effect }) => effect.host))].toSorted().join(', ');

function refuseUnlessAllowed(pending: readonly Pending[], problem: string, { consent, deps, emit }: SafetyState): void {
  if (!pending[0]) return;
  const { effect, evidence } = pending[0];
  const tasks = nameTasks([...new Set([('first' in effect ? effect.first : effect.cause).task, effect.cause.task])]);
  const message = `a restart of etcd on ${hostsOf(pending)} is pending after ${tasks}: ${evidence}, and ${problem}`;
  if (consent.allows(RESTART_PENDING)) {
    emit({ type: 'warning', message: `${message}. The run goes on because of --allow ${RESTART_PENDING}` });
    return;
  }
  const cancels = pending.flatMap(({ cancel }) => cancel ?? []);
  const onward = offerResume(deps, `When it has happened${cancels.length > 0 ? ' or is cancelled' : ''}`);
  const anyway = offerResume(deps, 'Only if it is sure not to come', `--allow ${RESTART_PENDING}`);
  throw new Refused(`${message} (${RESTART_PENDING})`, {
    note: 'let the task restart at once, for example with the module `reboot`',
    choices: [...cancels, ...onward, ...(cancels.length > 0 ? [] : anyway), ONLY_STATUS],
  });
}
