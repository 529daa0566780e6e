// The worker process that takes over if linting is larger or slower than usual (see `lint-driver/limits.ts`).
import type { Io, Terminal } from '../io/io.ts';
import { checkAll } from '../lint-driver/check.ts';
import { type LintMessage, type LintRequest, timeLimit } from '../lint-driver/limits.ts';

const silent: Terminal = { isTTY: false, columns: 80, write: () => undefined };
const never = new AbortController().signal;
const answer = (message: LintMessage, then = (): void => undefined): void => void process.send?.(message, then);

/** Included files are reported in groups of this size, which few playbooks reach. */
const GROUP = 50;

process.once('message', async ({ cwd, env, packageRoot, paths, settings, longestMs }: LintRequest) => {
  const io: Io = {
    out: silent,
    err: silent,
    input: process.stdin,
    env,
    cwd,
    packageRoot,
    clock: { now: () => performance.now(), sleep: async () => undefined },
    user: '',
    random: () => '',
    catchInterrupts: () => ({ stop: never, abort: never }),
  };
  let included = 0;
  const begin = (at: string): void => {
    included = 0;
    answer({ at });
  };
  const include = (): void => {
    included += 1;
    if (included % GROUP === 0) answer({ included: GROUP });
  };
  const checked = await checkAll(io, paths, settings, { ...timeLimit(longestMs, io), begin, include });
  // A custom module may have left a timer running.
  answer({ checked }, () => process.exit());
});
