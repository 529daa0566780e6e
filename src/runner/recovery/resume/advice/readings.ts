// Finds the completed tasks on whose results a failed task rests, and which of them a resume can simply read again.

import type { Where } from '../../../../core/event.ts';
import { sourceText } from '../../../../core/source.ts';
import type { Template } from '../../../../core/template.ts';
import type { Pass } from '../../../interpreter/state/pass.ts';
import { isDerived, type ReachedTask } from '../../../interpreter/state/result-flow.ts';

export interface CompletedWork {
  readonly pass: Pass;
  /** The completed changes, in their order. */
  readonly changes: readonly Where[];
  /** The positions of the tasks that may have changed something, even if they have failed or reported no change. */
  readonly changing: ReadonlySet<string>;
}

interface Reads {
  readonly reads: readonly ReachedTask[];
  /** The positions that `--repeat` needs: the reads, the facts that follow from them, and the tasks that they have skipped. */
  readonly repeat: readonly string[];
}

interface Readings {
  /** All sources that only read. */
  readonly all: Reads;
  /** The same, without those that note how things were before the run changed them, as long as others remain. */
  readonly latest: Reads;
  /** The sources that have changed something, or whose results a completed change has written. They need `--from`. */
  readonly changing: readonly ReachedTask[];
}

export function readingsOf(failed: Where, work: CompletedWork): Readings {
  const { resultFlow } = work.pass;
  const reached = resultFlow.taskAt(failed.task);
  const sources = (reached ? resultFlow.sourcesOf(reached) : []).filter(source => !isMereFact(source));
  const written = writtenReadings(failed, work);
  const changing = sources.filter(source => work.changing.has(source.task.id) || written.has(source));
  const readOnly = sources.filter(source => !changing.includes(source));

  const earlier = resultFlow.before(failed.task);
  const lastChange = earlier.findLastIndex(({ task }) => work.changes.some(change => change.task === task.id));
  const deciding = sourcesOfChanges(failed, work, ({ conditions }) => conditions);
  const candidates = [
    readOnly.filter(source => earlier.indexOf(source) > lastChange),
    readOnly.filter(source => !deciding.has(source)),
  ];
  const withFollowers = (reads: readonly ReachedTask[]): Reads => {
    const follows = (one: ReachedTask): boolean =>
      (isDerived(one.task) || resultFlow.wasSkipped(one.task.id, failed.host)) &&
      resultFlow.sourcesOf(one).some(source => reads.includes(source));
    return { reads, repeat: earlier.filter(one => reads.includes(one) || follows(one)).map(({ task }) => task.id) };
  };
  const latest = candidates.find(reads => reads.length > 0) ?? readOnly;
  return { all: withFollowers(readOnly), latest: withFollowers(latest), changing };
}

/** Returns the tasks whose results a completed change has used in its parameters. Nearly every change uses some fact. */
export function writtenReadings(failed: Where, work: CompletedWork): ReadonlySet<ReachedTask> {
  const sources = sourcesOfChanges(failed, work, ({ task }) => [task.args]);
  return new Set(sources.values().filter(source => !isMereFact(source) && !source.task.module.setsFacts));
}

function sourcesOfChanges(
  failed: Where,
  { pass: { resultFlow }, changes }: CompletedWork,
  templatesOf: (change: ReachedTask) => readonly Template[],
): ReadonlySet<ReachedTask> {
  const changed = new Set(changes.map(({ task }) => task));
  const completed = resultFlow.before(failed.task).filter(({ task }) => changed.has(task.id));
  return new Set(completed.flatMap(one => resultFlow.sourcesOfTemplates(templatesOf(one), one.names, one.task.id)));
}

/** True for a `set_fact` that only computes. One with a lookup reads something itself. */
function isMereFact({ task, names }: ReachedTask): boolean {
  if (!isDerived(task)) return false;
  const texts = [...names.dependenciesOf([task.args]).definitions].map(({ span }) => sourceText(span));
  return !texts.some(text => /\b(?:lookup|query|q|now)\(/.test(text));
}
