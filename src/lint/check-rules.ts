import type { Diagnostic } from '../core/diagnostic.ts';
import type { Inventory } from '../core/inventory.ts';
import type { TaskSequences } from '../language/analysis/occurrences/task-order.ts';
import { taskCodes } from './procedure/findings.ts';
import { checkProcedures } from './procedure/follow.ts';
import { diagnosticOf } from './rule.ts';
import { rules } from './rules.ts';

const inOrder = [...rules.filter(rule => !rule.afterOthers), ...rules.filter(rule => rule.afterOthers)];

/**
 * Runs the procedure checks and all rules, skipping calls of shipped procedures. Procedure checks run only if every
 * task was understood (`isWhole`).
 */
export function checkRules(
  sequences: TaskSequences,
  inventory: Inventory | undefined,
  isWhole = true,
  isForAnsible: () => boolean = () => false,
): readonly Diagnostic[] {
  const inProcedures = isWhole ? checkProcedures(sequences, inventory) : [];
  const reported = new Set(
    inProcedures.filter(({ diagnostic }) => taskCodes.some(code => code === diagnostic.code)).map(({ task }) => task),
  );
  const ofRules = inOrder.flatMap(rule => {
    const found = [...rule.check({ sequences, inventory })].filter(
      ({ occurrence }) => !occurrence.isCalled && !(rule.afterOthers && reported.has(occurrence.task)),
    );
    for (const { occurrence } of found) reported.add(occurrence.task);
    return found.map(finding => {
      const { hint, hintForAnsible } = finding;
      return diagnosticOf(rule, { ...finding, hint: hintForAnsible && isForAnsible() ? hintForAnsible : hint });
    });
  });
  return [...inProcedures.map(({ diagnostic }) => diagnostic), ...ofRules];
}
