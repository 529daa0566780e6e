// The commands that read or write the state directory. `status` is not among them, because it can do without.
import { shellCommand } from '../core/manual-steps.ts';
import type { Io } from '../io/io.ts';
import { processTitle } from './process-title.ts';

const ABOUT_RECORDED_RUNS = ['resume', 'undo', 'runs', 'report'];
const WITH_ANY_DIRECTORY = ['run', 'plan', 'snapshots', 'inspect', 'self-check'];

/** Runs a command. If it needs the state directory, that is tested first and watched meanwhile. */
export async function runWithStateCheck(
  argv: readonly string[],
  io: Io,
  run: (io: Io) => Promise<number>,
): Promise<number> {
  const [name = ''] = argv;
  if (![...ABOUT_RECORDED_RUNS, ...WITH_ANY_DIRECTORY].includes(name)) return await run(io);
  const { runWithState: requiringState } = await import('../history/storage/state-storage.ts');
  return await requiringState(io, WITH_ANY_DIRECTORY.includes(name) ? repeated(argv) : undefined, run);
}

/** The playbook has not been read yet, and only the shipped ones are known to have no secret inputs. */
function repeated(argv: readonly string[]): string {
  const isShipped = /^[a-z][a-z-]*$/.test(argv[1] ?? '');
  return (isShipped ? undefined : processTitle(argv)) ?? shellCommand(['quorate', ...argv]);
}
