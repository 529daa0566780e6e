// Estimates the duration of a run from earlier runs on this machine, or else from typical times of the modules.

import type { Where } from '../../core/event.ts';
import { hasChanges, type PlannedStep } from './planned-step.ts';

/** An estimated range of durations. `open` means that the run may take longer, because some tasks have no estimate. */
export interface RunTime {
  readonly fromMs: number;
  readonly toMs: number;
  readonly open?: true | undefined;
}

type Range = readonly [fromS: number, toS: number];

/**
 * Typical times in seconds, for a cluster with up to a gigabyte of data. The times for BCM follow the vendor's article:
 * it acts 11 to 15 s after a commit. The time of a command is unknown.
 */
const usual: Readonly<Record<string, Range>> = {
  cmsh_overlay: [1, 15],
  cmsh_device: [180, 900],
  copy: [0, 1],
  directory: [0, 2],
  etcd_health: [3, 15],
  etcd_move_leader: [0, 3],
  etcd_prepare_restore: [2, 60],
  etcd_restore: [1, 60],
  etcd_snapshot: [1, 30],
  etcd_snapshot_check: [0, 10],
  etcd_status: [0, 2],
  etcdctl_member: [1, 5],
  file: [0, 1],
  read_file: [0, 1],
  rsync_dir: [2, 60],
  stat: [0, 1],
  systemd_check: [5, 30],
  wait_for_etcd: [5, 30],
  systemd_service: [1, 15],
  template: [0, 1],
  wait_for_learner: [3, 60],
};
/** Modules that contact no host, and are therefore assumed to take no time. */
const atOnce: ReadonlySet<string> = new Set(['assert', 'debug', 'fail', 'include_vars', 'set_fact']);

/** Estimates the duration of a run. Returns undefined if there is no data, or if nothing will be changed. */
export function runTimeOf(
  steps: readonly PlannedStep[],
  before: (where: Where, changes: boolean) => readonly number[],
): RunTime | undefined {
  if (!steps.some(hasChanges)) return undefined;
  // Hosts work in parallel, so the slowest one counts.
  const tasks = new Map<string, Range>();
  let open = false;
  for (const step of steps) {
    if (step.status === 'skipped' || atOnce.has(step.where.module)) continue;
    const changes = hasChanges(step);
    const same = before(step.where, changes);
    // The plan treats a read-only command as one that may change something.
    const range = rangeOf(step, same.length > 0 ? same : before(step.where, !changes));
    if (!range) {
      open = true;
      continue;
    }
    const { task, within, item } = step.where;
    const key = JSON.stringify([task, within, item]);
    const [from, to] = tasks.get(key) ?? [0, 0];
    tasks.set(key, [Math.max(from, range[0]), Math.max(to, range[1])]);
  }
  const sum = (end: 0 | 1) => [...tasks.values()].reduce((total, range) => total + range[end], 0) * 1000;
  if (sum(1) === 0 || (open && sum(0) < 1000)) return undefined;
  return { fromMs: sum(0), toMs: sum(1), open: open || undefined };
}

/** Returns the middle half of the measured times, in seconds, to ignore outliers. */
function rangeOf({ status, where, durationMs }: PlannedStep, measured: readonly number[]): Range | undefined {
  const sorted = measured.toSorted((a, b) => a - b);
  const at = (share: number) => (sorted[Math.round((sorted.length - 1) * share)] ?? 0) / 1000;
  if (sorted.length > 0) return [at(0.25), at(0.75)];
  if (status === 'ok') return [durationMs / 1000, durationMs / 1000];
  return usual[where.module];
}

/** Formats an estimate, such as `about 2 min`, `40 s to 3 min` or `at least 2 min`. */
export function runTimeText({ fromMs, toMs, open }: RunTime): string {
  const [from, to] = [roughly(fromMs), roughly(toMs)];
  if (open) return `at least ${from}`;
  if (from === to || toMs < fromMs * 1.5) return about((fromMs + toMs) / 2);
  const [, unit = ''] = to.split(' ');
  return `${from.endsWith(` ${unit}`) ? from.slice(0, -unit.length - 1) : from} to ${to}`;
}

/**
 * Formats a rounded duration. It rounds to 10 s below 90 s, to whole minutes below ten minutes, and to five minutes
 * above that.
 */
function roughly(ms: number): string {
  const seconds = ms / 1000;
  if (seconds < 7.5) return 'a few seconds';
  if (seconds < 90) return `${Math.max(10, Math.round(seconds / 10) * 10)} s`;
  const minutes = seconds / 60;
  return `${minutes < 10 ? Math.round(minutes) : Math.round(minutes / 5) * 5} min`;
}

function about(ms: number): string {
  const text = roughly(ms);
  return /^\d/.test(text) ? `about ${text}` : text;
}
