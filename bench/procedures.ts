// The main procedures on BCM's practice cluster, with a client writing, beside a script that only types their commands.
import { printHead, printRow, ratio, seconds } from './compare-times.ts';
import { Practice } from './practice.ts';
import { measure, type Trial } from './procedures/trial.ts';

const HERE = '/opt/quorate/bench/procedures';
const NODES = 'nodes=node001,node002,node003';
const SNAPSHOT = '/cm/shared/bench.db';

interface Procedure {
  readonly name: string;
  readonly variant?: string;
  /** The checkpoint that it starts from. */
  readonly from: 'one' | 'three';
  /** Nodes that get a new, empty disk first. */
  readonly wiped: readonly string[];
  readonly options: readonly string[];
}

const extend: Procedure = { name: 'extend-to-three', from: 'one', wiped: [], options: ['-e', NODES] };
const RESTORE = ['-e', NODES, '-e', `snapshot=${SNAPSHOT}`, '--allow', 'quorum-lost,newer-data'];
export const restores: readonly Procedure[] = [
  { name: 'restore-cluster', from: 'three', wiped: ['node002', 'node003'], options: RESTORE },
  {
    name: 'restore-cluster',
    variant: 'despite a quorum',
    from: 'three',
    wiped: [],
    options: [...RESTORE, '-e', 'despite_quorum=true'],
  },
];
export const procedures: readonly Procedure[] = [
  extend,
  { name: 'snapshot', from: 'three', wiped: [], options: [] },
  { name: 'replace-failed-member', from: 'three', wiped: ['node003'], options: ['-e', 'node=node003'] },
  ...restores,
];

/** On an empty database only `extend-to-three` is measured. */
export async function compareProcedures(sizes: readonly number[], chosen = procedures): Promise<void> {
  printHead(
    'procedure',
    'database',
    'floor',
    'quorate',
    'at fault tolerance 0',
    'longest pause: floor, quorate',
    'memory',
  );
  for (const megabytes of sizes) {
    await using practice = await Practice.up('bench-procedures', '--nodes', '3');
    await prepare(practice, megabytes);
    for (const procedure of megabytes === 0 ? [extend] : chosen) {
      const floor = await play(practice, procedure, 'floor');
      printResult(procedure, megabytes, floor, await play(practice, procedure, 'quorate'));
    }
  }
}

/** Makes the checkpoints. */
export async function prepare(practice: Practice, megabytes: number): Promise<void> {
  if (megabytes > 1000) await practice.on('headnode', 'quorate', 'run', 'raise-quota', '--yes');
  await practice.on('headnode', '/opt/quorate-node', `${HERE}/fill.ts`, `${megabytes}`);
  await practice.lab('checkpoint', 'one');
  if (megabytes === 0) return;
  await practice.on('headnode', 'bash', `${HERE}/floor.sh`, extend.name);
  await practice.on('headnode', 'sh', '-c', `mv $(ls -t /cm/shared/backup/etcd/etcd-* | head -1) ${SNAPSHOT}`);
  await practice.lab('checkpoint', 'three');
}

export async function play(
  practice: Practice,
  { name, from, wiped, options }: Procedure,
  by: 'floor' | 'quorate',
): Promise<Trial> {
  await practice.lab('restore', from);
  await practice.lab('writer', 'start');
  // With their role, two empty nodes of three would form a cluster of their own.
  const leave = `configurationoverlay; use kube-default-etcd; removefrom nodes ${wiped.join(' ')}; commit`;
  if (wiped.length > 1) await practice.on('headnode', 'cmsh', '-c', leave);
  for (const node of wiped) await practice.lab('fault', 'wipe', node);
  for (const node of wiped) await practice.lab('fault', 'power-on', node);
  await practice.settle();
  return await measure(
    practice,
    by === 'floor' ? ['bash', `${HERE}/floor.sh`, name, SNAPSHOT] : ['quorate', 'run', name, ...options, '--yes'],
  );
}

function printResult({ name, variant = '' }: Procedure, megabytes: number, floor: Trial, run: Trial): void {
  printRow(
    `\`${name}\` ${variant}`.trim(),
    megabytes === 0 ? 'empty' : `${megabytes} MB`,
    seconds(floor.totalMs),
    ratio(run.totalMs, floor.totalMs),
    name === 'replace-failed-member' ? ratio(run.untilVoterMs, floor.untilVoterMs) : '',
    `${seconds(floor.longestPauseMs)}, ${seconds(run.longestPauseMs)}`,
    `${Math.round(run.peakBytes / 1e6)} MB`,
  );
}
