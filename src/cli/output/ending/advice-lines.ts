import { type Advice, asSentence, type WrittenAdvice } from '../../../core/commands/advice.ts';
import { introduce, type WrittenChoice } from '../../../core/commands/choice.ts';
import { wrap } from '../text/columns.ts';
import { oneLine } from '../text/format.ts';
import type { Paint } from '../text/paint.ts';

export function adviceLines(
  { note, choices, lastResort }: Omit<Advice, 'choices'> & Pick<WrittenAdvice, 'choices'>,
  paint: Paint,
  columns: number,
): readonly string[] {
  const words = (text = ''): readonly string[] =>
    text ? sentence(/[.?]$/.test(text) ? text : `${text}.`, columns) : [];
  return [...words(note), ...choices.flatMap(choice => choiceLines(choice, paint, columns)), ...words(lastResort)];
}

/** Renders a choice. Its command stands alone on its line, and is never broken, so that it can be pasted. */
export function choiceLines(choice: WrittenChoice, paint: Paint, columns: number): readonly string[] {
  return [...sentence(`${introduce(choice)}:`, columns), `  ${paint('bold', oneLine(choice.command))}`];
}

const sentence = (text: string, columns: number): readonly string[] => wrap(asSentence(oneLine(text)), columns);
