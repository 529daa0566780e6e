import {
  executionKey,
  IDENTITY_ANNOUNCEMENT,
  type InPhase,
  type PausableView,
  type StampedEvent,
  unreachable,
  type Where,
} from '../../core/event.ts';
import type { Change } from '../../core/module.ts';
import { countOf } from '../../core/units/count-of.ts';
import type { Json } from '../../core/value.ts';
import { type Detail, foldedInto, shownInputs } from './detail.ts';
import { HostFolding } from './fold-hosts.ts';
import { Heartbeat } from './heartbeat.ts';
import { memberNames, quorumLine } from './membership.ts';
import { outputOf } from './output.ts';
import { PhaseFilter } from './phase-filter.ts';
import { renderPlannedChanges } from './planned-changes.ts';
import { decisionText, recheckText, resumedLines, rewindText, undoText } from './resume.ts';
import { RunProgress } from './run-progress.ts';
import { renderSummary } from './summary.ts';
import {
  changeLine,
  conditionLine,
  elapsed,
  errorLines,
  formatDuration,
  hostOf,
  isQuestion,
  limitSuffix,
  oneLine,
  shownStatus,
  shownVerdict,
  statusWord,
  titleOf,
  titleWithItem,
  visible,
  withTitle,
} from './text/format.ts';
import { hostList } from './text/host-ranges.ts';

/** The minimum time between two progress lines of the same execution. */
const PROGRESS_EVERY_MS = 10_000;

const withStep = (text: string, label: string | undefined): string =>
  label === undefined ? text : `${text}, ${label}`;

/**
 * Writes a log: one line per event with the time (UTC), a keyword to search for, the host and the subject. Details
 * follow, indented. The log ends with the same summary as at a terminal.
 */
export function plainView(write: (text: string) => void, detail: Detail = {}): PausableView {
  const { patch, brief, verbose = 0 } = detail;
  const isBrief = brief !== undefined;
  const changeLines = (change: Change) => [changeLine(change), ...(patch?.(change) ?? [])];
  const inputLines = (inputs: Readonly<Record<string, Json>>) =>
    shownInputs(inputs, detail).map(([name, value]) => `${name}=${value}`);
  const story = new RunProgress();
  const toldMs = new Map<string, number>();
  const taskStartMs = new Map<string, number>();
  const line = (event: Pick<StampedEvent, 'atMs'>, word: string, text: string, more: readonly string[] = []) => {
    const time = new Date(event.atMs).toISOString().slice(11, 19);
    return [`${time} ${word.padEnd(11)} ${text}`, ...more.map(m => `${' '.repeat(21)}${m}`)].join('\n') + '\n';
  };

  const isFolded = (step: InPhase) => foldedInto(step, detail) !== undefined;
  /** Names the subject of a log line. A folded step has no heading of its own, so its lines include its title. */
  const subject = (where: Where) => (isFolded(where) ? titleOf(where) : hostOf(where));

  const show = (event: StampedEvent): string => {
    switch (event.type) {
      case 'run-started': {
        const how = event.check ? ' (check mode)' : '';
        return line(event, 'run', `${brief?.playbook ?? event.playbook} on ${hostList(event.hosts)}${how}`, [
          `run ${event.run}`,
          ...inputLines(event.inputs),
        ]);
      }
      case 'resumed': {
        const begun = new Date(event.begunAtMs).toISOString().slice(0, 19).replace('T', ' ');
        return line(
          event,
          'resume',
          `${brief?.playbook ?? event.playbook} on ${hostList(event.hosts)}, begun ${begun}`,
          [`run ${event.run}`, ...inputLines(event.inputs), ...resumedLines(event)],
        );
      }
      case 'recalled': {
        const { where, status, again } = event;
        const title = titleWithItem(where.name, where.within, where.item);
        return line(event, 'earlier', `${hostOf(where)}: ${title} (${status}${again ? '; checked again' : ''})`);
      }
      case 'decided':
        return line(event, 'decided', `${hostOf(event.where)}: ${decisionText(event)}`);
      case 'rewound':
        return line(event, 'decided', rewindText(event));
      case 'dry-run':
        return event.at === undefined && !event.hasFailed ? line(event, 'dry run', 'nothing is changed') : '';
      case 'membership':
        if (isBrief && event.moment !== 'before') return '';
        return line(
          event,
          event.moment === 'between' ? 'members' : event.moment,
          `${memberNames(event.view)}; ${quorumLine(event.view.quorumStatus)}`,
        );
      case 'planned-changes':
        if (event.steps.length === 0) return line(event, 'planned', 'no step changes the membership or stops a member');
        return line(
          event,
          'planned',
          countOf(event.steps.length, 'step'),
          renderPlannedChanges(event.steps, {
            ...detail,
            ...event,
            isBrief,
            writesIdentity: story.writesIdentity,
            now: story.before?.quorumStatus,
          })
            .trimEnd()
            .split('\n'),
        );
      case 'confirmed':
        if (isBrief && event.to.length > 1) return line(event, 'confirmed', `${event.how}: ${event.to.length} steps`);
        return line(event, 'confirmed', `${event.how}: ${event.to.map(oneLine).join('; ')}`);
      case 'play-started':
        return line(event, 'play', `${oneLine(event.name)} [${hostList(event.hosts)}]`);
      case 'include-entered':
        return line(event, 'include', `${titleWithItem(event.name, event.within)} [${hostList(event.hosts)}]`);
      case 'task-started':
        return line(
          event,
          event.handler ? 'handler' : 'task',
          `${titleWithItem(event.name, event.within)} [${hostList(event.hosts)}]`,
        );
      case 'progress': {
        const key = executionKey(event.where);
        if (event.atMs - (toldMs.get(key) ?? Number.NEGATIVE_INFINITY) < PROGRESS_EVERY_MS) return '';
        toldMs.set(key, event.atMs);
        const { where, progress, atMs } = event;
        const soFar = elapsed(atMs - (taskStartMs.get(where.task) ?? atMs)) || '0s';
        const text = `${withTitle(subject(where), oneLine(progress.text))} (${soFar}${limitSuffix(progress.limitMs)})`;
        return line(event, 'waiting', withStep(text, story.plan.labelOfWait(where)));
      }
      case 'retry': {
        const { attempt, attempts, waitMs, because } = event;
        const text = `try ${attempt} of ${attempts} failed; the next one in ${formatDuration(waitMs)}: ${oneLine(because)}`;
        return line(event, 'retry', withTitle(subject(event.where), text));
      }
      case 'judged': {
        const { kind, reason } = shownVerdict(event.verdict, story.allowed ?? detail.allowed);
        if (kind === 'safe' && event.verdict.risk.kind === 'configuration') return '';
        return line(event, kind, withTitle(subject(event.where), oneLine(reason)));
      }
      case 'changing':
        return line(
          event,
          isQuestion(event.where.name) ? 'running' : 'changing',
          withStep(subject(event.where), story.plan.labelOf(event.where)),
          event.changes.flatMap(changeLines),
        );
      case 'cluster-changed':
      case 'rechecked':
        return line(event, 'cluster', recheckText(event));
      case 'declined':
      case 'seen':
      case 'watching':
      case 'examined':
      case 'service-log':
      case 'block-unfinished':
      case 'hidden-loop':
      case 'edits-accepted':
      case 'configuring':
      case 'configured':
      case 'api-servers':
        return '';
      case 'undo':
        return event.stage === 'started' ? line(event, 'undo', undoText(event)) : '';
      case 'settling':
        return line(
          event,
          'settling',
          `${hostOf(event.where)}: waiting for the change to take effect, at most ${formatDuration(event.limitMs)}`,
        );
      case 'ended': {
        const { where, durationMs, changes, text, error, condition } = event;
        const withHost = `${hostOf(where)}: ${titleWithItem(where.name, where.within, where.item)}`;
        const report = error === undefined ? { message: [] } : errorLines(error);
        return line(
          event,
          statusWord(shownStatus(where.name, event)),
          withStep(
            `${isFolded(where) ? titleOf(where) : withHost} (${formatDuration(durationMs)})`,
            story.plan.labelOf(where),
          ),
          [
            // In a real run, the `changing` event has already listed the changes.
            ...(story.check ? changes.flatMap(changeLines) : []),
            ...(text === undefined ? [] : visible(text).trimEnd().split('\n')),
            ...(condition === undefined ? [] : [conditionLine(condition)]),
            ...outputOf(event, verbose),
            ...report.message,
            ...(report.hint === undefined ? [] : [`→ ${report.hint}`]),
          ],
        );
      }
      case 'waiting':
        return line(event, 'waiting', oneLine(event.message));
      case 'warning': {
        const [first = '', ...more] = visible(event.message).trim().split('\n');
        return event.message === IDENTITY_ANNOUNCEMENT ? '' : line(event, 'warning', first, more);
      }
      case 'run-ended':
        return `\n${renderSummary(story, event, { isBrief })}`;
      default:
        return unreachable(event);
    }
  };

  const phases = new PhaseFilter(detail);
  let nowMs = 0;
  const print = (text: string): void => {
    write(text);
    if (text !== '') life.noteOutput(nowMs);
  };
  const life = new Heartbeat((atMs, activity) => {
    nowMs = atMs;
    print(line({ atMs }, 'working', activity));
  });
  const folding = new HostFolding(show, print);
  return {
    quiet(ask) {
      life.stop();
      return ask();
    },
    event(event) {
      nowMs = event.atMs;
      story.update(event);
      if (event.type === 'task-started') taskStartMs.set(event.task, event.atMs);
      const phase = phases.begunBy(event);
      if (phase !== undefined) print(line(event, 'phase', oneLine(phase)));
      if (phases.shows(event)) folding.event(event);
      life.event(event);
    },
  };
}
