// Replays the journal with an edited playbook, to find the completed tasks that the edit has changed or moved.

import { executionKey, isPartOf, isShippedStep, type Where } from '../../../core/event.ts';
import { hostsOf, type Plan } from '../../../core/plan.ts';
import {
  completedChanges,
  isCompleted,
  isFinal,
  type RecordedResult,
  type RecordedRun,
} from '../../../core/recorded-run.ts';
import { faultOf } from '../../interpreter/fault.ts';
import { Connections } from '../../interpreter/hosts/connections.ts';
import type { Edits, Revisited } from '../../interpreter/run-context.ts';
import type { Pass } from '../../interpreter/state/pass.ts';
import { runPlays } from '../../interpreter/steps/run-plays.ts';
import { secretsOfPlan } from '../../interpreter/variables/role-secrets.ts';
import { maskWhere } from '../../journal/masking/mask-event.ts';
import { isAtOrAfter } from '../../journal/rewind.ts';
import { recordsOfTask } from '../../journal/same-task.ts';
import type { RunDeps } from '../../run-deps.ts';
import type { Assemble } from '../pass-parts.ts';
import { repetitionsOf } from './repetitions.ts';

export interface EditedRun {
  readonly plan: Plan;
  readonly deps: RunDeps;
  readonly edits: Edits;
  readonly assemble: Assemble;
}

export interface Replay {
  readonly pass: Pass;
  /** The completed executions that may do something else now, and that `--repeat` does not run again anyway. */
  readonly edited: readonly Where[];
  /** True if the user has certainly changed what one of them does. */
  readonly isOutdated: boolean;
  /** The environment variables and lookups that give them other values now. */
  readonly lookups: readonly string[];
  /** The places at which the recorded results and the tasks no longer fit together. */
  readonly displaced: readonly Where[];
  /** Digests of the edited executions as they are now. */
  readonly accepted: readonly string[];
  /** True if two tasks without a name could both be the one that has completed. */
  readonly isAmbiguous: boolean;
}

export async function replay({ plan, deps, edits, assemble }: EditedRun, run: RecordedRun): Promise<Replay> {
  for (const secret of secretsOfPlan(plan, deps.inventory)) deps.hide(secret);
  const kind = {
    name: 'edits',
    predicts: true,
    edits,
    revisited: [] as Revisited[],
    editedCalls: [] as Where[],
  } as const;
  const connections = new Connections(deps, deps.clock.now().toString(36), deps.connect);
  const { pass } = assemble({ ...deps, recordedRun: run }, { kind, hosts: hostsOf(plan), connections, emit: () => {} });
  // The resume itself reports whatever stops this replay.
  await runPlays(plan, pass).catch(faultOf);
  await connections.close();

  const revisited = kind.revisited.map(one => ({ ...one, where: maskWhere(one.where, deps.mask) }));
  const repeated = repetitionsOf(run, deps.options);
  const differing = revisited.filter(({ where, isEdited }) => isEdited && !repeated.has(executionKey(where)));
  // The steps of a shipped playbook have no digests, so its call stands for them.
  const begun = [...completedChanges(run), ...run.interrupted.map(({ where }) => where)];
  const calls = kind.editedCalls.filter(
    call => !isShippedStep(call) && begun.some(({ task }) => isPartOf(task, call.task)),
  );
  // Without an edit, no task can have moved, but another meaning can send a host into a `rescue`.
  const displaced = edits.hasAny || edits.hasOtherMeaning ? displacedAmong(revisited, run) : [];
  const accepted = revisited.flatMap(({ editDigest }) => editDigest ?? []);
  return {
    pass,
    edited: [...differing.map(({ where }) => where), ...calls.map(where => maskWhere(where, deps.mask))],
    isOutdated: displaced.length > 0 ? hasOutdatedTask(revisited, run) : differing.some(({ isOutdated }) => isOutdated),
    lookups: [...new Set(differing.flatMap(({ lookups = [] }) => deps.mask(lookups)))],
    displaced,
    accepted,
    isAmbiguous: displaced.length === 0 && hasRivals(revisited, run),
  };
}

/** Once tasks have moved, only its name shows which record a task has to be compared with. */
function hasOutdatedTask(revisited: readonly Revisited[], { ended }: RecordedRun): boolean {
  const completed = ended.filter(isCompleted);
  return revisited.some(({ where, hasDigest }) =>
    recordsOfTask(completed, where, () => hasDigest).some(({ digest }) => hasDigest(digest) === false),
  );
}

const isUnnamed = ({ name, module }: Where): boolean => name === module;

/** True if a completed task without a name has other parameters, and the journal does not know the next one either. */
function hasRivals(revisited: readonly Revisited[], { ended }: RecordedRun): boolean {
  const edited = revisited.filter(({ where, isEdited }) => isEdited && isUnnamed(where));
  const isRival = ({ where, record, hasDigest }: Revisited): boolean =>
    !record &&
    isUnnamed(where) &&
    edited.some(
      one => one.where.host === where.host && one.where.module === where.module && one.where.task !== where.task,
    ) &&
    !ended.some(other => executionKey(other.where) === executionKey(where) && hasDigest(other.digest) !== false);
  return edited.length > 0 && revisited.some(isRival);
}

function displacedAmong(revisited: readonly Revisited[], run: RecordedRun): readonly Where[] {
  const recorded = Map.groupBy(run.ended, ({ where }) => where.host);
  const recordsOf = ({ where }: Revisited): readonly RecordedResult[] => recorded.get(where.host) ?? [];
  const moved = revisited.filter(one => hasMoved(one, recordsOf(one)) || hasForeignRecord(one));
  const added = revisited.filter(
    one => isAddedAmongCompleted(one, recordsOf(one)) || displacesLoop(one, recordsOf(one)),
  );
  const left = leftBehind(revisited, run);
  if (moved.length + added.length + left.length === 0) return [];
  // Once tasks have moved, another name is no longer a mere correction.
  const renamed = revisited.filter(({ where, record }) => record && record.where.name !== where.name);
  return [...[...moved, ...added, ...renamed].map(({ where }) => where), ...left];
}

/** True if the journal has this task at another position, and not at its own. */
function hasMoved({ where, record, hasDigest }: Revisited, records: readonly RecordedResult[]): boolean {
  const isUnchanged =
    record?.where.name === where.name && (where.name !== where.module || hasDigest(record.digest) !== false);
  if (isUnchanged || isShippedStep(where)) return false;
  const own = recordsOfTask(records, where, () => hasDigest);
  // The failed task may move without harm, as long as it gets no result of another.
  return own.every(other => other.where.task !== where.task) && own.some(other => record || isFinal(other.status));
}

/** A task with a name and other parameters must not get the record of one without a name. It may be new. */
function hasForeignRecord({ where, record, isEdited }: Revisited): boolean {
  return record !== undefined && isEdited && isUnnamed(record.where) && !isUnnamed(where);
}

/** True for a new task or item. A resume runs everything after it, also the tasks that it would otherwise restore. */
function isAddedAmongCompleted({ where, record }: Revisited, records: readonly RecordedResult[]): boolean {
  if (record || records.some(other => executionKey(other.where) === executionKey(where))) return false;
  return records.some(
    ({ where: other, status, mustRunAgain }) =>
      isFinal(status) && !mustRunAgain && other.task !== where.task && isAtOrAfter(other, where.task),
  );
}

/** True if a task stands where a loop without a name, or with another, has completed some of its items. */
function displacesLoop({ where, record }: Revisited, records: readonly RecordedResult[]): boolean {
  if (record || where.item !== undefined) return false;
  const items = records.filter(({ where: other }) => other.task === where.task && other.item !== undefined);
  return items.some(
    ({ where: other, status }) => status === 'changed' && (isUnnamed(other) || other.name !== where.name),
  );
}

/**
 * Returns the completed changes whose position the replay has reached on no host, as after a new first play. The items
 * of loops are left out, because a lookup may no longer return them.
 */
function leftBehind(revisited: readonly Revisited[], run: RecordedRun): readonly Where[] {
  const found = new Set(revisited.filter(({ record }) => record).map(({ where }) => where.task));
  return completedChanges(run).filter(
    ({ task, within, item }) => !found.has(task) && within.length === 0 && item === undefined,
  );
}
