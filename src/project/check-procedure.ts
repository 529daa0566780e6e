import { type Diagnostic, hasErrors } from '../core/diagnostic.ts';
import type { PlaybookOptions } from '../core/run-options.ts';
import type { Io } from '../io/io.ts';
import { printDiagnostics } from '../io/print-diagnostics.ts';
import { needsConfirmation } from '../runner/dry-run/guarded-tasks.ts';
import type { LoadedPlan } from './run/loaded-plan.ts';

/**
 * Before a dry run, prints the problems that lint finds by tracing the playbook's steps. The dry run alone would miss
 * many of them, because it assumes that every wait ends. Returns false if the playbook must not run.
 */
export async function checkProcedure(
  io: Io,
  { plan, playbook, files, inventory }: LoadedPlan,
  { tags = [], skipTags = [], startAtTask }: Partial<PlaybookOptions>,
): Promise<boolean> {
  if (!needsConfirmation(plan)) return true;
  const { checkProcedures } = await import('../lint/procedure/follow.ts');
  const found = checkProcedures(playbook.sequences(), inventory).map(({ diagnostic }) => diagnostic);
  if (found.length === 0) return true;
  const { withoutIgnored } = await import('../lint/ignores.ts');
  // With tags or a start task, the faulty step may not run at all, so it is only a warning. So is a predicted refusal,
  // because the guard decides on the live cluster.
  const isWhole = tags.length === 0 && skipTags.length === 0 && startAtTask === undefined;
  const shown = withoutIgnored(found, files).map((finding): Diagnostic => {
    return isWhole && finding.code === 'impossible-step' ? finding : { ...finding, severity: 'warning' };
  });
  await printDiagnostics(io, shown);
  return !hasErrors(shown);
}
