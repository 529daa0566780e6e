import { visibleText } from '../core/visible.ts';
import { ask, canAsk } from '../io/ask.ts';
import { askYesNo } from '../io/ask-yes-no.ts';
import type { Io } from '../io/io.ts';
import type { Prompts } from '../runner/run-deps.ts';
import type { Shown } from './views.ts';

/**
 * Asks for confirmation at a terminal. The planned changes are already shown above the question. `quiet` keeps the view
 * from drawing over it. Throws `Cancelled` on Ctrl-C.
 */
export function terminalPrompts(io: Io, { quiet, noteDeclined }: Shown, stop: AbortSignal): Prompts {
  if (!canAsk(io)) return {};
  const question = (text: string): Promise<string> =>
    quiet(async () => (await ask(io, visibleText(text), { stop })) ?? '');
  return {
    async ask(steps) {
      const what = steps.length === 1 ? 'this step' : `these ${steps.length} steps`;
      const isConfirmed = await quiet(async () => (await askYesNo(io, `\nGo ahead with ${what}?`, stop)) ?? false);
      if (!isConfirmed) noteDeclined?.();
      return isConfirmed;
    },
    prompt: text => question(`${text} (press Enter to continue): `),
    async decide(what) {
      for (;;) {
        const answer = (await question(`${what}.\nWas it completed? Type done, again or stop: `)).trim().toLowerCase();
        if (answer === 'done' || answer === 'again' || answer === 'stop') return answer;
      }
    },
  };
}
