import { Failure } from '../../core/failure.ts';
import type { Host, RunOptions } from '../../core/host.ts';

/**
 * Runs a command that must succeed, and returns its output. Throws Failure `command-failed` with its error message and
 * exit status.
 */
export async function runChecked(host: Host, argv: readonly string[], options?: RunOptions): Promise<string> {
  const out = await host.run(argv, options);
  if (out.code === 0) return out.stdout;
  const why = out.stderr.trim() || `status ${out.code}`;
  throw new Failure('command-failed', `${argv[0]} on ${host.name}: ${why}`, {
    result: { cmd: [...argv], rc: out.code },
  });
}
