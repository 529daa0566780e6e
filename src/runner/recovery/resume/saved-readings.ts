// A playbook saves a setting, changes it, does its work, and puts the saved value back. If `--from` made that reading
// again, it would see the run's own change, and the value would be lost.

import { isPartOf, type Where } from '../../../core/event.ts';
import { declaresReadOnly, neverReportsChange, type Plan, type Play, type Step, stepsOf } from '../../../core/plan.ts';
import { isFinal, type RecordedRun } from '../../../core/recorded-run.ts';
import { isDerived } from '../../interpreter/state/result-flow.ts';
import { VariableScope, varsLayer } from '../../interpreter/variables/scope.ts';
import { isInHandler } from '../../journal/positions.ts';
import { isAtOrAfter } from '../../journal/rewind.ts';

/** How far a run has come, by the positions of tasks. */
export interface StopPoint {
  readonly failedAt: readonly string[];
  readonly changed: readonly string[];
  /** The commands that have the status `changed`, although they have only read. */
  readonly onlyRead: readonly string[];
}

export function stopPointOf({ ended, interrupted, changes = [] }: RecordedRun): StopPoint {
  const positions = (all: readonly { readonly where: Where }[]): readonly string[] => [
    ...new Set(all.map(({ where }) => where.task)),
  ];
  const changed = positions(changes);
  const unfinished = [...ended.filter(({ status }) => !isFinal(status)), ...interrupted];
  return {
    // A run that was stopped between two tasks has no failure.
    failedAt: positions(unfinished.length > 0 ? unfinished : ended.slice(-1)),
    changed,
    onlyRead: positions(ended.filter(({ status }) => status === 'changed')).filter(task => !changed.includes(task)),
  };
}

interface PlacedStep {
  readonly step: Step;
  readonly play: Play;
}

export interface SavedReading {
  readonly id: string;
  /** The positions of the steps that use its result. */
  readonly users: readonly string[];
}

/** Returns the reads after `from` that a completed change has followed, and that only tasks after the failure use. */
export function savedReadings(
  { plays }: Plan,
  from: string,
  { failedAt, changed, onlyRead }: StopPoint,
): readonly SavedReading[] {
  const steps = plays.flatMap(play => [...stepsOf([...play.tasks, ...play.handlers])].map(step => ({ step, play })));
  const isAfter = (task: string, other: string): boolean => task !== other && isAtOrAfter({ task }, other);
  const isRemaining = ({ step: { id } }: PlacedStep): boolean =>
    isInHandler({ task: id }) || failedAt.every(failed => isAfter(id, failed));
  return steps.flatMap(({ step }, index) => {
    if (step.kind !== 'task' || step.register === undefined || step.until.length > 0) return [];
    const hasOnlyRead = neverReportsChange(step) ? !changed.includes(step.id) : onlyRead.includes(step.id);
    const isRead = step.module.kind === 'observe' || declaresReadOnly(step) || hasOnlyRead;
    if (!isRead || !isAfter(step.id, from) || failedAt.includes(step.id)) return [];
    if (!changed.some(change => isAfter(change, step.id))) return [];
    const users = usersOf(step.register, steps.slice(index + 1));
    return users.length > 0 && users.every(isRemaining)
      ? [{ id: step.id, users: users.map(user => user.step.id) }]
      : [];
  });
}

/** Returns the hosts that have made a reading and have not used it yet. The others repeat its users, which need it anew. */
export function hostsKeeping({ id, users }: SavedReading, { ended }: RecordedRun): readonly string[] {
  const readers = new Set(ended.filter(({ where }) => where.task === id).map(({ where }) => where.host));
  // With `run_once`, a host that has failed depends on the record of another.
  const isShared = ended.some(
    ({ where, status }) => !isFinal(status) && !readers.has(where.host) && isAtOrAfter(where, id),
  );
  if (isShared) return [...readers];
  const hosts = new Set<string>();
  for (const { where, status } of ended) {
    if (where.task === id) hosts.add(where.host);
    else if (isFinal(status) && users.some(user => isPartOf(where.task, user))) hosts.delete(where.host);
  }
  return [...hosts];
}

/** Returns the steps that use a result, also through facts and the variables of their play. A message does not count. */
function usersOf(register: string, later: readonly PlacedStep[]): readonly PlacedStep[] {
  const names = new Set([register]);
  const users: PlacedStep[] = [];
  for (const { step, play } of later) {
    const scope = new VariableScope(new Map(), [...varsLayer('play', play.vars), ...varsLayer('task', step.vars)]);
    const task = step.kind === 'task' ? step : undefined;
    const templates = [
      ...step.when,
      task?.args,
      ...(task?.failedWhen ?? []),
      'loop' in step ? step.loop?.list : undefined,
    ];
    const isUser = !names.isDisjointFrom(scope.dependenciesOf(templates.filter(one => one !== undefined)).results);
    if (isUser && task && isDerived(task)) for (const [fact] of task.args.entries ?? []) names.add(fact);
    else if (isUser && task?.module.name !== 'debug') users.push({ step, play });
    if (task?.register !== undefined) names.delete(task.register);
  }
  return users;
}
