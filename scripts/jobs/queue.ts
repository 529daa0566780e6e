// Decides which jobs are due, in which order they run, and what their results mean for a tree.
import type { KeyedJob } from './inputs.ts';
import type { Job } from './parts.ts';
import type { JobResult } from './results.ts';

type JobState = 'passed' | 'failed' | 'skipped' | 'not run';

export function stateOf(result: JobResult | undefined): JobState {
  if (result === undefined) return 'not run';
  const statuses = new Set(result.tests.map(({ status }) => status));
  if (statuses.has('failed')) return 'failed';
  return statuses.has('skipped') || statuses.size === 0 ? 'skipped' : 'passed';
}

export const resultOf = (job: KeyedJob, results: readonly JobResult[]): JobResult | undefined =>
  results.find(result => result.name === job.name && result.key === job.key);

/**
 * Returns the jobs that have neither passed nor failed with their present inputs. Those that failed last time come first.
 * The heavy jobs follow, because they can only run one after the other, and among equals the longest starts first.
 */
export function dueJobs(jobs: readonly KeyedJob[], newestFirst: readonly JobResult[]): readonly KeyedJob[] {
  const resultsOf = (job: Job): readonly JobResult[] => newestFirst.filter(({ name }) => name === job.name);
  const hasFailed = (job: Job): boolean => stateOf(resultsOf(job)[0]) === 'failed';
  const timeMs = (job: Job): number =>
    resultsOf(job).find(result => stateOf(result) === 'passed')?.durationMs ?? Number.MAX_SAFE_INTEGER;
  return jobs
    .filter(job => ['not run', 'skipped'].includes(stateOf(resultOf(job, newestFirst))))
    .toSorted(
      (a, b) =>
        Number(hasFailed(b)) - Number(hasFailed(a)) || b.places - a.places || timeMs(b) - timeMs(a) || b.size - a.size,
    );
}

/** Runs the jobs in their order, as many at a time as there are places. One that needs no place starts at once. */
export async function runQueue<J extends Job>(
  jobs: readonly J[],
  places: number,
  run: (job: J) => Promise<void>,
): Promise<void> {
  const placesOf = (job: Job): number => Math.min(job.places, places);
  const waiting = new Set([...jobs.filter(job => job.places === 0), ...jobs]);
  const running = new Map<J, Promise<J>>();
  let free = places;
  while (waiting.size > 0 || running.size > 0) {
    for (const job of waiting) {
      if (placesOf(job) <= free) {
        waiting.delete(job);
        free -= placesOf(job);
        running.set(
          job,
          run(job).then(() => job),
        );
      }
      // If light jobs took each place that becomes free, the heavy ones would all be left for the end.
      else if (!running.keys().some(other => other.places === 2)) break;
    }
    const ended = await Promise.race(running.values());
    running.delete(ended);
    free += placesOf(ended);
  }
}

/** Says in one line whether a tree has passed all jobs, and otherwise names what is lacking. */
export function verdictLine(subject: string, states: ReadonlyMap<Job, JobState>): string {
  const { failed, skipped, 'not run': notRun } = Object.groupBy(states.keys(), job => states.get(job) ?? 'not run');
  const names = (jobs: readonly Job[]): string => jobs.map(({ name }) => name).join(', ');
  const lacking: string[] = [];
  if (failed) lacking.push(`failed: ${names(failed)}`);
  if (skipped) lacking.push(`skipped tests: ${names(skipped)}`);
  if (notRun) lacking.push(`not run: ${notRun.length} in ${[...new Set(notRun.map(({ part }) => part))].join(', ')}`);
  if (lacking.length === 0) return `✓ ${subject} has passed all ${states.size} jobs, and nothing was skipped`;
  return `✗ ${subject} has not passed everything; ${lacking.join('; ')}`;
}
