import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Risk } from '../../core/guard.ts';
import type { Json } from '../../core/value.ts';
import { needsConfirmation } from '../../runner/dry-run/dry-run.ts';
import type { JournalContents } from '../../runner/journal/read.ts';
import { type LoadedPlan, maskOf } from '../load/run-origin.ts';
import { listRecordedRuns, readableJournal } from './recorded-runs.ts';

/**
 * Returns true if an earlier run of this playbook with these inputs changed a membership or stopped etcd, whether it succeeded or not, and no
 * other run has changed a membership since. Its unfinished changes are then not mistaken for those of somebody else.
 */
export async function isRepeated(
  { state, cwd }: { readonly state: string; readonly cwd: string },
  planned: Pick<LoadedPlan, 'plan' | 'inventory'>,
): Promise<boolean> {
  const { plan } = planned;
  if (!needsConfirmation(plan)) return false;
  const mask = maskOf(planned);
  for (const { run, outcome } of await listRecordedRuns(state)) {
    const journal = outcome === 'unreadable' || outcome === 'running' ? undefined : await readableJournal(state, run);
    const risks = journal?.events.flatMap(riskTaken) ?? [];
    const begun = journal?.events.find(event => event.type === 'run-started');
    if (!journal || !begun || risks.length === 0) continue;
    const isSame =
      resolve(journal.header.about.cwd, begun.playbook) === resolve(cwd, plan.source.name) &&
      plan.plays.every(({ params }) => isSameJob(begun.inputs, mask.apply(params)));
    if (isSame || risks.includes('membership')) return isSame;
  }
  return false;
}

/** A change is judged just before it is announced and made. A command of unknown effect doesn't show that the work had begun. */
function riskTaken(event: JournalContents['events'][number]): readonly Risk['kind'][] {
  if (event.type !== 'judged' || event.verdict.kind === 'refused' || event.verdict.risk.kind === 'opaque') return [];
  return [event.verdict.risk.kind];
}

/** Numbers are ignored: they are time limits and don't affect what the run does. */
function isSameJob(before: Readonly<Record<string, Json>>, now: Readonly<Record<string, Json>>): boolean {
  return Object.entries(now).every(
    ([name, value]) => typeof value === 'number' || isDeepStrictEqual(before[name], value),
  );
}
