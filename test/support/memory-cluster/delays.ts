// Connections to the in-memory cluster on which commands and logins take time.
import { Failure, Unreachable } from '../../../src/core/failure.ts';
import { LIMITS } from '../../../src/core/limits/site-limits.ts';
import type { Job } from '../../../src/core/transport.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { connect } from '../../../src/memory-cluster/connection.ts';
import type { Connect } from '../../../src/memory-cluster/process.ts';

export interface Delays {
  /** The time before a command begins to work. The access to a file counts as a command with its path. */
  commandMs?(host: string, job: Pick<Job, 'argv' | 'input'>): number;
  /** The time of a login. Any command may need a further one, because each that runs at the same time has its own shell. */
  loginMs?(host: string, isFirst: boolean): number;
}

export const connectWithDelays =
  ({ commandMs, loginMs }: Delays): Connect =>
  async (cluster, host) => {
    async function spend(ms = 0, limitMs: number, signal: AbortSignal | undefined, late: () => Failure): Promise<void> {
      if (ms > 0) await cluster.clock.sleep(Math.min(ms, limitMs), signal);
      if (ms >= limitMs) throw late();
    }
    const busy = () => new Unreachable(host, 'it answers too slowly', undefined, 'busy');
    async function begin(job: Omit<Job, 'id'>): Promise<void> {
      const late = () => new Failure('timed-out', `${host}: ${job.argv[0]} did not end in time`);
      await spend(loginMs?.(host, false), LIMITS.login.ms, job.signal, busy);
      await spend(commandMs?.(host, job), job.timeoutMs ?? Infinity, job.signal, late);
    }
    await spend(loginMs?.(host, true), LIMITS.login.ms, undefined, busy);
    const direct = await connect(cluster, host);
    return {
      ...direct,
      execute: job => begin(job).then(() => direct.execute(job)),
      readFile: (path, signal) => begin({ argv: [path], signal }).then(() => direct.readFile(path, signal)),
      writeFile: (path, bytes, mode, signal) =>
        begin({ argv: [path], signal }).then(() => direct.writeFile(path, bytes, mode, signal)),
    };
  };

/** After `lose`, nothing of a run reaches the host for this long. Its etcd goes on. */
export function lossOfRoute(lostHost: string, seconds: number) {
  let untilMs: number | undefined;
  const lose = ({ clock }: MemoryCluster): void => {
    untilMs ??= clock.now() + seconds * 1000;
  };
  const connectUnlessLost: Connect = async (cluster, host) => {
    async function reach(): Promise<void> {
      if (host !== lostHost || cluster.clock.now() >= (untilMs ?? 0)) return;
      await cluster.clock.sleep(3000);
      throw new Unreachable(host, 'there is no way to it through the network');
    }
    await reach();
    const direct = await connect(cluster, host);
    return {
      ...direct,
      execute: job => reach().then(() => direct.execute(job)),
      readFile: (...words) => reach().then(() => direct.readFile(...words)),
      writeFile: (...words) => reach().then(() => direct.writeFile(...words)),
    };
  };
  return { connect: connectUnlessLost, lose };
}
