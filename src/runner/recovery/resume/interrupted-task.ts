import { ONLY_STATUS } from '../../../core/commands/choice.ts';
import { executionKey, isNamedIn, nameWithItems, type Where } from '../../../core/event.ts';
import { Failure } from '../../../core/failure.ts';
import { Semaphore } from '../../../core/limits/parallel.ts';
import type { InterruptedChange } from '../../../core/recorded-run.ts';
import type { RunContext } from '../../interpreter/run-context.ts';
import type { RunDeps } from '../../run-deps.ts';
import { withAnswers } from './advice/way.ts';

/** The user's answer about an interrupted task that must run only once. */
interface Decision {
  readonly decision: 'done' | 'again';
  readonly how: 'typed' | '--assume-done' | '--repeat';
}

/** The user's answers about interrupted tasks that must run only once. */
export class Decisions {
  readonly #byExecution = new Map<string, Decision>();
  /** Several hosts may need an answer at the same time. */
  readonly #promptMutex = new Semaphore(1);
  readonly #run: RunContext;

  constructor(run: RunContext) {
    this.#run = run;
  }

  /** Takes over the answers that were given in the dry run. */
  adopt(other: Decisions): void {
    for (const [execution, decision] of other.#byExecution) this.#byExecution.set(execution, decision);
  }

  /** Asks once whether the task was completed. Throws Failure `outcome-unknown` if there is no answer. */
  async of(interrupted: InterruptedChange, where: Where): Promise<Decision['decision']> {
    const { deps, kind, emit } = this.#run;
    const key = executionKey(where);
    const decision = this.#byExecution.get(key) ?? (await askForDecision(interrupted, where, deps, this.#promptMutex));
    this.#byExecution.set(key, decision);
    if (!kind.predicts) emit({ type: 'decided', where, ...decision });
    return decision.decision;
  }
}

async function askForDecision(
  { begunAtMs }: InterruptedChange,
  where: Where,
  { options, prompts, resume, mask }: RunDeps,
  promptMutex: Semaphore,
): Promise<Decision> {
  if (isNamedIn(options.assumeDone, where)) return { decision: 'done', how: '--assume-done' };
  if (isNamedIn(options.repeat, where)) return { decision: 'again', how: '--repeat' };
  const at = new Date(begunAtMs).toISOString().replace(/\.\d+Z$/, 'Z');
  const message = `“${nameWithItems(where)}” on ${where.on} must run only once; it was started at ${at}, and its outcome is unknown`;
  const answer = await promptMutex.run(async () => await prompts.decide?.(mask(message), where));
  if (answer === 'done' || answer === 'again') return { decision: answer, how: 'typed' };
  const command = withAnswers(resume ?? 'quorate resume', options);
  throw new Failure('outcome-unknown', message, {
    note: 'check whether it was completed',
    choices: [
      { purpose: 'If it was', command: `${command} --assume-done ${where.task}`, continuesRun: true },
      { purpose: 'If it was not', command: `${command} --repeat ${where.task}`, continuesRun: true },
      ONLY_STATUS,
    ],
  });
}
