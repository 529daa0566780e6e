import { executionKey } from '../../../core/event.ts';
import { Failure } from '../../../core/failure.ts';
import type { InterruptedChange } from '../../../core/recorded-run.ts';
import type { AttemptContext } from '../../interpreter/tasks/attempt-context.ts';
import type { Decision } from './resume-state.ts';

/**
 * Asks whether an interrupted task that must run only once was completed. The answer from the dry run also applies to
 * the real run. Throws Failure `outcome-unknown` if there is no answer.
 */
export async function askWhetherCompleted(interrupted: InterruptedChange, attempt: AttemptContext): Promise<boolean> {
  const { runState, where } = attempt;
  const key = executionKey(where);
  const decision = runState.decisions.get(key) ?? (await askForDecision(interrupted, attempt));
  runState.decisions.set(key, decision);
  if (!runState.check) runState.emit({ type: 'decided', where, ...decision });
  return decision.decision === 'done';
}

async function askForDecision(
  { begunAtMs }: InterruptedChange,
  { runState, where }: AttemptContext,
): Promise<Decision> {
  const { options, prompts, resume } = runState.deps;
  const isNamed = (names: readonly string[] = []) => names.includes(where.task) || names.includes(where.name);
  if (isNamed(options.assumeDone)) return { decision: 'done', how: '--assume-done' };
  if (isNamed(options.repeat)) return { decision: 'again', how: '--repeat' };
  const at = new Date(begunAtMs).toISOString().replace(/\.\d+Z$/, 'Z');
  const items = [...where.within, ...(where.item === undefined ? [] : [where.item])];
  const name = items.length === 0 ? where.name : `${where.name} (${items.join(', ')})`;
  const message = `“${name}” on ${where.on} must run only once; it was started at ${at}, and its outcome is unknown`;
  // Several hosts may need an answer at the same time: ask one question after the other.
  const turn = await runState.promptTurns.acquire();
  const answer = await prompts.decide?.(runState.deps.mask(message), where).finally(turn.release);
  if (answer === 'done' || answer === 'again') return { decision: answer, how: 'typed' };
  const command = resume ?? 'quorate resume';
  throw new Failure('outcome-unknown', message, {
    hint: `check whether it was completed; then run ${command} --assume-done ${where.task} if it was, or ${command} --repeat ${where.task} if not`,
  });
}
