// A person on call who does what `quorate status` says and nothing else, until it finds nothing more.

import type { RunOutcome } from '../../../src/stage/stage.ts';
import type { Repair } from '../../faults/on-any-stage.ts';
import type { Stage } from './stage.ts';

export interface HealResult {
  /** The commands that were run, and `by hand: KIND` for each manual repair. */
  readonly steps: readonly string[];
  /** The advice that led to each repair. */
  readonly reasons: readonly string[];
  /** The commands that failed. A failure may lead on all the same, because it shows what is wrong. */
  readonly failed: readonly (RunOutcome & { readonly command: string })[];
}

const MAX_STEPS = 9;
const PAUSE_S = 2;
/** A repair may take a moment to show in the status. */
const MAX_PAUSES = 20;
const REFUSED = 6;

/** The faults really switch nodes off, so this step needs no action. */
const isPrecaution = step => step?.action.startsWith('make sure that') === true;

const firstCommand = (plan = []) => plan.find(step => !isPrecaution(step))?.command;

/** Data are saved before a choice, which is the cause. */
const savesData = step => step?.run?.playbook === 'snapshot-without-quorum';

const commandAfterPrecaution = ({ plan }) =>
  isPrecaution(plan[0]) || savesData(plan[0]) ? firstCommand(plan) : undefined;

/** Throws on a dead end, on a circle, and if a guard refuses an advised command. */
export async function heal(stage: Stage, repairs: readonly Repair[] = []): Promise<HealResult> {
  const open = new Set(repairs);
  const [steps, reasons]: [string[], string[]] = [[], []];
  const failed: HealResult['failed'][number][] = [];
  for (let pauses = 0; ;) {
    const report = await stage.status();
    const cause = report.causes.find(({ kind }) => !stage.noise.includes(kind));
    if (!cause) return { steps, reasons, failed };
    const stuck = (why: string): Error =>
      new Error(
        [`${why}: ${report.advice.reason}`, 'after:', ...steps, ...failed.map(({ said }) => said)].join('\n  '),
      );
    if (steps.length === MAX_STEPS) throw stuck('too many steps');

    const fitting = [...open].filter(
      ({ shownAs, node = '' }) => shownAs.includes(cause.kind) && cause.text.includes(node),
    );
    const actions = fitting.flatMap(({ apply }) => (typeof apply === 'function' ? [apply] : []));
    const isGivenUp = fitting.length > 0 && actions.length === 0;
    const command = isGivenUp ? firstCommand(report.fallback?.plan) : (cause.command ?? commandAfterPrecaution(report));
    if (command !== undefined && command !== steps.at(-1)) {
      steps.push(command);
      const ended = await stage.type(command);
      if (ended.exitCode !== 0) failed.push({ ...ended, command });
      if (ended.exitCode === REFUSED) throw stuck('refused');
    } else if (actions.length > 0) {
      steps.push(`by hand: ${cause.kind}`);
      reasons.push(report.advice.reason);
      for (const repair of fitting) if (repair.apply !== 'never comes back') open.delete(repair);
      for (const action of actions) await action(report);
    } else {
      pauses += 1;
      if (pauses > MAX_PAUSES) throw stuck('a dead end');
      await stage.pause(PAUSE_S);
      continue;
    }
    pauses = 0;
    await stage.settle();
  }
}
