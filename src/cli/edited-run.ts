// Shows what has changed since a run began, and lets the user decide where its resume begins.

import { writeChoice } from '../core/commands/choice.ts';
import { Cancelled } from '../core/failure.ts';
import { visibleLine, visibleText } from '../core/visible.ts';
import { askYesNo } from '../io/ask-yes-no.ts';
import type { Io } from '../io/io.ts';
import { type Difference, detailsOf, titleOf } from '../project/run/changed-files.ts';
import type { Reach } from '../runner/recovery/resume/advice/after-edits.ts';
import { choiceOf, noteOnKeeping, type Way } from '../runner/recovery/resume/advice/way.ts';
import { InvalidStart } from '../runner/recovery/resume/named-steps.ts';
import type { Answers } from '../runner/run-deps.ts';
import { adviceLines } from './output/ending/advice-lines.ts';
import { wrap } from './output/text/columns.ts';
import { unpainted } from './output/text/paint.ts';

export interface FoundEdits {
  readonly command: 'resume' | 'undo';
  /** The command without any answers. */
  readonly line: string;
  readonly given: Answers;
  readonly differences: readonly Difference[];
  /** The changed files that only tasks read, and whose earlier text is unknown. */
  readonly localFiles: readonly string[];
  /** Undefined if the edit changes no completed task. */
  readonly reach: Reach | undefined;
}

/**
 * Returns the answers with which the run goes on. If they are missing and there is no terminal, it prints the choices and
 * returns undefined. Throws `Cancelled` if the user declines.
 */
export async function confirmEdits(io: Io, run: FoundEdits, stop: AbortSignal): Promise<Answers | undefined> {
  const { given, reach } = run;
  const isSettled = !reach && (given.acceptChanges || run.command === 'resume');
  printDifferences(io, run, isSettled);
  if (isSettled) return given;
  const wrapped = (text: string): string =>
    wrap(visibleLine(text), io.err.isTTY ? io.err.columns : Number.POSITIVE_INFINITY).join('\n');
  if (reach) io.err.write(`${wrapped(`quorate: ${reach.description} [plan-changed]`)}\n`);
  // The results cannot be matched anew in the part of the run that `--from` leaves alone.
  const keep = reach?.keep?.answers.realignAt && given.from !== undefined ? undefined : reach?.keep;
  const back = reach?.back instanceof InvalidStart ? [] : (reach?.back ?? []);
  if (given.acceptChanges && keep) {
    const otherwise = back[0] && `--from ${back[0].answers.from} would run them again`;
    const kept = ['the completed tasks keep what they did', keep.drawback && `the resume ${keep.drawback}`, otherwise];
    io.err.write(`${wrapped(`quorate: ${kept.filter(Boolean).join('; ')}`)}\n`);
    return { ...given, ...keep.answers };
  }
  if (reach?.back instanceof InvalidStart)
    io.err.write(`${wrapped(`quorate: the resume cannot go back: ${reach.back.message}`)}\n  → ${reach.back.note}\n`);
  const ordered = reach?.prefersBack ? [back, keep ?? []] : [keep ?? [], back];
  const offered = reach ? ordered.flat() : [{ purpose: 'To undo with the edit', answers: {} }];
  if (offered.length === 0) return undefined;
  const ways = offered.map(way => ({ ...way, answers: { ...way.answers, acceptChanges: true } }));
  for (const way of ways) {
    const answer = await askYesNo(io, wrapped(questionOf(way, run)), stop);
    if (answer === true) return withMoreAnswers(given, way.answers);
    if (answer === undefined) {
      const choices = ways.map(one => writeChoice(choiceOf(one, run.line, given)));
      const lines = adviceLines({ note: noteOnKeeping(ways), choices }, unpainted, Number.POSITIVE_INFINITY);
      io.err.write(`${lines.join('\n')}\n`);
      return undefined;
    }
  }
  throw new Cancelled('interrupted by the user');
}

function printDifferences(io: Io, { differences, localFiles, reach }: FoundEdits, isSettled: boolean): void {
  const names = [...differences.map(titleOf), ...localFiles].join(', ');
  const code = isSettled || reach ? '' : ' [plan-changed]';
  if (names) io.err.write(`quorate: changed since the run began: ${visibleLine(names)}${code}\n`);
  for (const difference of differences) io.err.write(visibleText(detailsOf(difference)));
}

function questionOf(way: Way, { command }: FoundEdits): string {
  if (command === 'undo') return 'Undo with the current version?';
  const { cost } = choiceOf(way, '');
  const question = way.answers.from === undefined ? 'Resume, and leave the completed tasks as they are' : way.purpose;
  return cost ? `${question}? That ${cost}.` : `${question}?`;
}

function withMoreAnswers(given: Answers, more: Answers): Answers {
  const start = more.from === undefined ? {} : { onlyFailed: false };
  const ofBoth = (list: 'assumeDone' | 'repeat'): readonly string[] => [...(given[list] ?? []), ...(more[list] ?? [])];
  return { ...given, ...start, ...more, assumeDone: ofBoth('assumeDone'), repeat: ofBoth('repeat') };
}
