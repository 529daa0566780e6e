// Runs on the in-memory cluster, as reports.
import { type RunReport, reportOf } from '../../../src/cli/report/report.ts';
import type { StampedEvent } from '../../../src/core/event.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { Moment } from '../../../src/memory-cluster/process.ts';
import { type RunMetadata, VERSION } from '../../../src/runner/journal/format.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';

export function reportFrom(events: readonly StampedEvent[], more: Partial<RunMetadata> = {}): RunReport {
  const about: RunMetadata = {
    ...{ version: '1', user: 'root', host: 'headnode', cwd: '/', playbook: 'extend-to-three', options: {} },
    ...{ inputs: {}, secrets: [], files: {}, inventory: { origin: '', hosts: [], groups: {} }, ...more },
  };
  return reportOf({ header: { journal: VERSION, run: 'r', about }, events, torn: false }, false);
}

/** One member becomes three. The run is killed after it has sent the first `member add`, and resumed. */
export async function extendedWithKill(): Promise<{ killed: readonly StampedEvent[]; all: readonly StampedEvent[] }> {
  const cluster = await memoryCluster({ voters: 1 });
  const isAdded = (moment: Moment): boolean =>
    'event' in moment && moment.event.type === 'settling' && moment.event.where.module === 'etcdctl_member';
  const at = (moment: Moment) => (isAdded(moment) ? ('kill' as const) : undefined);
  const first = await runOn(cluster, 'extend-to-three', { nodes: ['node001', 'node002', 'node003'] }, { at });
  const second = await first.resume();
  return { killed: first.events, all: [...first.events, ...second.events] };
}

/** A run in which `text` is the note, an input, and the name, command, change and error of tasks, a member and a path. */
export async function reportFullOf(text: string): Promise<RunReport> {
  const { all } = await extendedWithKill();
  const fields = new Set(['name', 'phase', 'what', 'before', 'after', 'command', 'reason', 'path', 'on', 'sha256']);
  const events: StampedEvent[] = JSON.parse(JSON.stringify(all), (key, value) =>
    fields.has(key) && typeof value === 'string' && value !== '' ? text : value,
  );
  const warning = { type: 'warning', message: text, sequence: 0, atMs: all[0]?.atMs ?? 0 } as const;
  return reportFrom([warning, ...events], { playbook: text, options: { note: text }, inputs: { [text]: text } });
}
