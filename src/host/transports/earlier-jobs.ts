import type { Clock } from '../../core/host.ts';
import { type Channel, ChannelLost } from './channel.ts';

const POLL_MS = 500;
const LIST_BYTES = 2 ** 16;
/** The maximum number of hosts whose jobs are reported individually. */
const MAX_REPORTED_HOSTS = 5;

interface EarlierOptions {
  readonly clock: Clock;
  /** Cancels the wait for earlier jobs. */
  readonly signal: AbortSignal;
  /** Reports what was found to the user. */
  readonly tell: (text: string) => void;
}

/** For a resume: deals with the jobs that earlier processes of the run left running on its hosts. */
export class EarlierJobs {
  readonly #options: EarlierOptions;
  /**
   * The record directories that were already handled, so that a second connection does not stop the drivers of the
   * first.
   */
  readonly #settled = new Set<string>();
  readonly #busyHosts: string[] = [];

  constructor(options: EarlierOptions) {
    this.#options = options;
  }

  /**
   * Ends the jobs that only read, and waits for those that change something: interrupting a change would leave more to
   * repair. Throws `ChannelLost` or `Cancelled`.
   */
  async settle(host: string, channel: Channel): Promise<void> {
    const { clock, signal } = this.#options;
    const key = `${host} ${channel.records}`;
    const awaited = new Set<string>();
    while (!this.#settled.has(key)) {
      const jobs = await listJobs(channel);
      for (const [job, state] of jobs) {
        const task = job.replace(/\.do-.*/, '');
        if (state === 'running' && !awaited.has(job)) {
          awaited.add(job);
          this.#report(host, `what ${task} began before is still running; it is waited for`);
        } else if (state !== 'running' && awaited.delete(job)) {
          const how = state === 'vanished' ? 'has gone without a trace' : `ended with status ${state}`;
          this.#report(host, `what ${task} began before ${how}`);
        }
      }
      if ([...jobs.values()].includes('running')) await clock.sleep(POLL_MS, signal);
      else this.#settled.add(key);
    }
  }

  #report(host: string, text: string): void {
    const { tell } = this.#options;
    const isNew = !this.#busyHosts.includes(host);
    if (isNew) this.#busyHosts.push(host);
    const position = this.#busyHosts.indexOf(host);
    if (position < MAX_REPORTED_HOSTS) tell(`${host}: ${text}`);
    else if (position === MAX_REPORTED_HOSTS && isNew) tell('waiting for interrupted commands on more hosts');
  }
}

/** Lists the mutating jobs of earlier processes, each with its state: `running`, `vanished`, or its exit status. */
async function listJobs(channel: Channel): Promise<ReadonlyMap<string, string>> {
  const reply = await channel.request('earlier earlier');
  if (reply.state !== 'done') throw new ChannelLost('unexpected answer');
  const lines = reply.stdout.toString('utf8', 0, LIST_BYTES).matchAll(/^([\w.~-]+) (\w+)$/gm);
  return new Map([...lines].map(([, job = '', state = '']) => [job, state]));
}
