import { stepsOf } from '../../../core/plan.ts';
import { START_TIMEOUT } from '../../../core/platform/starting.ts';
import type { Source } from '../../../core/source.ts';
import { EVERY_NAME, type Template } from '../../../core/template.ts';
import type { Analysis } from '../analysis.ts';
import type { PlaybookState } from '../analyze-play.ts';
import type { CheckedPlay } from '../checked-play.ts';
import { CLUSTER_PARAM } from '../shipped/common-params.ts';

/**
 * Warns about handlers that no task notifies, and about unused params, vars and registers in the playbook's own file.
 * Names in a tasks file are exempt, because other playbooks may use them.
 */
export function warnOfUnused(
  analysis: Analysis,
  source: Source,
  plays: readonly CheckedPlay[],
  { used, registers, unnotified }: PlaybookState,
): void {
  for (const span of unnotified) {
    const hint = 'remove it, or name it in a `notify`';
    // The warning is minor if another playbook, or a task that was not read, may still notify the handler.
    const isMinor = span.source !== source || analysis.readsLater || analysis.lacksRoles;
    analysis.warning('unused-name', span, 'no task notifies this handler', { hint, isMinor });
  }
  // Files that were not read may use any name.
  if (used.has(EVERY_NAME) || analysis.readsLater || analysis.lacksRoles) return;
  const isUnused = (name: string, at: Source) => at === source && !used.has(name) && !name.startsWith('ansible_');
  for (const { name, span } of plays.flatMap(play => play.params)) {
    if (used.has(name) || name === CLUSTER_PARAM || name === START_TIMEOUT) continue;
    analysis.warning('unused-name', span, `the param \`${name}\` is never used`);
  }
  for (const [name, { span }] of plays.flatMap(varsIn)) {
    if (!isUnused(name, span.source)) continue;
    analysis.warning('unused-name', span, `the var \`${name}\` is never used`, { hint: 'remove it' });
  }
  for (const [name, span] of registers) {
    if (!isUnused(name, span.source)) continue;
    analysis.warning('unused-name', span, `the register \`${name}\` is never used`, { hint: 'remove `register`' });
  }
}

/** The vars of a play and of its steps, except those that are passed to roles. */
function varsIn({ vars, tasks, handlers }: CheckedPlay): readonly (readonly [string, Template])[] {
  const steps = [...stepsOf([...tasks, ...handlers])].filter(step => step.kind !== 'include' || !step.role);
  return [...vars, ...steps.flatMap(step => [...step.vars])];
}
