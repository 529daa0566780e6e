import { isDeepStrictEqual } from 'node:util';
import { executionKey, type RunEvent, type Where } from '../../../core/event.ts';
import type { SnapshotEvidence } from '../../../core/guard.ts';
import type { RecordedResult } from '../../../core/recorded-run.ts';
import type { Value } from '../../../core/value.ts';
import type { DryRunRecorder } from '../../dry-run/dry-run-recorder.ts';
import type { EndedTask, SkippedChange, TaskRecorder } from '../../interpreter/parts.ts';
import { jsonOf } from '../../interpreter/variables/values.ts';
import { maskWhere } from '../../journal/masking/mask-event.ts';
import type { RunDeps } from '../../run-deps.ts';

/** A log entry for one event of a pass. The kind `line` stands for a journal line that does not affect a resume. */
export type Entry =
  | { readonly kind: 'line'; readonly atMs: number }
  | { readonly kind: 'started' }
  | { readonly kind: 'change-skipped'; readonly change: SkippedChange; readonly atMs: number }
  | {
      readonly kind: 'ended';
      readonly record: RecordedResult;
      readonly open: boolean;
      readonly text?: string | undefined;
    }
  | { readonly kind: 'recalled'; readonly record: RecordedResult; readonly again: boolean; readonly atMs: number };

/** Records a check mode pass as the journal of a real run would, but keeps unknown values. */
export class PassLog implements DryRunRecorder, TaskRecorder {
  readonly entries: Entry[] = [];
  readonly #deps: Pick<RunDeps, 'clock' | 'mask'>;
  readonly #proved = new Map<string, SnapshotEvidence[]>();
  readonly #facts = new Map<string, Record<string, Value>>();

  constructor(deps: Pick<RunDeps, 'clock' | 'mask'>) {
    this.#deps = deps;
  }

  readonly emit = ({ type }: RunEvent): void => {
    if (type !== 'progress' && type !== 'dry-run') this.entries.push({ kind: 'line', atMs: this.#deps.clock.now() });
  };

  changeSkipped(change: SkippedChange): void {
    const { clock, mask } = this.#deps;
    this.entries.push({
      kind: 'change-skipped',
      change: { ...change, where: maskWhere(change.where, mask) },
      atMs: clock.now(),
    });
  }

  membersStarted(): void {
    this.entries.push({ kind: 'started' });
  }

  evidenceAssumed(where: Where, evidence: SnapshotEvidence): void {
    const key = executionKey(where);
    this.#proved.set(key, [...(this.#proved.get(key) ?? []), evidence]);
  }

  factSet(where: Where, name: string, value: Value): void {
    const key = executionKey(where);
    this.#facts.set(key, { ...this.#facts.get(key), [name]: value });
  }

  /** A task with an unknown result counts as completed. */
  taskEnded(ended: EndedTask, register: Value, hidden: boolean): void {
    const { where, status, changes = [], facts, error, text, notMade } = ended;
    const { clock, mask } = this.#deps;
    const key = executionKey(where);
    const proved = this.#proved.get(key);
    const json = jsonOf(register);
    const assumedStatus = changes.length > 0 ? 'changed' : 'ok';
    const record: RecordedResult = {
      where: maskWhere(where, mask),
      status: status !== 'unknown' ? status : assumedStatus,
      changes,
      result: register,
      facts: { ...this.#facts.get(key), ...facts },
      withheld: hidden || !isDeepStrictEqual(json, mask(json)),
      endedAtMs: clock.now(),
      error,
      proved,
      ...(status === 'skipped' && notMade && { notMade }),
    };
    const open = status === 'unknown' && changes.length === 0;
    this.entries.push({ kind: 'ended', record, open, text });
  }

  taskRecalled(record: RecordedResult, again: boolean): void {
    this.entries.push({ kind: 'recalled', record, again, atMs: this.#deps.clock.now() });
  }
}
