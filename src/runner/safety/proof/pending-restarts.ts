// A restart can happen long after its task has ended: a reboot may be scheduled, and BCM acts some time after a commit.
// Until then the old process passes every check, so a restart is pending until the member has another one.

import { type Choice, ONLY_STATUS } from '../../../core/commands/choice.ts';
import { executionKey, isShippedStep, type RunEvent, type Where } from '../../../core/event.ts';
import { Refused } from '../../../core/failure.ts';
import type { Risk, ServiceRisk } from '../../../core/guard.ts';
import type { Probe } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import { isShuttingDown } from '../../../host/boot.ts';
import { withoutReadCache } from '../../../host/read-cache.ts';
import { awaitCluster, readWhile } from '../await-cluster.ts';
import type { ClusterContext } from '../cluster-context.ts';
import { isOutOfService } from '../life-cycle/member.ts';
import { clusterToProve, probeForRun, probeOfHead, readAndRecordMembership } from '../membership.ts';

/** The `--allow` name for going on although a restart has not happened. */
const RESTART_PENDING = 'restart-pending';

interface Restart {
  readonly host: string;
  readonly risk: ServiceRisk;
  readonly task: string;
  /** A process that has started after this time is another one. */
  readonly sinceMs: number;
  /** False if the task may not have asked for it after all. It is then required only if the host is about to shut down. */
  isCertain: boolean;
}

/** `down` is a member without a process, which is starting or whose host is booting. */
type Stage = 'pending' | 'down' | 'done';

/** Follows a run's events, so that a resume knows of the restarts of earlier processes. */
export class PendingRestarts {
  readonly #safety: ClusterContext;
  /** By host. */
  readonly #restarts = new Map<string, Restart>();
  /** By execution: the risks that a guard has judged, and the restarts that follow from them once it has begun. */
  readonly #judged = new Map<string, readonly Risk[]>();
  readonly #underWay = new Map<string, readonly Restart[]>();

  constructor(safety: ClusterContext) {
    this.#safety = safety;
  }

  add(event: RunEvent, atMs: number): void {
    if (event.type === 'configured') this.#note(event.effects, event.tasks.at(-1) ?? '', event.sinceMs);
    if (event.type === 'resumed')
      for (const where of [...event.underWay, ...event.failed]) this.#end(executionKey(where), false);
    if ('where' in event && !isShippedStep(event.where)) this.#followTask(event, event.where, atMs);
  }

  /**
   * Waits until the restarts have happened, except on `nextHosts`, whose own next task may be what waits for them. Returns
   * false if there was nothing to wait for. Throws `Refused` if one has not happened within the limit.
   */
  async wait(nextHosts: readonly string[] = []): Promise<boolean> {
    const safety = this.#safety;
    const awaited = [...this.#restarts.values()].filter(({ host }) => !nextHosts.includes(host));
    if (awaited.length === 0) return false;
    const stages = await Promise.all(awaited.map(restart => this.#readStage(restart)));
    const open = awaited.filter((_, at) => stages[at] !== 'done');
    const [first] = open;
    if (first) await this.#waitFor(open, first);
    if (!safety.halted(false)) for (const { host } of awaited) this.#restarts.delete(host);
    return first !== undefined;
  }

  async #waitFor(restarts: readonly Restart[], { risk, task }: Restart): Promise<void> {
    const safety = this.#safety;
    const cluster = clusterToProve(risk.access, safety);
    const hostsOf = (some: readonly Restart[]): string =>
      some
        .map(({ host }) => host)
        .toSorted()
        .join(', ');
    safety.emit({ type: 'waiting', message: `the run waits until etcd on ${hostsOf(restarts)} has restarted` });
    const limitMs = await this.#readLimitMs();
    let pending = restarts;
    await awaitCluster(cluster, safety, {
      limitMs,
      read: async () => {
        const stages = await Promise.all(pending.map(restart => this.#readStage(restart)));
        pending = pending.filter((_, at) => stages[at] === 'pending');
      },
      isSettled: () => pending.length === 0,
    });
    const areNeedless = await Promise.all(
      pending.map(restart => isNeedless(restart, withoutReadCache(probeForRun(restart.host, safety)))),
    );
    const missing = pending.filter((_, at) => !areNeedless[at]);
    if (missing.length > 0) this.#refuseUnlessAllowed(hostsOf(missing), task, limitMs);
    const isAwaited = (host: string): boolean => restarts.some(restart => restart.host === host);
    await readWhile(
      ({ members }) => members.some(row => isAwaited(row.host) && row.mustServe && !row.serves),
      cluster,
      safety,
    );
  }

  /** A site can say that its platform is slower than usual. */
  async #readLimitMs(): Promise<number> {
    const source = this.#safety.connections.platform.provisioner?.configuration;
    const reactionMs = await orNothing(async () => await source?.readReactionMs(probeOfHead(this.#safety)));
    return Math.max(LIMITS.restart.ms, 2 * (reactionMs ?? 0));
  }

  #refuseUnlessAllowed(hosts: string, task: string, limitMs: number): void {
    const { consent, deps, emit } = this.#safety;
    const seconds = Math.round(limitMs / 1000);
    const message = `“${task}” restarts etcd on ${hosts}, but after ${seconds} s it still has its old process`;
    if (consent.allows(RESTART_PENDING)) {
      emit({ type: 'warning', message: `${message}. The run goes on because of --allow ${RESTART_PENDING}` });
      return;
    }
    const onward = (purpose: string, options = ''): Choice[] =>
      deps.resume ? [{ purpose, command: deps.resume + options, continuesRun: true, replacesRun: true }] : [];
    throw new Refused(`${message} (${RESTART_PENDING})`, {
      note: 'the restart may still come. Let the task restart at once, for example with the module `reboot`',
      choices: [
        ...onward('When the restart has happened'),
        ...onward('Only if it is sure not to come', ` --allow ${RESTART_PENDING}`),
        ONLY_STATUS,
      ],
    });
  }

  async #readStage(restart: Restart): Promise<Stage> {
    const safety = this.#safety;
    const { host, risk, sinceMs } = restart;
    const cluster = clusterToProve(risk.access, safety);
    const isServing = (): boolean =>
      safety.history
        .at(cluster.access)
        ?.members.some(row => row.host === host && row.serves && !isOutOfService(row)) === true;
    // The other waits of the run know of a member that was seen down.
    if (!isServing() || !safety.inventory.hosts.has(host)) return 'done';
    const probe = withoutReadCache(probeForRun(host, safety));
    const ageMs = await orNothing(() => probe.platform.etcd.readAgeMs(probe));
    if (ageMs === undefined) {
      // A host that shuts down closes its sshd before etcd has ended.
      await readAndRecordMembership(safety, cluster);
      return isServing() ? 'pending' : 'down';
    }
    if (ageMs === 0) return 'down';
    if (ageMs <= safety.deps.clock.now() - sinceMs) return 'done';
    return risk.mayComeLater || (await isExpected(restart, probe)) ? 'pending' : 'done';
  }

  #followTask(event: RunEvent, where: Where, atMs: number): void {
    const key = executionKey(where);
    if (event.type === 'judged') this.#judged.set(key, [...(this.#judged.get(key) ?? []), event.verdict.risk]);
    if (event.type === 'ended') this.#end(key, event.status === 'ok' || event.status === 'changed');
    const risks = event.type === 'changing' ? this.#judged.get(key) : undefined;
    if (risks) this.#underWay.set(key, this.#note(risks, where.name, atMs));
  }

  /** A task that has failed or was interrupted may not have got as far as the restart. */
  #end(key: string, hasSucceeded: boolean): void {
    for (const restart of this.#underWay.get(key) ?? []) restart.isCertain &&= hasSucceeded;
    this.#underWay.delete(key);
    this.#judged.delete(key);
  }

  #note(risks: readonly Risk[], task: string, sinceMs: number): readonly Restart[] {
    const restarts = risks.flatMap(risk => (risk.kind === 'service' ? restartsIn(risk, task, sinceMs) : []));
    for (const restart of restarts) this.#restarts.set(restart.host, restart);
    return restarts;
  }
}

function restartsIn(risk: ServiceRisk, task: string, sinceMs: number): readonly Restart[] {
  if (risk.effect !== 'restart' || risk.anyHost) return [];
  return risk.hosts.flatMap(host => {
    const isCertain = risk.replacesProcess === true || risk.changedOptions?.[host] !== undefined;
    const mayBePending = isCertain || risk.mayComeLater || risk.reboots || risk.disconnects;
    return mayBePending ? [{ host, risk, task, sinceMs, isCertain }] : [];
  });
}

async function isExpected({ isCertain }: Restart, probe: Probe): Promise<boolean> {
  return isCertain || (await orNothing(() => isShuttingDown(probe))) !== false;
}

/**
 * True if a restart that has not come in time is not going to: a script has left it out, or the new options have the
 * values that the member runs with anyway.
 */
async function isNeedless(restart: Restart, probe: Probe): Promise<boolean> {
  const { host, risk } = restart;
  if (risk.mayComeLater) return !(await isExpected(restart, probe));
  const wanted = Object.entries(risk.changedOptions?.[host] ?? {});
  if (wanted.length === 0) return false;
  const running = (await orNothing(() => probe.platform.readSettings(probe)))?.running;
  return running !== undefined && wanted.every(([name, value]) => (running.values.get(name)?.value ?? null) === value);
}
