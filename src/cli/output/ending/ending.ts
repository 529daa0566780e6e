// The end of a run that did not succeed, as a value. The terminal, the log, `runs show` and the report all print it.
import type { WrittenAdvice } from '../../../core/commands/advice.ts';
import type { WrittenChoice } from '../../../core/commands/choice.ts';
import {
  type ErrorReport,
  isShippedStep,
  type RunResult,
  type StampedEvent,
  type UndoSummary,
  type Where,
} from '../../../core/event.ts';
import { describeLosses } from '../../../core/events/losses.ts';
import type { PlanTracker } from '../../../core/events/plan-tracker.ts';
import type { MembershipView, ServiceRisk } from '../../../core/guard.ts';
import { describeChanges } from '../changes.ts';
import { leftFileRows } from '../left-files.ts';
import { type RunEnded, RunProgress } from '../run-progress.ts';
import { titleOf } from '../text/format.ts';
import { hostList } from '../text/host-ranges.ts';

export interface Ending {
  readonly outcome: Exclude<RunResult, 'done'> | 'declined';
  readonly durationMs: number;
  /** The planned step in which the run stopped, as in `step 4 of 6`. */
  readonly step: string | undefined;
  /** Sums up the changes, as in `2 changes were made`. */
  readonly changes: string;
  /** True if the user has stopped the run before anything happened, so that one line says it all. */
  readonly isUneventful: boolean;
  readonly cause: Cause | undefined;
  readonly undo: UndoSummary | undefined;
  /** Absent if the run has nothing to do with the members. */
  readonly cluster: ClusterNow | 'unknown' | undefined;
  readonly advice: WrittenAdvice;
  /** The command that shows the whole run. */
  readonly showAll: WrittenChoice | undefined;
  /** The most important ones come first. */
  readonly details: readonly Details[];
}

export interface Cause {
  readonly error: ErrorReport;
  /** The executions of one task that have failed with this error. There are none if the run itself has failed. */
  readonly executions: readonly Where[];
}

export interface ClusterNow {
  readonly view: MembershipView;
  /** The names of the members that were there when the run began, and are gone. */
  readonly removed: readonly string[];
  /** A stop or restart of etcd that the run has ordered, and that the reading may not show yet. */
  readonly pending: ServiceRisk | undefined;
}

export interface Details {
  readonly label: string;
  readonly texts: readonly string[];
  /** The number of entries, of which `texts` may have only some. */
  readonly count: number;
}

/** Computes the ending of a run's last process from its journal. There is none if it has succeeded or has not ended. */
export function recordedEnding(events: readonly StampedEvent[]): Ending | undefined {
  const start = events.findLastIndex(({ type }) => type === 'run-started' || type === 'resumed');
  const end = events.at(-1);
  const story = new RunProgress();
  for (const event of events.slice(Math.max(0, start))) story.update(event);
  return end?.type === 'run-ended' ? endingOf(story, end) : undefined;
}

/** `story` has followed all events, up to `end`. */
export function endingOf(story: RunProgress, end: RunEnded): Ending | undefined {
  const { outcome, durationMs, undo, details, remaining = [] } = end;
  if (outcome === 'done') return undefined;
  const { plan, changedNothing, failures } = story;
  const cause = causeOf(story, end);
  const advice = end.advice ?? adviceOfOldJournal(end);
  const losses = describeLosses(plan.remaining);
  const purpose = `To see every task${remaining.length > 0 ? ', and the remaining ones as commands' : ''}`;
  return {
    outcome: outcome === 'interrupted' && story.isDeclined ? 'declined' : outcome,
    durationMs,
    step: plan.stoppedAt && plan.labelOf(plan.stoppedAt),
    changes: story.check ? 'check mode, so nothing was changed' : describeChanges(story),
    isUneventful: outcome === 'interrupted' && changedNothing && failures.size === 0 && !end.choices,
    cause,
    undo,
    cluster: clusterOf(story, outcome),
    advice: { ...advice, choices: advice.choices.map(choice => withLosses(choice, losses)) },
    showAll: details === undefined || story.check ? undefined : { purpose, command: details },
    details: detailsOf(story, end, cause?.executions ?? []),
  };
}

/** Finds the task whose failure has ended the run. The run's error may add a likely reason to the task's message. */
export function causeOf({ failures }: RunProgress, { error }: RunEnded): Cause | undefined {
  if (!error || error.code === 'interrupted') return undefined;
  // A play that stops after a failed host quotes the error of that host, which is the real cause.
  const isQuoted = error.code === 'too-many-failed';
  const first = failures.all.find(({ error: { message } }) =>
    isQuoted ? error.message.includes(message) : error.message.startsWith(message),
  );
  if (!first) return { error, executions: [] };
  const alike = failures.all.filter(
    one => one.where.task === first.where.task && one.error.message === first.error.message,
  );
  return { error: isQuoted ? first.error : { ...first.error, ...error }, executions: alike.map(({ where }) => where) };
}

/** The table of costs knows neither a user's playbook nor how far a run has come, but the plan does. */
function withLosses(choice: WrittenChoice, losses: string): WrittenChoice {
  if (!choice.continuesRun || losses === '' || choice.costCoversPlan) return choice;
  return { ...choice, cost: [`goes on to ${losses}`, choice.cost].filter(Boolean).join('; ') };
}

/** Journals before format 13 have only the commands. They do not show whether `back` restores all members. */
function adviceOfOldJournal({ error, next, choices = [], back = [] }: RunEnded): NonNullable<RunEnded['advice']> {
  const all = [
    ...next.map((command, index) => ({ purpose: index === 0 ? 'Next' : 'Then', command })),
    ...choices.map(({ condition, command }) => ({ purpose: condition, command })),
    ...back.map((command, index) => ({ purpose: index === 0 ? 'To give up instead' : 'And after that', command })),
  ];
  return { note: error?.hint ?? '', choices: all };
}

function clusterOf({ before, now, plan }: RunProgress, outcome: RunResult): Ending['cluster'] {
  if (now === undefined || now === 'unknown') return now;
  // A member has no name until it starts, but the step that has added it has one.
  const added = plan.planned.flatMap(({ verdict: { risk } }) => (risk.kind === 'membership' ? risk.member : []));
  const members = now.members.map(member => ({
    ...member,
    node: added.find(({ peerUrl }) => peerUrl === member.peerUrl)?.name,
  }));
  const former = before?.clusterId === now.clusterId ? before.members : [];
  const gone = former.filter(({ id, name }) => name !== '' && !members.some(member => member.id === id));
  const isReused = (name: string): boolean => members.some(member => (member.name || member.node) === name);
  const removed = gone.map(({ name }) => (isReused(name) ? `the old member on ${name}` : name));
  return {
    view: { ...now, members },
    removed,
    pending: outcome === 'interrupted' ? pendingStop(plan, now) : undefined,
  };
}

/** A platform such as BCM stops etcd some seconds after the change that orders it. */
function pendingStop({ stoppedAt: step, remaining }: PlanTracker, now: MembershipView): ServiceRisk | undefined {
  if (!step || remaining.includes(step)) return undefined;
  const { risk, after } = step.verdict;
  const isPending = after !== undefined && now.quorumStatus.healthy > after.healthy;
  return isPending && risk.kind === 'service' ? risk : undefined;
}

function detailsOf(story: RunProgress, end: RunEnded, ofCause: readonly Where[]): readonly Details[] {
  const { interrupted, failures, changed } = story;
  const explained = new Set(ofCause);
  const others = failures.all.filter(({ where }) => !explained.has(where));
  const all = (label: string, texts: readonly string[], count = texts.length): Details => ({ label, texts, count });
  const handlersOf = (list: RunEnded['waiting'] = []) =>
    list.map(({ handler, hosts }) => `${handler}, ${hostList(hosts)}`);
  const files = leftFileRows(end.left).map(([, text]) => text);
  // The list of the planned steps already shows how far a shipped procedure has come.
  const isListed = story.plan.made > 0 && changed.all.every(isShippedStep);
  return [
    all('outcome unknown', interrupted.all.map(titleOf), interrupted.size),
    all(
      'also failed',
      others.map(({ where, error }) => `${titleOf(where)}: ${error.message}`),
    ),
    all('handlers to run', handlersOf(end.waiting)),
    all('handlers dropped', handlersOf(end.dropped)),
    all('left on disks', files),
    isListed ? all('changed', []) : all('changed', changed.all.map(titleOf), changed.size),
  ].filter(({ count }) => count > 0);
}
