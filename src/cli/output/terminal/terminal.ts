import { type StampedEvent, unreachable, type View, type Where } from '../../../core/event.ts';
import type { Clock } from '../../../core/host.ts';
import type { Change } from '../../../core/module.ts';
import { renderMembership } from '../membership.ts';
import { renderPlannedChanges } from '../planned-changes.ts';
import { decisionText, recheckText, resumedLines } from '../resume.ts';
import { RunProgress } from '../run-progress.ts';
import { renderSummary } from '../summary.ts';
import { changeLine, countOf, formatDuration, isQuestion, oneLine, titleWithItem } from '../text/format.ts';
import { hostList } from '../text/host-ranges.ts';
import { painter } from '../text/paint.ts';
import { TaskBoard } from './board.ts';
import { showDryRun } from './dry-run.ts';
import { type Output, Screen } from './screen.ts';
import { asciiMarks, unicodeMarks } from './task-lines.ts';
import { endOf, recalledEnd } from './task-state.ts';

export interface TerminalOptions {
  readonly colour: boolean;
  readonly clock: Clock;
  /** False if the terminal supports only ASCII. */
  readonly unicode?: boolean;
  /** Renders the differences of a change; absent without `--diff`. */
  readonly patch?: (change: Change) => readonly string[];
  /** The number of `-v` options. */
  readonly verbose?: number;
}

export interface TerminalView extends View {
  /** Draws the current state, then leaves the terminal to `ask`. */
  quiet<T>(ask: () => Promise<T>): Promise<T>;
  close(): Promise<void>;
}

const FOOTER = 'Ctrl-C stops after this step; a second one stops at once';

/**
 * Shows a run at a terminal: completed tasks above the current ones. listr2 only displays; the events drive everything.
 */
export function terminalView(
  out: Output,
  { colour, clock, unicode = true, patch, verbose = 0 }: TerminalOptions,
): TerminalView {
  const paint = painter(colour);
  const screen = new Screen(
    out,
    clock,
    { paint, marks: unicode ? unicodeMarks : asciiMarks, ...(patch ? { patch } : {}) },
    FOOTER,
  );
  const boards = new Map<string, TaskBoard>();
  const open = new Set<TaskBoard>();
  const story = new RunProgress();
  let alone = false;
  /** An error while listr2 was drawing. The next event throws it, so that this view is not used any more. */
  let broken: unknown;

  const begin = (key: string, name: string, within: readonly string[], hosts: readonly string[], nowMs: number) => {
    // The items are already shown above, at the include.
    const board = new TaskBoard(screen, oneLine(name), within.length, alone, hosts, nowMs);
    boards.set(key, board);
    open.add(board);
    void board.run
      .catch((error: unknown) => {
        broken ??= error;
      })
      .then(() => {
        open.delete(board);
        // Otherwise each task would keep the rows of all its hosts until the end of the run.
        if (boards.get(key) === board) boards.delete(key);
      });
    return board;
  };
  /** Returns the board of an execution, or creates one if the task was not started, as for a skipped include. */
  const boardOf = (where: Where): TaskBoard => {
    const board = boards.get(keyOf(where));
    if (board?.has(where.host)) return board;
    return begin(keyOf(where), where.name, where.within, [where.host], clock.now());
  };
  /** Resolves when listr2 has reported the end of all ended tasks to the renderer. */
  const settled = () => Promise.allSettled([...open].filter(board => board.ended).map(board => board.run));

  const show = (event: StampedEvent): void => {
    switch (event.type) {
      case 'run-started': {
        const inputs = Object.entries(event.inputs).map(
          ([name, value]) => `  ${name} = ${oneLine(JSON.stringify(value))}`,
        );
        const how = event.check ? '  check mode' : '';
        const title = `${paint('bold', event.playbook)}  ${paint('dim', event.run)}${paint('cyan', how)}`;
        screen.say([title, ...inputs.map(input => paint('dim', input)), ''].join('\n'));
        break;
      }
      case 'resumed': {
        const title = `${paint('bold', event.playbook)}  ${paint('dim', event.run)}${paint('cyan', '  resumed')}`;
        screen.say([title, ...resumedLines(event).map(text => paint('dim', `  ${text}`)), ''].join('\n'));
        break;
      }
      case 'recalled':
        // A task that runs again is shown when it ends.
        if (!event.again) boardOf(event.where).end(event.where, recalledEnd(event));
        break;
      case 'decided':
        // What the hosts' records tell needs no attention: it shows as the result of the task.
        if (event.how !== 'record') screen.say(`  ${paint('yellow', decisionText(event))}\n`);
        break;
      case 'dry-run':
        showDryRun(screen, event.at);
        break;
      case 'membership':
        if (event.moment === 'before') screen.say(`\n${renderMembership(event.view, paint)}`);
        break;
      case 'planned-changes':
        screen.say(
          `\n${paint('bold', 'Planned changes')}\n${renderPlannedChanges(event.steps, { paint, columns: screen.look.columns })}`,
        );
        break;
      case 'confirmed':
        if (event.how !== 'typed') screen.say(`confirmed by ${event.how}: ${countOf(event.to.length, 'step')}\n`);
        break;
      case 'play-started':
        alone = event.hosts.length === 1;
        screen.say(`\n${paint('bold', oneLine(event.name))}  ${paint('dim', hostList(event.hosts))}\n`);
        break;
      case 'include-entered': {
        const depth = ' '.repeat(2 * Math.max(1, event.within.length));
        screen.say(`${depth}${paint('bold', titleWithItem(event.name, event.within))}\n`);
        break;
      }
      case 'task-started':
        begin(keyOf(event), event.name, event.within, event.hosts, event.atMs);
        break;
      case 'progress': {
        const { text, fraction } = event.progress;
        const wait = fraction === undefined ? {} : { fraction };
        boardOf(event.where).waits(event.where.host, text, wait);
        break;
      }
      case 'retry': {
        const { attempt, attempts, waitMs, because } = event;
        const text = `${because}; try ${attempt + 1} of ${attempts}`;
        const wait = { untilMs: event.atMs + waitMs };
        boardOf(event.where).waits(event.where.host, text, wait);
        break;
      }
      case 'judged':
        boardOf(event.where).row(event.where.host)?.verdicts.push(event.verdict);
        break;
      case 'changing': {
        const doing = isQuestion(event.where.name) ? 'running' : 'making the change';
        const text = `${doing}: ${event.changes.map(changeLine).join('; ')}`;
        boardOf(event.where).waits(event.where.host, text, {});
        break;
      }
      case 'cluster-changed':
      case 'rechecked':
        screen.say(`${paint('yellow', recheckText(event))}\n`);
        break;
      case 'seen':
      case 'watching':
        break;
      case 'settling': {
        const text = `waiting for the change to take effect, at most ${formatDuration(event.limitMs)}`;
        boardOf(event.where).waits(event.where.host, text, { sinceMs: event.atMs });
        break;
      }
      case 'ended':
        boardOf(event.where).end(event.where, endOf(event, verbose));
        break;
      case 'warning':
        screen.say(`  ${paint('yellow', `warning: ${oneLine(event.message)}`)}\n`);
        break;
      case 'run-ended':
        for (const board of open) board.stop(event.atMs);
        screen.say(`\n${renderSummary(story, event, { paint, columns: screen.look.columns })}`);
        break;
      default:
        unreachable(event);
    }
  };

  return {
    event(event) {
      if (broken !== undefined) throw broken;
      story.update(event);
      if (event.type !== 'dry-run') screen.busy('');
      show(event);
    },
    async quiet(ask) {
      await settled();
      screen.pause();
      try {
        return await ask();
      } finally {
        screen.resume();
      }
    },
    async close() {
      for (const board of open) board.stop(clock.now());
      await settled();
      screen.close();
    },
  };
}

function keyOf({ task, within }: Pick<Where, 'task' | 'within'>): string {
  return JSON.stringify([task, within]);
}
