import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Risk } from '../../core/guard.ts';
import type { Plan } from '../../core/plan.ts';
import type { Json } from '../../core/value.ts';
import { needsConfirmation } from '../dry-run/dry-run.ts';
import type { JournalContents } from '../journal/read.ts';
import type { Mask } from '../masking/mask.ts';
import type { EarlierRuns } from './earlier-run.ts';

/** A run that is about to start. */
interface NewRun {
  readonly plan: Plan;
  readonly cwd: string;
  /** Journals have masked inputs. */
  readonly mask: Mask;
}

/**
 * Returns true if an earlier run of this playbook with these inputs changed a membership or stopped etcd, whether it succeeded or not, and no
 * other run has changed a membership since. Its unfinished changes are then not mistaken for those of somebody else.
 */
export async function isRepeated({ plan, cwd, mask }: NewRun, runs: EarlierRuns): Promise<boolean> {
  if (!needsConfirmation(plan)) return false;
  for await (const { outcome, header, events } of runs) {
    const risks = events.flatMap(riskTaken);
    const begun = events.find(event => event.type === 'run-started');
    if (outcome === 'running' || !begun || risks.length === 0) continue;
    const isSame =
      resolve(header.about.cwd, begun.playbook) === resolve(cwd, plan.source.name) &&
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
