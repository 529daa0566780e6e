// Judges the stops, restarts and starts that a platform will make after tasks have changed its configuration, as the
// guard would have judged them beforehand. Then the run waits for them.

import { ONLY_STATUS, offer } from '../../../core/commands/choice.ts';
import { Refused } from '../../../core/failure.ts';
import type { Risk, SnapshotEvidence } from '../../../core/guard.ts';
import type { Consequences } from '../../../core/platform/configuration.ts';
import { offerResume } from '../../run-deps.ts';
import { settle } from '../effects/settle.ts';
import { clustersOf, probeOfHead } from '../membership.ts';
import type { SafetyState } from '../safety-state.ts';
import { type Baseline, nameTasks } from './configuration-state.ts';
import { recordExamination } from './examinations.ts';

interface Circumstances {
  readonly baseline: Baseline;
  readonly evidence: readonly SnapshotEvidence[];
  /** The command that restores the configuration of the baseline, if there is one. */
  readonly putBack: string | undefined;
}

/** Throws `Refused` if the guard would have refused the change for a risk that `--allow` does not accept. */
export async function judgeConsequences(
  { cluster, changes, effects, wipes }: Consequences,
  { baseline, evidence, putBack }: Circumstances,
  safety: SafetyState,
): Promise<void> {
  const { deps, consent } = safety;
  if (!deps.clusters.some(({ name }) => name === cluster)) return;
  const context = { probe: probeOfHead(safety), evidence, nowMs: baseline.sinceMs };
  const judge = async (risks: readonly Risk[]) =>
    (await deps.guard.refusalsOfMadeChange?.(risks, baseline.views[cluster], context)) ?? [];
  const refusals = (await Promise.all([judge(effects), judge(wipes)])).flat();
  const forbidden = refusals.filter(({ name }) => !consent.allows(name));
  const change = `${nameTasks(baseline.tasks)} has ${changes.join(', and ')}`;
  if (forbidden.length === 0) return safety.emit({ type: 'warning', message: change });

  const reasons = [...new Set(forbidden.map(({ reason }) => reason))].join('; ');
  const names = [...new Set(forbidden.map(({ name }) => name))].join(', ');
  const choices = putBack === undefined ? [] : [offer('To put it back, type this now on the head node', putBack)];
  throw new Refused(`${change}. The guard would have refused that: ${reasons} (${names})`, {
    note: putBack === undefined ? 'put it back in cmsh now' : undefined,
    choices: [...choices, ...offerResume(deps, 'Then, to continue the run'), ONLY_STATUS],
  });
}

/** Waits for the stops, restarts and starts. The members that have restarted then await their proof. */
export async function awaitConsequences(
  { cluster: name, effects }: Consequences,
  tasks: readonly string[],
  safety: SafetyState,
): Promise<void> {
  const cluster = clustersOf(safety)[safety.deps.clusters.findIndex(one => one.name === name)];
  if (!cluster || effects.length === 0) return;
  const hosts = effects.flatMap(risk => (risk.kind === 'service' && risk.effect === 'restart' ? risk.hosts : []));
  recordExamination(cluster.access, { touched: { hosts, task: tasks.at(-1) ?? '' } }, safety);
  await settle(safety, { cluster });
}
