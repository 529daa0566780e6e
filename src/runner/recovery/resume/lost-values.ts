// Finds out, before a resume changes anything, whether its remaining tasks need a hidden value that is lost. A blind
// pass restores the recorded results, and then evaluates the expressions of each step that may still run.

import type { Choice } from '../../../core/commands/choice.ts';
import { isNamedIn } from '../../../core/event.ts';
import { Failure, ValueLost } from '../../../core/failure.ts';
import { hostsOf, type Plan } from '../../../core/plan.ts';
import type { LostValue } from '../../../core/value.ts';
import { faultOf } from '../../interpreter/fault.ts';
import { LoopChanged } from '../../interpreter/state/recorded-loops.ts';
import { runPlays } from '../../interpreter/steps/run-plays.ts';
import { byPosition } from '../../journal/positions.ts';
import type { Assemble, PassParts } from '../pass-parts.ts';
import { choiceOf, goingBackIn, withAnswers } from './advice/way.ts';
import { openDoubts } from './doubted-changes.ts';

/**
 * Marks tasks for repetition if their lost values are still needed. Throws Failure `outcome-unknown` if the user must
 * allow that.
 */
export async function planRepeatsForLostValues(plan: Plan, parts: PassParts, assemble: Assemble): Promise<void> {
  const { recordedRun, options, resume = 'quorate resume' } = parts.pass.deps;
  const { repeatedTasks } = parts.resumption;
  if (!recordedRun) return;
  const results = [...recordedRun.ended, ...(recordedRun.former ?? [])];
  const hasHiddenResults = results.some(({ withheld, status }) => withheld && status !== 'skipped');
  if (!hasHiddenResults && !recordedRun.loopLengths?.size) return;
  const isNamed = (origin: LostValue['origin']): boolean => isNamedIn(options.repeat, origin);
  // If executions of a task were interrupted or are in doubt, `--repeat` means only those, unless others' values are needed.
  const unsettled = new Set(
    [...recordedRun.interrupted, ...openDoubts(recordedRun.changes)].map(({ where }) => where.task),
  );
  for (const { where } of recordedRun.ended)
    if (isNamed(where) && !unsettled.has(where.task)) repeatedTasks.add(where.task);

  const needed: LostValue[] = [];
  let lost = await findNeededValue(plan, parts, assemble);
  while (lost && !repeatedTasks.has(lost.origin.task)) {
    repeatedTasks.add(lost.origin.task);
    if (!lost.isRepeatable && !isNamed(lost.origin)) needed.push(lost);
    lost = await findNeededValue(plan, parts, assemble);
  }
  if (needed.length === 0) return;
  const command = withAnswers(resume, options, { repeat: needed.map(({ origin }) => origin.task) });
  const values = needed.map(({ dependsOn }) => dependsOn);
  const message = `the remaining tasks need a hidden value that is lost: ${values.join(' and ')}`;
  const repeating = { command, continuesRun: true } as const;
  if (needed.some(({ outdatedBy }) => outdatedBy !== undefined)) {
    const note =
      'the journal keeps no secrets, and the task would now see the present value. If the remaining tasks need the earlier one, finish their work by hand';
    throw lostValue(message, note, [{ ...repeating, purpose: 'Only if the present one is right for them' }]);
  }
  const [first = { task: '' }] = needed.map(({ origin }) => origin).toSorted((a, b) => byPosition(a.task, b.task));
  const back = goingBackIn(recordedRun, first.task);
  const choices = [
    choiceOf(
      { purpose: 'If the completed tasks must get the same value as the remaining ones', ...back },
      resume,
      options,
    ),
    { ...repeating, purpose: 'If they may keep the old one', replacesRun: true as const },
  ];
  throw lostValue(message, 'the journal keeps no secrets', choices);
}

function lostValue(message: string, note: string, choices: readonly Choice[]): Failure {
  return new Failure('outcome-unknown', message, { note, choices });
}

async function findNeededValue(plan: Plan, parts: PassParts, assemble: Assemble): Promise<LostValue | undefined> {
  const { deps, connections } = parts.pass;
  const emit = (): void => {};
  const kind = { name: 'lost-values', predicts: true } as const;
  const { pass } = assemble({ ...deps, emit }, { kind, hosts: hostsOf(plan), connections, emit });
  const thrown = await runPlays(plan, pass).then(() => undefined, faultOf);
  const failures = [thrown, pass.halted(false), ...pass.failedHosts.values()].map(fault => fault?.failure);
  for (const failure of failures) if (failure instanceof LoopChanged) throw failure;
  return failures.find(failure => failure instanceof ValueLost)?.lost;
}
