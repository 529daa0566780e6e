import { runAgain } from '../../../core/commands/choice.ts';
import { Failure } from '../../../core/failure.ts';
import type { ValueMap } from '../../../core/value.ts';

interface Job {
  readonly ended: Promise<void>;
  /** The job's result, or undefined while it is running. */
  result?: ValueMap;
}

/** Tracks a run's background tasks (`poll: 0`) by the job IDs that `async_status` uses. */
export class DetachedJobs {
  readonly #jobs = new Map<string, Job>();

  /** Returns a deterministic job ID for a task and host. A counter distinguishes the jobs of a loop. */
  newId(task: string, host: string): string {
    const id = `${task}@${host}`;
    for (let count = 1; ; count += 1) {
      const one = count === 1 ? id : `${id}.${count}`;
      if (!this.#jobs.has(one)) return one;
    }
  }

  /** Starts a background job under this ID. `work` must not throw. */
  start(id: string, work: () => Promise<ValueMap>): void {
    const job: Job = {
      ended: work().then(result => {
        job.result = result;
      }),
    };
    this.#jobs.set(id, job);
  }

  /** Restores the result of a job that finished in an earlier process of the run. */
  restore(id: string, result: ValueMap): void {
    this.#jobs.set(id, { ended: Promise.resolve(), result });
  }

  /**
   * Returns a job's status in Ansible's format, with its result if it has finished. Throws Failure `outcome-unknown` if
   * there is no such job.
   */
  statusOf(id: string): ValueMap {
    const job = this.#jobs.get(id);
    if (!job) {
      throw new Failure('outcome-unknown', `there is no job \`${id}\`, or it was interrupted together with the run`, {
        note: '`jid` must be the `ansible_job_id` that a task of this run has registered. Check on the host whether that task has ended',
        choices: [{ ...runAgain(), purpose: 'To begin the playbook anew', replacesRun: 'always' }],
      });
    }
    const common = { ansible_job_id: id, started: true, finished: job.result !== undefined, results_file: '' };
    return { ...job.result, ...common };
  }

  /** Removes a job and returns whether it existed. */
  forget(id: string): boolean {
    return this.#jobs.delete(id);
  }

  /** Waits until all jobs have ended. */
  async finish(): Promise<void> {
    await Promise.all([...this.#jobs.values()].map(({ ended }) => ended));
  }

  get isRunning(): boolean {
    return [...this.#jobs.values()].some(({ result }) => result === undefined);
  }
}
