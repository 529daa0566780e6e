// Reads from the journals which nodes quorate has reinstalled, or has begun to.
import { executionKey } from '../core/event.ts';
import type { Verdict } from '../core/guard.ts';
import type { EarlierRuns } from '../runner/recovery/earlier-runs/earlier-run.ts';
import { stateOfRun } from '../runner/recovery/earlier-runs/run-state.ts';

/** Returns the hosts whose disks a change wipes. Journals before format 9 have only `reinstalls`. */
export function wipedHosts({ risk }: Verdict): readonly string[] {
  return risk.kind === 'service' && (risk.wipesDisks || risk.reinstalls) ? risk.hosts : [];
}

/** Returns the time at which an earlier run last began to wipe this host. */
export async function lastReinstallation(host: string, runs: EarlierRuns): Promise<number | undefined> {
  for await (const { events, outcome } of runs) {
    if (outcome === 'running') continue;
    const wipes = events.flatMap(event =>
      event.type === 'judged' && wipedHosts(event.verdict).includes(host) ? [executionKey(event.where)] : [],
    );
    const begun = events.findLast(event => event.type === 'changing' && wipes.includes(executionKey(event.where)));
    if (begun) return begun.atMs;
  }
  return undefined;
}

/** Returns the input `boot` of the latest reinstallation of this node, if that has made changes and is not complete. */
export async function bootOfUnfinishedReinstallation(
  node: string,
  runs: () => EarlierRuns,
): Promise<string | undefined> {
  for await (const run of runs()) {
    const { inputs } = run.header.about;
    if (inputs.node !== node || typeof inputs.boot !== 'string') continue;
    const state = await stateOfRun(run, runs());
    if (state === 'pending' || state === 'obsolete') continue;
    return state === 'halfway' || state === 'superseded' || state === 'running' ? inputs.boot : undefined;
  }
  return undefined;
}
