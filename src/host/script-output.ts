import { Failure } from '../core/failure.ts';
import type { Out } from '../core/host.ts';

/**
 * Returns a script's output. If the script failed, throws Failure `unknown-state` with the host's error message,
 * because empty output would otherwise be mistaken for a result.
 */
export function scriptOutput(out: Out, subject: string): string {
  if (out.code === 0) return out.stdout;
  throw new Failure('unknown-state', `${subject} could not be read: ${whyScriptFailed(out)}`);
}

/** True if a program was killed or succeeded without printing its result, so that nothing can be concluded. */
export const endedWithoutOutput = ({ code, stdout }: Out): boolean => stdout === '' && (code === 0 || code > 128);

export function whyScriptFailed({ code, stderr }: Out): string {
  const lines = stderr.split('\n').filter(line => line.trim() !== '');
  // After a syntax error, bash also quotes the line.
  const why = lines.find(line => /syntax error/i.test(line)) ?? lines.at(-1) ?? `its script ended with status ${code}`;
  return why.slice(0, 300);
}
