// The questions of `--step` at a terminal.
import type { StampedEvent, View } from '../../core/event.ts';
import type { RunCommandOptions } from '../../core/run-options.ts';
import { canAsk, forConfirmation } from '../../io/ask.ts';
import { type Io, wantsColour } from '../../io/io.ts';
import type { StepPrompts } from '../../runner/run-deps.ts';
import { painter } from '../output/text/paint.ts';
import { withVisibleText } from '../output/text/visible-events.ts';
import { changesOf } from '../report/changes.ts';
import { type Commit, commitsOf } from '../report/commits.ts';
import { reviewLines, type StepLayout, stepLines } from './lines.ts';

const QUESTION = 'Make this change? Type yes, no, or continue without more questions: ';

/** Says why `--step` cannot be used, and returns false, if there is no terminal for its questions. */
export function checkStepTerminal(io: Io, options: Pick<RunCommandOptions, 'step' | 'yes' | 'json'>): boolean {
  if (!options.step || canAsk(forConfirmation(io, options))) return true;
  io.err.write(
    'quorate: --step asks before each change, but there is no terminal. Run it at one, or leave --step out\n',
  );
  return false;
}

/** Follows a run, and tells what the platform has done that the user has not been shown yet. */
export class CommitNews implements View {
  readonly #events: StampedEvent[] = [];
  readonly #shown = new Map<number, string>();

  event(event: StampedEvent): void {
    if (['judged', 'changing', 'settling', 'ended', 'configured', 'service-log'].includes(event.type))
      this.#events.push(event);
  }

  take(): { readonly platform: string | undefined; readonly commits: readonly Commit[] } {
    const { of, rows = [] } = commitsOf(this.#events, changesOf(this.#events)) ?? {};
    // The time for which something has been missing grows with each look at the log.
    const gistOf = ({ logged, differences }: Commit): string => [logged, differences].join().replace(/within \d+/g, '');
    const commits = rows.filter((row, index) => this.#shown.get(index) !== gistOf(row));
    for (const [index, row] of rows.entries()) this.#shown.set(index, gistOf(row));
    return { platform: of, commits };
  }
}

interface StepTerminal {
  readonly io: Io;
  readonly allowed: readonly string[] | undefined;
  readonly news: CommitNews;
  /** Runs the work while the progress of the run is not drawn. */
  inPeace<T>(work: () => Promise<T>): Promise<T>;
  /** Asks for a line. Throws `Cancelled` at Ctrl-C. */
  readLine(text: string): Promise<string>;
}

export function stepPrompts({ io, allowed, news, inPeace, readLine }: StepTerminal): StepPrompts {
  const layout = (): StepLayout => {
    return { paint: painter(wantsColour(io.out, io.env)), columns: io.out.columns || 80, allowed };
  };
  const print = (lines: readonly string[]): void => {
    if (lines.length > 0) io.out.write(`\n${lines.join('\n')}\n`);
  };
  return {
    ask: step =>
      inPeace(async () => {
        print(stepLines(withVisibleText(step), layout()));
        for (let text = QUESTION; ; text = 'Type the full word: yes, no or continue: ') {
          const answer = (await readLine(text)).trim().toLowerCase();
          if (answer === 'yes' || answer === 'no' || answer === 'continue') return answer;
        }
      }),
    review: members => inPeace(async () => print(reviewLines(withVisibleText({ members, ...news.take() }), layout()))),
  };
}
