// Works out which recorded executions `--repeat` runs again.

import { executionKey, isNamedIn, isPartOf, isShippedStep, type Where } from '../../../core/event.ts';
import { type CompletedChange, isFinal, type RecordedRun } from '../../../core/recorded-run.ts';
import { isInHandler, playNumber } from '../../journal/positions.ts';
import { isAtOrAfter } from '../../journal/rewind.ts';
import type { Answers } from '../../run-deps.ts';

/** True if the values of an option name this task, or a block or a play around it. */
export const covers = (names: readonly string[] = [], where: Where): boolean =>
  isNamedIn(names, where) || names.some(step => isPartOf(where.task, step));

/** The changes in doubt that the user wants repeated, and the work that has to follow them once more. */
export class RepeatedChanges {
  readonly #assumeDone: Answers['assumeDone'];
  readonly #groups = new Set<string>();

  constructor(changes: readonly CompletedChange[], { repeat, assumeDone }: Answers) {
    this.#assumeDone = assumeDone;
    // The changes are in their order, so one pass also finds what follows a follower.
    for (const change of repeat?.length ? changes : []) {
      const { where, doubts } = change;
      const isChosen = isNamedIn(repeat, where) || (covers(repeat, where) && !isNamedIn(assumeDone, where));
      if (doubts && isChosen) this.#groups.add(executionKey(where));
      if (this.has(where)) for (const group of followersOf(change)) this.#groups.add(group);
    }
  }

  /** A task that only follows another is left out if `--assume-done` names that very task. */
  has(where: Where): boolean {
    if (this.#groups.size === 0) return false;
    if (this.#groups.has(executionKey(where))) return true;
    const isFollower = groupsOf(where).some(group => this.#groups.has(group));
    return isFollower && !isShippedStep(where) && !isNamedIn(this.#assumeDone, where);
  }
}

const onceGroup = (where: Where): string => `once ${executionKey(where)}`;
const playGroup = (where: Where, host: string): string => `play ${playNumber(where)} ${host}`;
const handlerGroup = (where: Where, name: string): string => `handler ${playNumber(where)} ${where.host} ${name}`;

/** Returns the groups of executions that must run after this change: what may have reversed it, and its handlers. */
function followersOf({ where, doubts = [], notified = [] }: CompletedChange): readonly string[] {
  return [
    ...doubts.filter(({ kind }) => kind === 'later-play').map(({ by }) => playGroup(by, by.on)),
    ...doubts.filter(({ kind }) => kind === 'run-once').map(({ by }) => onceGroup(by)),
    ...notified.map(name => handlerGroup(where, name)),
  ];
}

function groupsOf(where: Where): readonly string[] {
  const groups = [onceGroup(where), playGroup(where, where.on), playGroup(where, where.host)];
  return isInHandler(where) ? [...groups, handlerGroup(where, where.name)] : groups;
}

/** Returns the executions that a resume with these answers runs again, by their keys. */
export function repetitionsOf(recordedRun: RecordedRun | undefined, answers: Answers): ReadonlyMap<string, Where> {
  if (!recordedRun || !answers.repeat?.length) return new Map();
  const { ended, interrupted, changes = [] } = recordedRun;
  const repeatedChanges = new RepeatedChanges(changes, answers);
  const started = [...ended.filter(({ status }) => isFinal(status)), ...interrupted].map(({ where }) => where);
  const repeated = [...started.filter(where => repeatedChanges.has(where)), ...namedReads(recordedRun, answers)];
  return new Map(repeated.map(where => [executionKey(where), where]));
}

/**
 * Returns the executions of the named tasks that have changed nothing, or were skipped. If some are on hosts that have
 * failed, the hosts that have gone on to a change are left out, because that work rests on the old results.
 */
function namedReads({ ended, interrupted, changes = [] }: RecordedRun, { repeat }: Answers): readonly Where[] {
  const changingTasks = new Set([...changes, ...interrupted].map(({ where }) => where.task));
  const failedHosts = new Set(ended.filter(({ status }) => !isFinal(status)).map(({ where }) => where.host));
  const changesByHost = Map.groupBy(changes, ({ where }) => where.host);
  const hasGoneOn = ({ host, task }: Where): boolean =>
    !failedHosts.has(host) && (changesByHost.get(host) ?? []).some(({ where }) => isAtOrAfter(where, task));
  const reads = ended
    .filter(({ status, where }) => status === 'skipped' || (isFinal(status) && !changingTasks.has(where.task)))
    .filter(({ status, where }) => status !== 'rescued' && isNamedIn(repeat, where) && !isShippedStep(where))
    .map(({ where }) => where);
  return [...Map.groupBy(reads, ({ task }) => task).values()].flatMap(ofTask =>
    ofTask.some(({ host }) => failedHosts.has(host)) ? ofTask.filter(where => !hasGoneOn(where)) : ofTask,
  );
}
