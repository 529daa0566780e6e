import { type ClusterHosts, clusterKey } from '../../../core/cluster.ts';
import type { ClusterAccess } from '../../../core/guard.ts';
import type { Plan, Task } from '../../../core/plan.ts';
import { checkKey, type Measurement } from '../../../core/survey/checks.ts';
import { lastChangingTask } from '../../dry-run/guarded-tasks.ts';
import type { Attempt } from '../../interpreter/parts.ts';
import { hasQuorum, passedChecks } from '../life-cycle/cluster-record.ts';
import { probeForRun } from '../membership.ts';
import { type ExaminationContext, examineBeforeChange, examineUntouched, recordExamination } from './examinations.ts';

/**
 * Measures what a user's tasks do to the files of members, whatever risks their modules declare. Settings may be
 * incomplete between two tasks, so they are judged only when no task is left that could complete them.
 */
export class WriteWatch {
  readonly #safety: ExaminationContext;
  /** The measurements before the first write, by the cluster and its serving members. */
  readonly #baselines = new Map<string, Promise<void>>();
  /** The hosts on which the plan's last changing task has begun. */
  readonly #finishedHosts = new Set<string>();
  #lastTask: Task | undefined;

  constructor(safety: ExaminationContext) {
    this.#safety = safety;
  }

  get hasSeenWrites(): boolean {
    return this.#baselines.size > 0;
  }

  isFinished(host: string): boolean {
    return this.#finishedHosts.has(host);
  }

  follow(plan: Plan): void {
    this.#lastTask = lastChangingTask(plan);
  }

  async beforeWrite(host: string, cluster: ClusterHosts, { task, where }: Attempt): Promise<void> {
    if (task === this.#lastTask && !task.loop && !task.delegateTo && where.within.length === 0)
      this.#finishedHosts.add(host);
    await examineBeforeChange(cluster, this.#safety, true);
    const hosts = this.#servingHosts(cluster.access);
    const key = [clusterKey(cluster.access), ...hosts].join();
    await this.#baselines.getOrInsertComputed(key, () => this.#measureBaseline(cluster.access, hosts));
  }

  /** Repeats the measurements that count in a proof of these members. */
  async measureForProof(access: ClusterAccess, hosts: readonly string[]): Promise<readonly Measurement[]> {
    const checks = await this.#measure(this.#measuredHosts(access).filter(host => hosts.includes(host)));
    return checks.filter(({ kind, subjects }) => kind === 'data' || subjects.some(host => this.isFinished(host)));
  }

  /** Repeats all measurements, and warns of those that can no longer be made. */
  async measureAtEnd(access: ClusterAccess): Promise<readonly Measurement[]> {
    const checks = await this.#measure(this.#measuredHosts(access));
    for (const { result, why } of checks)
      if (result === 'untested') this.#safety.emit({ type: 'warning', message: why });
    return checks;
  }

  async #measureBaseline(access: ClusterAccess, hosts: readonly string[]): Promise<void> {
    await examineUntouched(access, hosts, this.#safety);
    const measured = this.#measuredHosts(access);
    const checks = await this.#measure(hosts.filter(host => !measured.includes(host)));
    recordExamination(access, { checks }, this.#safety);
  }

  async #measure(hosts: readonly string[]): Promise<readonly Measurement[]> {
    const { guard } = this.#safety.deps;
    return (await Promise.all(hosts.map(host => guard.examineStart?.(probeForRun(host, this.#safety)) ?? []))).flat();
  }

  #servingHosts(access: ClusterAccess): readonly string[] {
    const { history, inventory } = this.#safety;
    const { latest, members = [] } = history.at(access) ?? {};
    const serving = members.filter(({ host, serves }) => serves && inventory.hosts.has(host));
    return hasQuorum(latest) ? serving.map(({ host }) => host) : [];
  }

  #measuredHosts(access: ClusterAccess): readonly string[] {
    const passed = passedChecks(this.#safety.history.at(access));
    return this.#servingHosts(access).filter(host => passed.has(checkKey({ kind: 'data', subjects: [host] })));
  }
}
