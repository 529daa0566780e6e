// The main procedures on the practice cluster, with a client writing, beside a script that only types their commands.

import { setTimeout as sleep } from 'node:timers/promises';
import { CURRENT_ETCD } from '../src/lab/image/files.ts';
import { CMSH_PATH } from '../src/platforms/bcm/cluster.ts';
import { median, printHead, printRow, ratio, seconds } from './compare-times.ts';
import { Practice } from './practice.ts';
import { commandOf, HERE, install, type Version, versions } from './procedures/contenders.ts';
import { PARTS } from './procedures/parts.ts';
import type { BenchPlatform } from './procedures/platforms.ts';
import { CMSH_CALLS, type Details, measure, medianTrial, type Trial } from './procedures/trial.ts';

const NODES = 'nodes=node001,node002,node003';
const SNAPSHOT = '/cm/shared/bench.db';

interface Procedure {
  readonly name: string;
  readonly variant?: string;
  /** The checkpoint that it starts from: one member before or after the database is filled, or three members. */
  readonly from: 'empty' | 'one' | 'three';
  /** Its name in the script, if that is another. */
  readonly script?: string;
  /** A node that is switched off first. node004 takes its place. */
  readonly dead?: string;
  /** Nodes that lose their data first. */
  readonly wiped: readonly string[];
  readonly options: readonly string[];
}

const extend: Procedure = { name: 'extend-to-three', from: 'one', wiped: [], options: ['-e', NODES] };
export const extendEmpty: Procedure = { ...extend, from: 'empty' };
const RESTORE = ['-e', NODES, '-e', `snapshot=${SNAPSHOT}`, '--allow', 'quorum-lost,unseen,newer-data'];
export const replace: Procedure = {
  name: 'replace-failed-member',
  from: 'three',
  wiped: ['node003'],
  options: ['-e', 'node=node003'],
};
export const restore: Procedure = {
  name: 'restore-cluster',
  from: 'three',
  wiped: ['node002', 'node003'],
  options: RESTORE,
};
export const restores: readonly Procedure[] = [
  restore,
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
  replace,
  ...restores,
];
export const replaceDead: Procedure = {
  ...replace,
  variant: 'by a new node',
  script: 'replace-node',
  dead: 'node003',
  wiped: [],
  options: [...replace.options, '-e', 'replacement=node004'],
};
export const kubeadmProcedures: readonly Procedure[] = [replace, replaceDead, restore];

/** etcd adds a member only once its voters have been connected for 5 s, and quorate wants them to be 6 s old. */
const SETTLED_MS = 7000;
/** The time in which the members notice a loss, and BCM's stand-in has started etcd on an emptied node. */
const NOTICED_MS = 4000;

export interface Rounds {
  readonly all: number;
  /** The baseline can have fewer rounds, because it takes the longest. */
  readonly baseline: number;
  /** Leaves out the script of the floor. */
  readonly isAlone: boolean;
}

type Contender = Version | { readonly name: 'floor' };

/** Measures procedures on one practice cluster, which goes back to a checkpoint before each trial. */
export async function compareProcedures(
  platform: BenchPlatform,
  megabytes: number,
  chosen: readonly Procedure[],
  rounds: Rounds,
): Promise<void> {
  const figures = [
    'time',
    'at fault tolerance 0',
    'longest pause of writes',
    'watching',
    'jobs',
    'processes',
    'memory',
  ];
  const site = [platform.name, ...(platform.labOptions ?? [])];
  printHead(`procedure under ${site.join(' ')}`, 'database', 'by', ...figures);
  const size = ['--nodes', `${platform.nodes}`, '--members', `${platform.members}`];
  await using practice = await Practice.up(`bench-${platform.name}`, '--platform', ...site, ...size);
  await prepare(practice, platform, megabytes, chosen);
  const contenders: readonly Contender[] = rounds.isAlone ? versions : [{ name: 'floor' }, ...versions];
  for (const procedure of chosen) {
    const trials = new Map(contenders.map(({ name }): [string, (Trial & Details)[]] => [name, []]));
    for (let round = 1; round <= rounds.all; round += 1)
      for (const contender of contenders.filter(({ name }) => name !== 'baseline' || round <= rounds.baseline)) {
        const trial = await play(practice, platform, procedure, contender);
        trials.get(contender.name)?.push(trial);
        console.error(`round ${round}, ${contender.name}: ${cellsOf(procedure, trial).join(' | ')}`);
      }
    const floor = rounds.isAlone ? undefined : medianTrial(trials.get('floor') ?? []);
    const title = `\`${procedure.name}\` ${procedure.variant ?? ''}`.trim();
    const database = procedure.from === 'empty' ? 'empty' : `${megabytes} MB`;
    for (const [name, own] of trials)
      printRow(title, database, name, ...cellsOf(procedure, medianTrial(own), name === 'floor' ? undefined : floor));
    if (platform.cmshDelayS !== undefined) printParts(trials);
  }
}

function printParts(trials: ReadonlyMap<string, readonly Details[]>): void {
  const medians = (figure: (trial: Details) => number) => [...trials.values()].map(own => median(own.map(figure)));
  printHead('part', ...trials.keys());
  for (const [part, title] of Object.entries(PARTS))
    printRow(title, ...medians(({ partsMs }) => partsMs.get(part) ?? 0).map(ms => (ms === 0 ? '' : seconds(ms))));
  printRow('calls of cmsh', ...medians(({ cmshCalls }) => cmshCalls));
}

const floorOf = ({ name }: BenchPlatform, procedure: string): readonly string[] => [
  'bash',
  `${HERE}/floor/${name}.sh`,
  procedure,
  SNAPSHOT,
];

/** Runs etcdctl on the head node, for the members on the nodes with these numbers. */
function etcdctl(
  practice: Practice,
  platform: BenchPlatform,
  nodes: readonly number[],
  ...words: string[]
): Promise<string> {
  const [authority, cert, key] = platform.clientFiles;
  const endpoints = nodes.map(node => `https://10.141.0.${node}:2379`).join();
  const access = [`--endpoints=${endpoints}`, `--cacert=${authority}`, `--cert=${cert}`, `--key=${key}`];
  return practice.on('headnode', `${CURRENT_ETCD}/bin/etcdctl`, ...access, ...words);
}

/** Installs the versions, and makes the checkpoints that are needed. */
async function prepare(
  practice: Practice,
  platform: BenchPlatform,
  megabytes: number,
  chosen: readonly Procedure[],
): Promise<void> {
  const needed = new Set(chosen.map(({ from }) => from));
  await Promise.all(versions.map(version => install(practice, version)));
  if (needed.has('empty')) await practice.lab('checkpoint', 'empty');
  if (!needed.has('one') && !needed.has('three')) return;
  if (megabytes > 1000) await practice.on('headnode', 'quorate', 'run', 'raise-quota', '--yes');
  await practice.on('headnode', '/opt/quorate-node', `${HERE}/fill.ts`, `${megabytes}`, ...platform.clientFiles);
  if (needed.has('one')) await practice.lab('checkpoint', 'one');
  if (platform.members === 1) await practice.on('headnode', ...floorOf(platform, extend.name));
  if (chosen.some(({ name }) => name === restore.name))
    await etcdctl(practice, platform, [1], 'snapshot', 'save', SNAPSHOT);
  if (platform.cmshDelayS !== undefined)
    await practice.on('headnode', 'sed', '-i', `1a printf . >> ${CMSH_CALLS}; sleep ${platform.cmshDelayS}`, CMSH_PATH);
  await practice.lab('checkpoint', 'three');
}

async function play(
  practice: Practice,
  platform: BenchPlatform,
  { name, script = name, from, dead, wiped, options }: Procedure,
  contender: Contender,
): Promise<Trial & Details> {
  await practice.lab('restore', from);
  const settled = sleep(SETTLED_MS);
  await practice.lab('writer', 'start');
  await platform.loseData(practice, wiped);
  if (dead !== undefined) await practice.lab('fault', 'power-off', dead);
  await Promise.all([settled, sleep(NOTICED_MS)]);
  // A cluster in use has its database in memory, while one that has just returned to a checkpoint does not.
  if (dead !== undefined) await etcdctl(practice, platform, [1, 2], '--command-timeout=120s', 'endpoint', 'hashkv');
  const command =
    contender.name === 'floor'
      ? floorOf(platform, script)
      : [...commandOf(contender), 'run', name, ...options, '--yes', '--json'];
  const nodes = Array.from({ length: platform.nodes }, (_, i) => `node00${i + 1}`);
  const hosts = ['headnode', ...nodes.filter(node => node !== dead)];
  const trial = await measure(practice, platform, command, {
    hosts,
    thirdNode: dead === undefined ? 'node003' : 'node004',
  });
  // This fails if a member lacks an acknowledged write. A restore gives such writes up on purpose.
  if (name !== restore.name) console.error(await practice.lab('writer', 'check'));
  return trial;
}

/** The figures of a trial. With `floor`, times are also given as its multiples. */
function cellsOf({ name }: Procedure, trial: Trial, floor?: Trial): readonly string[] {
  const time = (figure: keyof Trial): string =>
    floor ? `${seconds(trial[figure])} (${ratio(trial[figure], floor[figure])})` : seconds(trial[figure]);
  const isFloor = trial.jobs === 0;
  return [
    time('totalMs'),
    name === 'replace-failed-member' ? time('untilVoterMs') : '',
    time('longestPauseMs'),
    isFloor ? '' : seconds(trial.watchingMs),
    isFloor ? '' : String(trial.jobs),
    String(trial.processes),
    isFloor ? '' : `${Math.round(trial.peakBytes / 1e6)} MB`,
  ];
}
