import { describeLosses } from '../core/events/losses.ts';
import { Failure } from '../core/failure.ts';
import type { PlannedChange } from '../core/guard.ts';
import type { RunCommandOptions } from '../core/run-options.ts';
import { visibleText } from '../core/visible.ts';
import { timeOf } from '../diagnosis/words.ts';
import { earlierRuns } from '../history/recorded-runs.ts';
import { lastReinstallation, wipedHosts } from '../history/reinstallations.ts';
import { stateDirectory } from '../history/state.ts';
import { ask, canAsk, forConfirmation } from '../io/ask.ts';
import { askYesNo } from '../io/ask-yes-no.ts';
import type { Interrupts, Io } from '../io/io.ts';
import type { Prompts } from '../runner/run-deps.ts';
import { stepPrompts } from './step/prompts.ts';
import type { RunViews } from './views.ts';

/** The time that a reader such as `tee` gets to print the log so far, so that the question comes after it. */
const READER_MS = 200;
const AFTER_HANG_UP = 'Once confirmed, the run goes on even if this terminal is closed or cut off.';
const STEP_BY_STEP = 'The run asks again before each change, and stops there if this terminal is gone.';

/**
 * Asks the questions of a run at a terminal. `quiet` keeps the view from drawing over them. Each throws `Cancelled` on
 * Ctrl-C, and once the terminal is gone.
 */
export function terminalPrompts(
  caller: Io,
  { quiet, changesToConfirm, news }: RunViews,
  {
    options,
    interrupts,
  }: { readonly options: Pick<RunCommandOptions, 'yes' | 'json' | 'allow'>; readonly interrupts: Interrupts },
): Prompts {
  const io = forConfirmation(caller, options);
  if (!canAsk(io)) {
    const isPipedUnderSudo = io.input.isTTY && io.env.SUDO_USER !== undefined && !options.yes && !options.json;
    return isPipedUnderSudo ? { ask: refuseUnderSudo } : {};
  }
  const stop = AbortSignal.any([interrupts.stop, interrupts.hangUp ?? interrupts.stop]);
  const isRedirected = io.out !== caller.out;
  const inPeace = <T>(work: () => Promise<T>): Promise<T> =>
    quiet(async () => {
      if (isRedirected) await io.clock.sleep(READER_MS, stop);
      return await work();
    });
  const readLine = async (text: string, secret = false): Promise<string> =>
    (await ask(io, visibleText(text), { secret, stop })) ?? '';
  const question = (text: string, secret = false): Promise<string> => inPeace(() => readLine(text, secret));
  return {
    ...(news && { step: stepPrompts({ io, allowed: options.allow, news, inPeace, readLine }) }),
    async ask(steps) {
      const text = visibleText(await confirmationText(io, steps, news ? STEP_BY_STEP : AFTER_HANG_UP));
      const isConfirmed = await inPeace(() => askYesNo(io, changesToConfirm(steps, io.out) + text, stop));
      if (isConfirmed) interrupts.outliveTerminal?.();
      return isConfirmed === true;
    },
    prompt(text, { needsAnswer, isSecret } = {}) {
      if (isSecret) return question(`${text} (the answer is hidden): `, true);
      return question(needsAnswer ? `${text}: ` : `${text} (press Enter to continue): `);
    },
    async decide(what) {
      for (;;) {
        const answer = (await question(`${what}.\nWas it completed? Type done, again or stop: `)).trim().toLowerCase();
        if (answer === 'done' || answer === 'again' || answer === 'stop') return answer;
      }
    },
  };
}

/** With `use_pty`, sudo starts a piped command in the background of its own terminal, where no answer arrives. */
async function refuseUnderSudo(): Promise<never> {
  throw new Failure('not-confirmed', 'the run cannot ask, because sudo keeps the terminal from a command in a pipe', {
    choices: [{ purpose: 'Put the pipe inside sudo', command: "sudo sh -c 'quorate … | tee FILE'", replacesRun: true }],
  });
}

async function confirmationText(io: Io, steps: readonly PlannedChange[], outlook: string): Promise<string> {
  const lines = [outlook];
  const wiped = [...new Set(steps.flatMap(({ verdict }) => wipedHosts(verdict)))];
  for (const host of wiped) {
    const atMs = await lastReinstallation(host, earlierRuns(stateDirectory(io)));
    if (atMs === undefined) continue;
    lines.push(`quorate has reinstalled ${host} before, at ${timeOf(atMs)}.`);
  }
  const what = steps.length === 1 ? 'this step' : `these ${steps.length} steps`;
  const question = [`Go ahead with ${what}`, describeLosses(steps)].filter(Boolean).join(' to ');
  return [...lines, `${question}?`].join('\n');
}
