// The ways to go on after a task of the user's has failed. They differ only in where the resume begins. quorate cannot
// know the cause, so each way names the case in which it is right.

import { isPartOf, isShippedStep, type Where } from '../../../../core/event.ts';
import { completedChanges } from '../../../../core/recorded-run.ts';
import { isCatchable, type TaskFault } from '../../../interpreter/fault.ts';
import type { Pass } from '../../../interpreter/state/pass.ts';
import { canChange, isDerived, type ReachedTask } from '../../../interpreter/state/result-flow.ts';
import type { ChangeLog } from '../../../journal/change-log.ts';
import { maskWhere } from '../../../journal/masking/mask-event.ts';
import { byPosition, isInHandler, rescuingBlocks } from '../../../journal/positions.ts';
import { type CompletedWork, readingsOf, writtenReadings } from './readings.ts';
import { goingBack, listNames, type Way } from './way.ts';

/** Up to this number of completed changes, each gets a way of its own. */
const MAX_WAYS_BACK = 3;

const WHEN_REPAIRED = 'When the cause is repaired';

/** A task of the user's that has stopped a host. */
interface FailedTask {
  readonly where: Where;
  readonly code: string;
  /** Set if the task only reports a failure that its `rescue` section has handled. */
  readonly block: string | undefined;
  /** The execution that has to succeed: the rescued one, or else the failed one itself. */
  readonly cause: Where;
}

interface Stop extends CompletedWork {
  readonly failures: readonly FailedTask[];
}

/** Returns the ways to go on, the most usual one first. There are none unless a task of the user's has failed. */
export function waysAfterFailure(pass: Pass, changeLog: ChangeLog): readonly Way[] {
  const failures = [...new Set(pass.failedHosts.values())].flatMap(fault => failedTaskOf(fault, pass) ?? []);
  const [first] = failures;
  if (!first) return [];
  const { changes: logged } = changeLog;
  const { recordedRun, mask } = pass.deps;
  const isChange = (where: Where): boolean => isShippedStep(where) || changeLog.has(maskWhere(where, mask));
  // A dry run that has failed has changed nothing itself.
  const reported = pass.kind.predicts && recordedRun ? completedChanges(recordedRun) : pass.progress.changed.all;
  const changing = new Set(logged.map(({ where }) => where.task));
  const stop = { pass, failures, changes: reported.filter(isChange), changing };
  const isRepeated = failures.some(failure => hasFailedBefore(failure, pass));
  // For a task that is in doubt, `--assume-done` answers only that doubt.
  const isInDoubt = logged.some(({ where, doubts }) => doubts && where.task === first.cause.task);
  return [
    usualWay(stop),
    ...waysInsideBlock(first, stop),
    ...waysFromSources(first, stop, isRepeated),
    ...(isRepeated ? waysBack(first, stop) : []),
    ...(isInDoubt ? [] : waysByHand(first, stop, isRepeated)),
  ];
}

function failedTaskOf(fault: TaskFault, pass: Pass): FailedTask | undefined {
  const { where, failure } = fault;
  if (!where || isShippedStep(where) || !isCatchable(fault)) return undefined;
  const blocks = isCheck(where, pass) ? rescuingBlocks(where) : [];
  const [rescued] = blocks.flatMap(block => {
    const cause = pass.resultFlow.rescuedIn(block, where.host);
    return cause ? [{ block, cause }] : [];
  });
  // A shipped playbook can only be called again as a whole.
  const cause = rescued && (isShippedStep(rescued.cause) ? { ...rescued.cause, task: rescued.block } : rescued.cause);
  return { where, code: failure.code, block: rescued?.block, cause: cause ?? where };
}

/** True for a task such as `assert` or `fail`, which asks no host, and so has the same outcome on the same results. */
function isCheck({ task: position }: Where, { resultFlow }: Pass): boolean {
  const task = resultFlow.taskAt(position)?.task;
  return task?.module.kind === 'control' && !isDerived(task);
}

function hasFailedBefore({ where: { task, host }, code }: FailedTask, { deps }: Pass): boolean {
  const { ended = [], former = [] } = deps.recordedRun ?? {};
  return [...former, ...ended].some(
    ({ where, status, error }) =>
      where.task === task && where.host === host && status === 'failed' && error?.code === code,
  );
}

/** Gets past the failures of all hosts once their causes are repaired. */
function usualWay(stop: Stop): Way {
  const { failures, pass } = stop;
  const checks = failures.filter(({ cause }) => isCheck(cause, pass));
  const readings = checks.map(({ cause }) => readingsOf(cause, stop));
  const reads = readings.flatMap(one => one.latest.reads);
  const repeat = [...new Set(readings.flatMap(one => one.latest.repeat))];
  const starts = [
    ...failures.flatMap(failure => startAfterRescue(failure, stop) ?? []),
    // A check on the result of a change can only pass if that change is made again.
    ...readings.flatMap(one => (one.all.reads.length === 0 ? one.changing.slice(0, 1).map(({ task }) => task.id) : [])),
  ];
  const [from] = starts.toSorted(byPosition);
  const reading = reads.length > 0 ? `read ${listNames(reads.map(({ name }) => name))} again and ` : '';
  if (from === undefined) return { purpose: `${WHEN_REPAIRED}, ${reading}continue the run`, answers: { repeat } };

  const { answers, repeats } = goingBack(from, stop.changes, hostsOf(failures, from, stop));
  const start = failures.some(({ block }) => block === from) ? 'the start of the block' : `“${nameAt(from, stop)}”`;
  return { purpose: `${WHEN_REPAIRED}, ${reading}go back to ${start}`, answers: { ...answers, repeat }, repeats };
}

/** A resume would continue in the `rescue` section. If that has changed something, it may have reversed the block. */
function startAfterRescue({ block, cause, where }: FailedTask, { changes }: Stop): string | undefined {
  if (block === undefined) return undefined;
  const ofHost = changes.filter(({ host, task }) => host === where.host && task.startsWith(`${block}.`));
  const isRescue = (change: Where): boolean => rescuingBlocks(change).includes(block);
  return ofHost.some(isRescue) && !ofHost.every(isRescue) ? block : cause.task;
}

function waysInsideBlock(failure: FailedTask, stop: Stop): readonly Way[] {
  const { block, cause } = failure;
  if (block === undefined || startAfterRescue(failure, stop) === cause.task) return [];
  const purpose = `If the cause is repaired, and the block's work before “${cause.name}” still holds`;
  return [{ purpose, ...goingBack(cause.task, stop.changes, hostsOf(stop.failures, cause.task, stop)) }];
}

/** The ways to renew the results that the usual way keeps. */
function waysFromSources(failure: FailedTask, stop: Stop, isRepeated: boolean): readonly Way[] {
  const isOnResults = isCheck(failure.cause, stop.pass);
  if (failure.block !== undefined || !(isOnResults || isRepeated)) return [];
  const { latest, all, changing } = readingsOf(failure.cause, stop);
  const others = all.reads.filter(read => !isOnResults || !latest.reads.includes(read));
  const [source] = changing;
  const ways: Way[] = [];
  if (others.length > 0) {
    const purpose = `If the earlier result of ${listNames(others.map(({ name }) => name))} is outdated, renew it`;
    ways.push({ purpose, answers: { repeat: all.repeat } });
  }
  if (source && (!isOnResults || all.reads.length > 0)) {
    const back = goingBack(source.task.id, stop.changes, hostsOf(stop.failures, source.task.id, stop));
    ways.push({ purpose: `If the result of “${source.name}” is outdated, or its work was bad`, ...back });
  }
  return ways;
}

/** Goes back to each of the last completed changes, the cheapest first, and to the first one of all. */
function waysBack({ cause }: FailedTask, stop: Stop): readonly Way[] {
  const { pass, changes } = stop;
  const earlier = pass.resultFlow.before(cause.task).filter(({ task }) => !isInHandler({ task: task.id }));
  const changed = new Set(changes.map(({ task }) => task));
  // A change is also bad if it has written a wrong reading.
  const written = writtenReadings(cause, stop);
  const completed = earlier.filter(reached => changed.has(reached.task.id) || written.has(reached));
  // A task that has found nothing to do, as with `creates`, may have trusted a bad file.
  const idle = earlier.filter(({ task }) => canChange(task) && pass.resultFlow.hasPassed(task.id));
  const [first, ...later] = completed.length > 0 ? completed : idle;
  if (!first) return [];
  const wayFrom = ({ task: { id } }: ReachedTask, purpose: string): Way => ({
    purpose,
    ...goingBack(id, changes, hostsOf(stop.failures, id, stop)),
  });
  const latest = later.slice(1 - MAX_WAYS_BACK).toReversed();
  const others = later.length > latest.length ? ' or of a later task' : '';
  return [
    ...latest.map(reached => wayFrom(reached, `If the work of “${reached.name}” was bad`)),
    wayFrom(first, `If the work of “${first.name}”${others} was bad`),
  ];
}

/** A module that checks the state finds work that was done by hand, but a command would do it a second time. */
function waysByHand(failure: FailedTask, stop: Stop, isRepeated: boolean): readonly Way[] {
  const { cause, block } = failure;
  const { task, name } = stop.pass.resultFlow.taskAt(cause.task) ?? {};
  if (!task || !canChange(task) || (task.module.kind === 'converge' && !isRepeated)) return [];
  const hosts = stop.failures.filter(other => other.cause.task === cause.task).length;
  const purpose = `If you have done “${name}” by hand${hosts > 1 ? ' on each failed host' : ''}`;
  const assumeDone = [cause.task];
  const drawback = task.register && `\`${task.register}\` will have no output, so a task that needs it fails`;
  if (block === undefined) return [{ purpose, answers: { assumeDone }, drawback }];
  const { answers, repeats } = goingBack(cause.task, stop.changes, hostsOf(stop.failures, cause.task, stop));
  return [{ purpose, answers: { ...answers, assumeDone }, repeats, drawback }];
}

/**
 * Returns the failed hosts if only they have to go back to this position. If no host has got past the failure, or if the
 * task has done its work on another host, all go back.
 */
function hostsOf(
  failures: readonly FailedTask[],
  from: string,
  { pass, changes }: Stop,
): readonly string[] | undefined {
  const hosts = [...pass.failedHosts.keys()];
  const ofTask = changes.filter(({ task }) => task === from);
  const isAtFailure = failures.some(({ cause }) => isPartOf(cause.task, from));
  const isOwnWork = isAtFailure || ofTask.length === 0 || ofTask.some(({ host }) => hosts.includes(host));
  return isOwnWork && failures.some(({ cause }) => pass.resultFlow.hasPassed(cause.task)) ? hosts : undefined;
}

function nameAt(position: string, { pass, failures }: Stop): string {
  const failed = failures.find(({ cause }) => cause.task === position);
  return pass.resultFlow.taskAt(position)?.name ?? failed?.cause.name ?? position;
}
