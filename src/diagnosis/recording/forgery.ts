// A recording may come from anybody, and its reader may type what `status` advises. Quoting is not enough to make that
// safe, because cmsh splits its argument at semicolons.

import { type StatusReport, statusReport } from '../report.ts';
import { parseRecording } from './recording.ts';
import { evidenceIn, isHostField, mapTexts, textsIn } from './texts.ts';

/** A name or an address. With a leading dash it would be an option, and with two dots a range of nodes. */
const HOST_NAME = /^(?!-|.*\.\.)[\p{L}\d_.:%@+-]{0,253}$/u;

/** The characters that end a command or begin another one, in a shell or in cmsh. */
const SPECIAL = /[;&|`$<>!\n\r]/g;

/** A character for private use, which marks the special characters of the file on their way into the advice. */
const MARK = '\uE000';
const MARK_IN_COMMAND = new RegExp(`\\b(ssh|cmsh:?|quorate) ((?!\\. ).){0,2000}${MARK}`);

/** Explains why the advice for a recording would not be safe to type. Returns undefined if it is. */
export function whyUnsafe(text: string): string | undefined {
  const evidence = evidenceIn(text);
  const wrong = textsIn(evidence).find(placed => isHostField(placed) && !HOST_NAME.test(placed.text));
  if (wrong) return `it is damaged: ${JSON.stringify(wrong.text.slice(0, 60))} cannot be the name of a host`;
  const marked = mapTexts(evidence, placed => placed.text.replace(SPECIAL, `${MARK}$&`));
  const parsed = parseRecording(JSON.stringify(marked));
  if ('why' in parsed) return parsed.why;
  const { situation, site, atMs } = parsed.value;
  return hasMarkedCommand(statusReport(situation, site, atMs))
    ? 'it is damaged: one of its values would put special characters into an advised command'
    : undefined;
}

function hasMarkedCommand({ causes, plan, fallback }: StatusReport): boolean {
  return [...causes, ...plan, ...(fallback?.plan ?? [])].some(
    ({ command = '', hint = '', hintParts = [] }) =>
      [command, ...hintParts.flatMap(({ commands }) => commands)].join().includes(MARK) || MARK_IN_COMMAND.test(hint),
  );
}
