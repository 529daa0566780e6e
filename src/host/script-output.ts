import { Failure } from '../core/failure.ts';
import type { Out } from '../core/host.ts';

/**
 * Returns what a script has printed about `subject`. Throws Failure `unknown-state` with the host's own reason if it has failed,
 * because its silence would otherwise pass for an answer.
 */
export function scriptOutput(out: Out, subject: string): string {
  if (out.code === 0) return out.stdout;
  throw new Failure('unknown-state', `${subject} could not be read: ${whyScriptFailed(out)}`);
}

/** True if a program that always prints its answer was killed, or has succeeded without one. That says nothing about its subject. */
export const isMute = ({ code, stdout }: Out): boolean => stdout === '' && (code === 0 || code > 128);

export function whyScriptFailed({ code, stderr }: Out): string {
  const lines = stderr.split('\n').filter(line => line.trim() !== '');
  // After a syntax error, bash also quotes the line.
  const why = lines.find(line => /syntax error/i.test(line)) ?? lines.at(-1) ?? `its script ended with status ${code}`;
  return why.slice(0, 300);
}
