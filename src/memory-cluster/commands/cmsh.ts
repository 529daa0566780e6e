import type { Out } from '../../core/host.ts';
import { NOT_CONNECTED, type Output, runBatch } from '../../lab/standin/cmsh/batch.ts';
import { parseInvocation } from '../../lab/standin/cmsh/invocation.ts';
import { openSession } from '../../lab/standin/cmsh/session.ts';
import { parseCommands } from '../../lab/standin/cmsh/tokens.ts';
import type { Store } from '../../lab/standin/store.ts';

/** Runs the practice cluster's `cmsh` in this process, on the state in `store`. */
export async function runCmsh(store: Store, words: readonly string[], script: string): Promise<Out> {
  const invocation = parseInvocation(words);
  if (typeof invocation === 'string') throw new Error(invocation);
  const lines: { out: string[]; err: string[] } = { out: [], err: [] };
  const output: Output = { out: line => void lines.out.push(line), err: line => void lines.err.push(line) };
  const state = await store.load();
  const connected = !state.faults.notConnected;
  if (!connected) output.out(NOT_CONNECTED.text);
  const session = openSession(store, state, { interactive: false, connected });
  const code = await runBatch(session, parseCommands(script), invocation, output);
  const text = (of: readonly string[]): string => of.map(line => `${line}\n`).join('');
  return { code, stdout: text(lines.out), stderr: text(lines.err), durationMs: 1 };
}
