// A stop, a start or a restart can come long after its task, and until then the old process passes every check. This is the
// one list of the effects that a run still awaits. `settle.ts` waits for them.

import { clusterKey } from '../../../core/cluster.ts';
import { executionKey, isShippedStep, type RunEvent } from '../../../core/event.ts';
import type { Risk, ServiceRisk } from '../../../core/guard.ts';
import { storeIn } from '../../../core/survey/cluster-cache.ts';
import { possibleRestarts, requestedStarts } from '../../../core/survey/possible-restart.ts';
import type { ChangingEvent } from '../../interpreter/parts.ts';
import type { ClusterContext } from '../cluster-context.ts';
import { areQuorum } from '../life-cycle/cluster-record.ts';
import { isOutOfService, type MemberRow } from '../life-cycle/member.ts';

/** The task that has caused an effect. It is updated when the task ends. */
interface Cause {
  readonly task: string;
  readonly sinceMs: number;
  endedMs?: number;
  /** True if the task has failed or was interrupted, so that it may not have got as far as its restart. */
  isDoubtful?: boolean;
}

/** For each kind of evidence that ends an effect, what the wait for it has to know. */
interface Details {
  /** The member has another process, or the platform has had its time. With `newOptions`, the restart has to come. */
  'other-process': {
    readonly newOptions: Readonly<Record<string, string | null>> | undefined;
    readonly reboots: boolean;
  };
  /** The host `asked` has no restart coming from the tasks since the `first`. `isNamed` is true if their words name one. */
  'no-restart': { readonly asked: string; readonly isNamed: boolean; readonly first: Cause; reboots: boolean };
  /** The host answers again after its reboot. */
  'other-boot': unknown;
  /** The member no longer serves. */
  stop: unknown;
  /** The member serves again, if anything is going to start it. */
  return: { readonly isRestart: boolean };
  /** The platform can no longer restart the member. This holds back only the end of the run. */
  deadline: { readonly by: string; readonly dueByMs: number };
}

export type EffectEnd = keyof Details;

export type AwaitedEffect<Until extends EffectEnd = EffectEnd> = {
  [One in Until]: { readonly until: One; readonly host: string; readonly cause: Cause } & Details[One];
}[Until];

export type Question = AwaitedEffect<'no-restart'>;

/** Follows a run's events, so that a resume awaits the effects of earlier processes too. */
export class AwaitedEffects {
  readonly #safety: ClusterContext;
  readonly #effects = new Map<string, AwaitedEffect>();
  /** By execution: the risks that a guard has judged, and the cause of its effects once it has begun. */
  readonly #judged = new Map<string, Risk[]>();
  readonly #underWay = new Map<string, Cause>();

  constructor(safety: ClusterContext) {
    this.#safety = safety;
  }

  until<Until extends EffectEnd>(evidence: Until): readonly AwaitedEffect<Until>[] {
    return [...this.#effects.values()].filter(
      (effect): effect is AwaitedEffect<Until> & AwaitedEffect => effect.until === evidence,
    );
  }

  /** An effect replaces an earlier one of its kind on that host. */
  put(effect: AwaitedEffect): void {
    this.#effects.set(keyOf(effect), effect);
  }

  drop(effects: readonly AwaitedEffect[]): void {
    for (const effect of effects) if (this.#effects.get(keyOf(effect)) === effect) this.#effects.delete(keyOf(effect));
  }

  follow(event: RunEvent, atMs: number): void {
    if (event.type === 'configured') {
      const cause = { task: event.tasks.at(-1) ?? '', sinceMs: event.sinceMs, endedMs: atMs };
      for (const risk of event.effects) if (risk.kind === 'service') this.#expect(risk, cause, true);
    }
    if (event.type === 'resumed')
      for (const where of [...event.underWay, ...event.failed]) this.#end(executionKey(where), false, atMs);
    if (!('where' in event)) return;
    const key = executionKey(event.where);
    if (event.type === 'judged') this.#judged.getOrInsert(key, []).push(event.verdict.risk);
    if (event.type === 'changing') this.#begin(event, key, atMs);
    // The commit lies between `changing` and `settling`. A process that is killed there records only the first.
    if (event.type === 'settling')
      for (const risk of this.#outagesOf(key)) this.#expectPossible(risk, { task: event.where.name, sinceMs: atMs });
    if (event.type === 'ended') this.#end(key, event.status === 'ok' || event.status === 'changed', atMs);
  }

  #outagesOf(key: string): readonly ServiceRisk[] {
    return this.#judged.get(key)?.filter(risk => risk.kind === 'service') ?? [];
  }

  #begin({ where, starts = [], endangers = [] }: ChangingEvent, key: string, atMs: number): void {
    const { platform, clusterCache } = this.#safety.connections;
    if (platform.provisioner?.serviceLog?.modules.includes(where.module))
      for (const host of starts) storeIn(clusterCache, requestedStarts).set(host, atMs);
    const cause = this.#underWay.getOrInsert(key, { task: where.name, sinceMs: atMs });
    for (const host of endangers) this.#ask({ host, asked: host, isNamed: false, reboots: false, cause });
    for (const risk of this.#outagesOf(key)) {
      // Shipped steps wait for their restarts by themselves.
      const isOfUser = !isShippedStep(where);
      this.#expect(risk, cause, isOfUser);
      if (!isOfUser || risk.effect !== 'restart' || risk.keepsProcess || risk.anyHost) continue;
      // A line can leave its restart to a timer or a process on the host that runs it.
      for (const host of risk.hosts)
        for (const asked of new Set([host, where.on]))
          this.#ask({ host, asked, isNamed: true, reboots: risk.reboots === true, cause });
    }
  }

  #expect(risk: ServiceRisk, cause: Cause, awaitsProcess: boolean): void {
    const { effect, hosts, keepsProcess, changedOptions, changesSettings, reboots = false } = risk;
    for (const host of hosts) {
      const isRestart = effect === 'restart' && hosts.length === 1 && !keepsProcess;
      this.put({ until: 'return', host, cause, isRestart });
      if (effect !== 'restart') this.put({ until: 'stop', host, cause });
      const newOptions = changedOptions?.[host] ?? (changesSettings && risk.isDeferred ? {} : undefined);
      const isDeferred = effect === 'restart' && !risk.anyHost && (risk.isDeferred || newOptions);
      if (awaitsProcess && isDeferred) this.put({ until: 'other-process', host, cause, newOptions, reboots });
    }
    this.#expectPossible(risk, cause);
  }

  #expectPossible({ mayRestart, access }: ServiceRisk, cause: Cause): void {
    if (!mayRestart) return;
    const { by, hosts, withinMs } = mayRestart;
    const dueByMs = (cause.endedMs ?? cause.sinceMs) + withinMs;
    for (const host of hosts) this.put({ until: 'deadline', host, cause, by, dueByMs });
    const voters = () => votersAmong(hosts, this.#safety);
    storeIn(this.#safety.connections.clusterCache, possibleRestarts).set(clusterKey(access), { by, dueByMs, voters });
  }

  /** One question covers all tasks that change a member before the next one is touched. */
  #ask(question: Omit<Question, 'until' | 'first'>): void {
    const effect = { ...question, until: 'no-restart', first: question.cause } as const;
    const earlier = this.#effects.get(keyOf(effect));
    if (earlier?.until !== 'no-restart') this.put(effect);
    else this.put({ ...effect, first: earlier.first, reboots: earlier.reboots || effect.reboots });
  }

  #end(key: string, hasSucceeded: boolean, atMs: number): void {
    const cause = this.#underWay.get(key);
    if (cause) Object.assign(cause, { endedMs: atMs, isDoubtful: !hasSucceeded });
    this.#underWay.delete(key);
    this.#judged.delete(key);
  }
}

const keyOf = (effect: AwaitedEffect): string =>
  [effect.until, effect.host, ...(effect.until === 'no-restart' ? [effect.asked, effect.isNamed] : [])].join(' ');

/** Returns the voters on these hosts that should serve after a restart, or none if their cluster would lack its quorum. */
export function votersAmong(hosts: readonly string[], { history }: ClusterContext): readonly MemberRow[] {
  return history.clusters.flatMap(cluster => {
    const voters = cluster.members.filter(row => row.mustServe && !isOutOfService(row));
    return areQuorum(voters, cluster) ? voters.filter(({ host }) => hosts.includes(host)) : [];
  });
}
