import type { Out, Progress, RunOptions } from '../core/host.ts';
import type { Shell } from '../etcd/client/offsite/open.ts';
import { openLocal } from '../host/transports/local.ts';
import type { Io } from '../io/io.ts';

/** Runs `work` with a shell on this machine. */
export async function onThisMachine<T>(
  io: Io,
  { stop, progress }: { readonly stop: AbortSignal; progress(progress: Progress): void },
  work: (here: Shell) => Promise<T>,
): Promise<T> {
  const name = 'localhost';
  const connection = await openLocal({ name }, `snapshots-${io.random(4)}`, { clock: io.clock, environment: io.env });
  let jobs = 0;
  const run = (argv: readonly string[], options: RunOptions = {}): Promise<Out> => {
    jobs += 1;
    const signal = options.cleansUp ? new AbortController().signal : stop;
    return connection.execute({ ...options, argv, id: `job${jobs}`, signal });
  };
  try {
    return await work({ name, run, read: command => run(command.argv, command), progress });
  } finally {
    await connection.close();
  }
}
