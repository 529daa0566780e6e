// Decides which recorded result stands for an execution, and what a task that runs again takes over from its record.

import { isNamedIn } from '../../../../core/event.ts';
import type { FormerResult, RecordedResult } from '../../../../core/recorded-run.ts';
import { isMap } from '../../../../core/value.ts';
import { withoutUndefined } from '../../../../core/without-undefined.ts';
import type { RecalledResult } from '../../parts.ts';
import type { ExecutionResult } from '../../result.ts';
import type { Execution } from '../execution.ts';
import { hasNewNotifier } from '../once.ts';
import { presentDigest, revisit } from './edited-task.ts';

/** Consumes the recorded result of an execution. See `Resume.recall` for `live`. */
export function recall(execution: Execution, live: boolean): RecalledResult | undefined {
  const { task, where, pass } = execution;
  const recalled = pass.resume.recall(where, task, live);
  if (pass.kind.name === 'edits') pass.kind.revisited.push(revisit(execution, recalled?.record, pass.kind.edits));
  if (recalled) return { ...recalled, runsAgain: recalled.runsAgain || hasNewNotifier(recalled.record, execution) };
  if (pass.former.isEmpty) return undefined;

  const named = pass.former.takeKept(where, () => presentDigest(execution));
  // A reading is kept only for its result, so an edit of it counts.
  const isDemanded = named?.madeChange || named?.isKept === 'anywhere';
  const kept = isDemanded ? named : unlessEdited(named, execution);
  if (!kept) return undefined;
  const former = { task: kept.where.task, madeChange: kept.madeChange, notified: kept.notified ?? [] };
  return { record: { ...kept, where: { ...where, on: kept.where.on } }, runsAgain: false, former };
}

function unlessEdited(record: FormerResult | undefined, execution: Execution): FormerResult | undefined {
  if (record?.digest === undefined) return record;
  return presentDigest(execution)(record.digest) === false ? undefined : record;
}

/** A task that runs again has still made its change. A check that the user repeats reports what it finds now. */
export function withEarlierChange(
  result: ExecutionResult,
  recalled: RecordedResult | undefined,
  { pass, where }: Execution,
): ExecutionResult {
  const former = recalled ? undefined : pass.former.of(where);
  const earlier = recalled ?? former;
  if (earlier?.status !== 'changed' || result.status !== 'ok' || !isMap(result.register)) return result;
  const { changes, notMade } = earlier;
  if (notMade && (former || isNamedIn(pass.deps.options.repeat, where))) return result;
  const register = { ...result.register, changed: true };
  return {
    ...result,
    status: 'changed',
    changes,
    register,
    ...withoutUndefined({ notMade, madeChange: former?.madeChange }),
  };
}
