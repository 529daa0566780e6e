// The outputs that the lookups of completed tasks have had, as digests.

import { executionKey, type Where } from '../../../core/event.ts';
import { isFinal, type RecordedResult } from '../../../core/recorded-run.ts';
import { maskWhere } from '../../journal/masking/mask-event.ts';
import type { RunDeps } from '../../run-deps.ts';

export class RecordedLookups {
  readonly #deps: RunDeps;
  /** For each request, the results of the tasks that have made it, in the order of their times. */
  readonly #uses = new Map<string, RecordedResult[]>();

  /** `repetitions` has the keys of the executions that run again. */
  constructor(deps: RunDeps, repetitions: ReadonlyMap<string, Where>) {
    this.#deps = deps;
    const { ended = [], undoes } = deps.recordedRun ?? {};
    if (undoes || acceptsOtherOutput(deps)) return;
    const standing = ended.filter(
      ({ lookupDigests, status, mustRunAgain, where }) =>
        lookupDigests && isFinal(status) && !mustRunAgain && !repetitions.has(executionKey(where)),
    );
    for (const record of standing.toSorted((a, b) => a.endedAtMs - b.endedAtMs))
      for (const request of Object.keys(record.lookupDigests ?? {})) this.#uses.getOrInsert(request, []).push(record);
  }

  get isEmpty(): boolean {
    return this.#uses.size === 0;
  }

  has(request: string): boolean {
    return this.#uses.has(request);
  }

  tasksWithOtherOutput(request: string, output: string, where: Where): readonly Where[] {
    const own = executionKey(maskWhere(where, this.#deps.mask));
    const uses = this.#uses.get(request)?.filter(record => executionKey(record.where) !== own) ?? [];
    const differing = uses.filter(({ lookupDigests }) => lookupDigests?.[request] !== output);
    // If the latest task already had this output, the difference is not new, and the user may have accepted it.
    return differing.at(-1) === uses.at(-1) ? differing.map(record => record.where) : [];
  }
}

/** If `--accept-changes` also answers for an edit, the user may not know of the lookup yet. */
function acceptsOtherOutput({ options, acceptedEdits, recordedRun }: RunDeps): boolean {
  const lastEnd = recordedRun?.history?.findLast(event => event.type === 'run-ended');
  return options.acceptChanges === true && (!acceptedEdits || lastEnd?.hasChangedLookup === true);
}
