// The process that continues a lint that takes longer than usual (`cli/lint/lint-limits.ts`).
import type { Io, Terminal } from '../cli/io.ts';
import { checkAll } from '../cli/lint/lint-check.ts';
import { type LintAnswer, type LintWork, timeLimit } from '../cli/lint/lint-limits.ts';

const silent: Terminal = { isTTY: false, columns: 80, write: () => undefined };
const never = new AbortController().signal;
const answer = (message: LintAnswer): void => void process.send?.(message);

process.once('message', async ({ cwd, packageRoot, paths, settings, longestMs }: LintWork) => {
  const io: Io = {
    out: silent,
    err: silent,
    input: process.stdin,
    env: {},
    cwd,
    packageRoot,
    clock: { now: () => 0, sleep: async () => undefined },
    user: '',
    random: () => '',
    catchInterrupts: () => ({ stop: never, abort: never }),
  };
  const { limited } = timeLimit(longestMs, io);
  answer({ checked: await checkAll(io, paths, settings, { begin: at => answer({ at }), limited }) });
});
