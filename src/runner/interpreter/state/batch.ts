import { Failure } from '../../../core/failure.ts';
import type { BatchSize, Play } from '../../../core/plan.ts';
import { type TaskFault, worstOf } from '../fault.ts';

/**
 * Divides the hosts into the batches of `serial`; the last size is repeated. Without `serial`, all hosts form one
 * batch.
 */
export function batchesOf({ serial, hosts: total }: Play, hosts: readonly string[]): readonly (readonly string[])[] {
  if (!serial) return [hosts];
  const batches: (readonly string[])[] = [];
  for (let from = 0; from < hosts.length;) {
    const size = sizeIn(serial[Math.min(batches.length, serial.length - 1)], total.length);
    batches.push(hosts.slice(from, from + size));
    from += size;
  }
  return batches;
}

function sizeIn(size: BatchSize | undefined, total: number): number {
  if (!size) return total;
  return 'hosts' in size ? size.hosts : Math.max(1, Math.floor((total * size.percent) / 100));
}

/** Counts the failed and unreachable hosts of a batch. */
export class Batch {
  readonly hosts: readonly string[];
  readonly #play: Play;
  readonly #isLast: boolean;
  readonly #faults = new Map<string, TaskFault>();
  readonly #endedHosts = new Set<string>();
  readonly #forgiven = new Set<string>();
  #endsPlay = false;
  #isFatal = false;

  constructor(play: Play, hosts: readonly string[], isLast: boolean) {
    this.#play = play;
    this.hosts = hosts;
    this.#isLast = isLast;
  }

  /** Ends the play for these hosts. */
  endHosts(hosts: Iterable<string>): void {
    for (const host of hosts) this.#endedHosts.add(host);
  }

  /** Ends the whole play: later batches do not start. */
  endPlay(): void {
    this.endHosts(this.hosts);
    this.#endsPlay = true;
  }

  endBatch(): void {
    this.endHosts(this.hosts);
  }

  get isPlayOver(): boolean {
    return this.#endsPlay;
  }

  /** True for a host that has failed, or for which the play has ended. */
  hasLeft(host: string): boolean {
    return this.#endedHosts.has(host) || (this.#faults.has(host) && !this.#forgiven.has(host));
  }

  isOver(host: string): boolean {
    return this.#endedHosts.has(host);
  }

  /**
   * Records a failed host. `fatal`: the task or the play sets `any_errors_fatal`. Only the first fault of a host
   * counts: it comes from the innermost step, whose task may override the play.
   */
  recordFault(host: string, fault: TaskFault, fatal: boolean): void {
    if (fatal && !this.#faults.has(host)) this.#isFatal = true;
    this.#faults.set(host, fault);
  }

  /** Lets the hosts that have failed so far take part in later plays. */
  forgiveFailures(): void {
    for (const host of this.#faults.keys()) this.#forgiven.add(host);
  }

  isForgiven(host: string): boolean {
    return this.#forgiven.has(host);
  }

  /** Returns the fault that halts the whole run if too many hosts have failed, and otherwise undefined. */
  get excessFailures(): TaskFault | undefined {
    const { maxFailPercentage: maxPercent, serial } = this.#play;
    const failed = this.#faults.size;
    const total = this.hosts.length;
    if (this.#isFatal) return this.#fault('no host may fail');
    if (maxPercent !== undefined && (100 * failed) / total > maxPercent)
      return this.#fault(maxPercent === 0 ? 'no host may fail' : `at most ${maxPercent} % may`);
    if (serial && failed === total && !this.#isLast)
      return this.#fault('no host of the batch is left, so the next batch does not start');
    return undefined;
  }

  #fault(why: string): TaskFault {
    const faults = [...this.#faults.values()];
    const { kind, failure } = worstOf(faults) ?? { kind: 'failed' as const, failure: undefined };
    const hosts = [...this.#faults.keys()].join(', ');
    const message = `${hosts}: ${this.#faults.size} of ${this.hosts.length} hosts failed, and ${why}: ${failure?.message ?? ''}`;
    return { kind, failure: new Failure('too-many-failed', message, failure?.advice) };
  }
}
