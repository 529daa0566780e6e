import { ask } from './ask.ts';
import type { Io } from './io.ts';

/**
 * Asks a question until the answer is `yes` or `no`, typed in full: an accidental `y` must not change a cluster, and a
 * typo must not discard the result of the dry run. Returns undefined without a terminal. Throws `Cancelled` as `ask`
 * does.
 */
export async function askYesNo(io: Io, question: string, stop?: AbortSignal): Promise<boolean | undefined> {
  let text = `${question} Type yes or no: `;
  for (;;) {
    const answer = await ask(io, text, stop ? { stop } : {});
    if (answer === undefined) return undefined;
    const word = answer.trim().toLowerCase();
    if (word === 'yes' || word === 'no') return word === 'yes';
    text = 'Type the full word: yes to continue, no to stop: ';
  }
}
