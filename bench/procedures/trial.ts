// One run of a procedure with a client writing, measured on the head node.

import type { StampedEvent } from '../../src/core/event.ts';
import { median } from '../compare-times.ts';
import { countProcesses } from '../count-processes.ts';
import type { Practice } from '../practice.ts';
import { timesOfParts } from './parts.ts';
import type { BenchPlatform } from './platforms.ts';
import { watchingMs } from './watching.ts';

export interface Trial {
  readonly totalMs: number;
  /** Until the third voter is promoted and serves, after its last restart: for a replacement, the time at fault tolerance 0. */
  readonly untilVoterMs: number;
  readonly longestPauseMs: number;
  /** The peak resident memory of the largest process. */
  readonly peakBytes: number;
  /** The processes and threads that began on all hosts, including those of etcd and of BCM's stand-in. */
  readonly processes: number;
  /** The remote jobs; 0 for the floor. */
  readonly jobs: number;
  /** The time spent only on `stable_for` and on the polls of a learner that is in sync; 0 for the floor. */
  readonly watchingMs: number;
}

/** What is known of a single trial besides its figures. */
export interface Details {
  readonly partsMs: ReadonlyMap<string, number>;
  /** Only counted if the platform delays cmsh. */
  readonly cmshCalls: number;
}

export const CMSH_CALLS = '/root/trial.cmsh';

const MEASURE = `
import resource, subprocess, sys, time
open("/root/trial.jobs", "w").close()
open("${CMSH_CALLS}", "w").close()
start = time.time()
with open("/root/trial.log", "w") as log:
    failed = subprocess.call(sys.argv[1:], stdout=log, stderr=log)
if failed:
    sys.exit(open("/root/trial.log").read()[-3000:])
print(start * 1000, time.time() * 1000, resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss * 1024)`;

/** Throws if the command fails. The writer must be running. */
export async function measure(
  practice: Practice,
  platform: BenchPlatform,
  command: readonly string[],
  { hosts, thirdNode }: { readonly hosts: readonly string[]; readonly thirdNode: string },
): Promise<Trial & Details> {
  const run = () => practice.on('headnode', 'python3', '-c', MEASURE, ...command);
  const { result, processes } = await countProcesses(practice, hosts, run);
  const [startMs = 0, endMs = 0, peakBytes = 0] = result.split(' ').map(Number);
  await practice.lab('writer', 'stop');
  const read = (path: string) => practice.on('headnode', 'cat', path);
  const search = (node: string, text: string) => practice.on(node, 'sh', '-c', platform.searchLog, 'search', text);
  const [acknowledged, output, jobs, calls, log, ready] = await Promise.all([
    read('/var/lib/quorate-writer/acknowledged'),
    read('/root/trial.log'),
    read('/root/trial.jobs'),
    read(CMSH_CALLS),
    search('node001', 'switched to configuration'),
    search(thirdNode, 'ready to serve client requests'),
  ]);
  const events = output.split('\n').flatMap((line): StampedEvent[] => (line.startsWith('{') ? [JSON.parse(line)] : []));
  const [written, serving] = [timesIn(acknowledged), timesIn(ready)];
  // A member that restarts prints its earlier configurations again.
  const promoted = timesIn(
    log
      .split('\n')
      .filter(line => /voters=\(\d+ \d+ \d+\)(?! learners)/.test(line))
      .join('\n'),
  );
  return {
    totalMs: endMs - startMs,
    untilVoterMs: Math.max(promoted.at(-1) ?? Number.NaN, ...serving) * 1000 - startMs,
    longestPauseMs: longestGap([startMs, ...written.filter(ms => ms > startMs && ms < endMs), endMs]),
    peakBytes,
    processes,
    jobs: Number(jobs),
    watchingMs: watchingMs(events),
    partsMs: timesOfParts(events, startMs, endMs),
    cmshCalls: calls.length,
  };
}

/** Combines several trials into the median of each figure. */
export function medianTrial(trials: readonly Trial[]): Trial {
  const of = (figure: keyof Trial): number => median(trials.map(trial => trial[figure]));
  return {
    totalMs: of('totalMs'),
    untilVoterMs: of('untilVoterMs'),
    longestPauseMs: of('longestPauseMs'),
    peakBytes: of('peakBytes'),
    processes: of('processes'),
    jobs: of('jobs'),
    watchingMs: of('watchingMs'),
  };
}

/** The number at the start of each line. */
const timesIn = (text: string): number[] => text.split('\n').map(Number.parseFloat).filter(Number.isFinite);

const longestGap = (times: readonly number[]): number =>
  times.reduce((longest, ms, i) => Math.max(longest, ms - (times[i - 1] ?? ms)), 0);
