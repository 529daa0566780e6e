import { IDENTITY_ANNOUNCEMENT, type PausableView, type StampedEvent, unreachable } from '../../../core/event.ts';
import { PlanTracker } from '../../../core/events/plan-tracker.ts';
import type { MembershipView } from '../../../core/guard.ts';
import type { Clock } from '../../../core/host.ts';
import { countOf } from '../../../core/units/count-of.ts';
import type { Json } from '../../../core/value.ts';
import { type Detail, shownInputs } from '../detail.ts';
import { causeOf } from '../ending/ending.ts';
import { memberNames, renderMembers } from '../membership.ts';
import { isRefused, renderPlannedChanges } from '../planned-changes.ts';
import { decisionText, recheckText, resumedLines, rewindText, undoText } from '../resume.ts';
import { RunProgress } from '../run-progress.ts';
import { stoppingLines } from '../stopping.ts';
import { renderSummary } from '../summary.ts';
import { changeLine, isQuestion, oneLine, shownVerdict, warningText } from '../text/format.ts';
import { hostList } from '../text/host-ranges.ts';
import { painter } from '../text/paint.ts';
import { showDryRun } from './dry-run.ts';
import { RunTree } from './run-tree.ts';
import { type Output, Screen } from './screen.ts';
import { asciiMarks, unicodeMarks } from './task-lines.ts';
import { endOf, recalledEnd } from './task-state.ts';

export interface TerminalOptions extends Detail {
  readonly colour: boolean;
  readonly clock: Clock;
  /** False if the terminal supports only ASCII. */
  readonly unicode?: boolean;
  /** Says what Ctrl-C does, if it does not stop the run. */
  readonly footer?: string;
  /** Fires at the first Ctrl-C. */
  readonly stop?: AbortSignal;
}

const FOOTER = 'Ctrl-C stops, but lets a change finish; a second one stops at once';

/** The events that put nothing on the screen after the first task, and so may lie between a failure and the ending. */
const UNSEEN: ReadonlySet<StampedEvent['type']> = new Set([
  'membership',
  'seen',
  'watching',
  'examined',
  'service-log',
  'block-unfinished',
] as const);

/** Shows a run at a terminal: the finished tasks, the confirmed plan, and the running tasks. */
export function terminalView(out: Output, options: TerminalOptions): Required<PausableView> {
  const { colour, clock, unicode = true, footer, stop, ...detail } = options;
  const { patch, brief, verbose = 0 } = detail;
  const paint = painter(colour);
  const screen = new Screen(out, clock, { paint, marks: unicode ? unicodeMarks : asciiMarks, patch }, footer ?? FOOTER);
  const tree = new RunTree(screen, clock, detail);
  const story = new RunProgress(new PlanTracker((step, state) => tree.plan?.set(step, state)));
  const answerCtrlC = (): void => screen.alert(() => stoppingLines(story));
  stop?.addEventListener('abort', answerCtrlC);
  const inputLines = (inputs: Readonly<Record<string, Json>>) =>
    shownInputs(inputs, detail).map(([name, value]) => paint('dim', `  ${name} = ${value}`));
  const layout = () => ({
    ...detail,
    paint,
    columns: screen.look.columns,
    rows: screen.rows,
    isBrief: brief !== undefined,
    writesIdentity: story.writesIdentity,
  });
  const title = ({ playbook, run }: { readonly playbook: string; readonly run: string }, how: string) =>
    `${paint('bold', brief?.playbook ?? playbook)}  ${paint('dim', run)}${paint('cyan', how)}`;

  /**
   * The members at the beginning. They wait for the dry run, because the ending of a run that it stops has them too. In
   * check mode, the whole run is that dry run.
   */
  let members: MembershipView | undefined;
  let hasReadMembers = false;
  const showMembers = (): void => {
    if (members) screen.say(`${brief ? '' : '\n'}${renderMembers(members, layout())}`);
    members = undefined;
  };

  const showPlan = (event: StampedEvent & { type: 'planned-changes' }): void => {
    tree.closePhase();
    if (story.check && story.failures.size > 0) members = undefined;
    // In check mode no question follows, so the plan may scroll.
    const rows = story.check ? undefined : screen.rows;
    const options = { ...layout(), ...event, rows, now: story.before?.quorumStatus };
    const isAccepted = !event.steps.some(step => isRefused(step, event.allowed ?? detail.allowed));
    const hasPresentRow = event.steps.some(({ verdict }) => verdict.before);
    // A usual plan then fits on 24 lines with its prompt.
    if (brief && !story.check && isAccepted && members && members.alarms === undefined && hasPresentRow) {
      screen.say(renderPlannedChanges(event.steps, { ...options, members: memberNames(members) }));
      members = undefined;
      return;
    }
    if (isAccepted) showMembers();
    screen.say(`\n${paint('bold', 'Planned changes')}\n${renderPlannedChanges(event.steps, options)}`);
  };

  const show = (event: StampedEvent): void => {
    switch (event.type) {
      case 'run-started': {
        tree.check = event.check;
        screen.say([title(event, event.check ? '  check mode' : ''), ...inputLines(event.inputs), ''].join('\n'));
        break;
      }
      case 'resumed': {
        const lines = resumedLines(event).map(text => paint('dim', `  ${text}`));
        screen.say([title(event, '  resumed'), ...inputLines(event.inputs), ...lines, ''].join('\n'));
        break;
      }
      case 'recalled':
        // A task that runs again is shown when it ends.
        if (!event.again) tree.end(event.where, recalledEnd(event));
        break;
      case 'decided':
        // A decision taken from the hosts' job records needs no message, because it appears as the task's result.
        if (event.how !== 'record') screen.say(`  ${paint('yellow', decisionText(event))}\n`);
        break;
      case 'rewound':
        screen.say(`  ${paint('yellow', rewindText(event))}\n`);
        break;
      case 'dry-run':
        showDryRun(screen, event.at, footer);
        if (event.hasFailed) members = undefined;
        break;
      case 'membership':
        if (event.moment === 'before' && !hasReadMembers) members = event.view;
        hasReadMembers = true;
        break;
      case 'planned-changes':
        showPlan(event);
        break;
      case 'confirmed':
        if (event.how !== 'typed') screen.say(`confirmed by ${event.how}: ${countOf(event.to.length, 'step')}\n`);
        break;
      case 'play-started':
        if (!story.check) showMembers();
        tree.beginPlay(event.hosts, story.plan.planned);
        screen.say(`\n${paint('bold', oneLine(event.name))}  ${paint('dim', hostList(event.hosts))}\n`);
        break;
      case 'include-entered':
        tree.enterInclude(event);
        break;
      case 'task-started':
        tree.beginTask(event, event.hosts, event.atMs);
        break;
      case 'progress': {
        const { text, ...wait } = event.progress;
        tree.waits(event.where, text, wait);
        break;
      }
      case 'retry': {
        const { attempt, attempts, waitMs, because } = event;
        tree.retries(event.where, attempt, attempts);
        tree.waits(event.where, because, { untilMs: event.atMs + waitMs });
        break;
      }
      case 'judged':
        tree.judged(event.where, shownVerdict(event.verdict, story.allowed ?? detail.allowed));
        break;
      case 'changing': {
        const doing = isQuestion(event.where.name) ? 'running' : 'making the change';
        tree.waits(event.where, `${doing}: ${event.changes.map(changeLine).join('; ')}`, {});
        break;
      }
      case 'cluster-changed':
      case 'rechecked':
        screen.say(`${paint('yellow', recheckText(event))}\n`);
        break;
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
        break;
      case 'undo':
        if (event.stage === 'started') screen.say(`${paint('yellow', undoText(event))}\n`);
        break;
      case 'settling':
        tree.waits(event.where, 'waiting for the change to take effect', {
          sinceMs: event.atMs,
          limitMs: event.limitMs,
        });
        break;
      case 'ended':
        tree.end(event.where, endOf(event, verbose));
        break;
      case 'waiting':
        tree.closePhase();
        screen.say(`  ${paint('dim', oneLine(event.message))}\n`);
        break;
      case 'warning':
        if (event.message === IDENTITY_ANNOUNCEMENT) break;
        screen.say(`  ${paint('yellow', warningText(event.message))}\n`);
        break;
      case 'run-ended':
        stop?.removeEventListener('abort', answerCtrlC);
        screen.alert(undefined);
        tree.release(causeOf(story, event)?.executions);
        tree.stop(event.outcome, event.atMs);
        if (story.check && event.outcome === 'done') showMembers();
        screen.sayLaidOut(`\n${renderSummary(story, event, layout())}`);
        break;
      default:
        unreachable(event);
    }
  };

  return {
    event(event) {
      tree.throwIfBroken();
      story.update(event);
      if (event.type !== 'dry-run') screen.busy('');
      if (!UNSEEN.has(event.type) && event.type !== 'run-ended') tree.release();
      show(event);
    },
    async quiet(ask) {
      showMembers();
      await tree.flush();
      screen.pause();
      try {
        return await ask();
      } finally {
        screen.resume();
      }
    },
    async close() {
      tree.stop('interrupted', clock.now());
      await tree.flush();
      screen.close();
    },
  };
}
