import { executionKey, isPartOf, type Where } from '../../../core/event.ts';
import {
  gathersFacts,
  type InterruptedChange,
  isFinal,
  type RecordedResult,
  type RecordedRun,
} from '../../../core/recorded-run.ts';

/**
 * The recorded results that a pass has not used yet. On each host, results of earlier processes are restored in order,
 * up to the first execution without one. From there on everything runs live on this host, because it may depend on
 * something new. Items of one loop are independent of each other, so each is looked up on its own.
 */
export class ResumeState {
  readonly #ended: Map<string, RecordedResult[]>;
  readonly #underWay: Map<string, InterruptedChange>;
  readonly #last = new Map<string, RecordedResult>();
  readonly #live = new Set<string>();
  readonly #maskSecrets: (where: Where) => Where;
  readonly #empty: boolean;

  /** `maskSecrets` masks the secrets in a `Where`, as in the journal. */
  constructor(recordedRun: RecordedRun | undefined, maskSecrets: (where: Where) => Where) {
    this.#maskSecrets = maskSecrets;
    this.#empty = recordedRun === undefined;
    this.#ended = Map.groupBy(recordedRun?.ended ?? [], ({ where }) => executionKey(where));
    const interrupted = recordedRun?.interrupted.filter(({ runsAgain }) => !runsAgain);
    this.#underWay = new Map(interrupted?.map(record => [executionKey(record.where), record]));
    for (const record of recordedRun?.ended ?? []) this.#last.set(record.where.module, record);
  }

  /** True if the host has passed its recorded results and now runs tasks for real. */
  isLive(host: string): boolean {
    return this.#empty || this.#live.has(host);
  }

  /**
   * Consumes the recorded result of this execution. If there is none, the host runs all further tasks for real
   * ("live"). For each item, a loop passes the value that `live` had when the loop began.
   */
  protected takeResult(where: Where, live = this.isLive(where.host)): RecordedResult | undefined {
    if (this.#empty) return undefined;
    const next = live ? undefined : this.#ended.get(this.#keyOf(where))?.shift();
    if (next && isFinal(next.status)) return next;
    if (next || !gathersFacts(where)) this.#live.add(where.host);
    return undefined;
  }

  recallJob(where: Where): RecordedResult | undefined {
    const record = this.#ended.get(this.#keyOf(where))?.shift();
    return record && isFinal(record.status) ? record : undefined;
  }

  /** The host on which an earlier process completed or started this task, or a task of this include. */
  hostOf(step: string, within: readonly string[]): string | undefined {
    const records = [...[...this.#ended.values()].flat(), ...this.#underWay.values()];
    const isSameTask = ({ where }: { readonly where: Where }) =>
      isPartOf(where.task, step) && within.every((item, depth) => where.within[depth] === item);
    const counts = (record: RecordedResult | InterruptedChange): boolean =>
      !('status' in record) || (isFinal(record.status) && record.status !== 'skipped');
    return records.find(record => isSameTask(record) && counts(record))?.where.host;
  }

  /** True for the last recorded result of its module. */
  protected isLatest(record: RecordedResult): boolean {
    return this.#last.get(record.where.module) === record;
  }

  /** The change that was interrupted in this execution. */
  interruptedChange(where: Where): InterruptedChange | undefined {
    return this.#underWay.get(this.#keyOf(where));
  }

  /** The hosts whose job records may still reveal the outcome of an interrupted command. */
  get unsettledHosts(): ReadonlySet<string> {
    return new Set(this.#underWay.values().flatMap(({ where, job }) => (job ? [where.on] : [])));
  }

  /** Marks an interrupted change as resolved, because its outcome is now known. */
  settled(where: Where): void {
    this.#underWay.delete(this.#keyOf(where));
  }

  #keyOf(where: Where): string {
    return executionKey(this.#maskSecrets(where));
  }
}
