import { INPUT_FILE, type ReadCommand } from '../../core/host.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { readCommand } from '../../host/read-command.ts';
import { invocation, scriptText } from './script.ts';

/** Builds every call of cmsh that only reads. It usually takes less than a second, but much longer if CMDaemon is busy. */
export function cmshRead(path: string, commands: readonly string[]): ReadCommand {
  return readCommand(invocation(INPUT_FILE, path), { input: scriptText(commands), timeoutMs: LIMITS.cmsh.ms });
}
