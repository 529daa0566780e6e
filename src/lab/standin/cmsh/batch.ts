// Non-interactive cmsh, with commands from -c, -f or standard input. Little is known about how the real cmsh reports
// errors, so the profiles model three behaviours that users have seen or the manual suggests.

import { newEvents, printableEvents } from './event-output.ts';
import { execute } from './execute.ts';
import type { Invocation } from './invocation.ts';
import { type CommandOutput, type Session, success } from './session.ts';
import type { Command } from './tokens.ts';

export interface Output {
  out(line: string): void;
  err(line: string): void;
}

/**
 * Runs `commands` in order and returns the exit status. Under the profile `strict`, errors go to stderr and any error
 * gives status 1. Under `lax` and `silent`, errors go to stdout and the status is 1 only if the last command failed.
 */
export async function runBatch(
  session: Session,
  commands: readonly Command[],
  invocation: Invocation,
  output: Output,
): Promise<number> {
  let failures = 0;
  let lastFailed = false;
  for (const [index, command] of commands.entries()) {
    if (session.ended) break;
    if (invocation.echo) output.out(command.source);
    const result = await execute(session, command);
    print(session, result, output);
    if (invocation.controlFlag) output.out('\x03');
    for (const line of printableEvents(session, invocation)) output.out(line);
    if (session.state.site.includes('cmsh-goes-on')) continue;
    if (result.failed) failures += 1;
    lastFailed = result.failed && index === commands.length - 1;
    if (result.failed && invocation.quitOnError) break;
  }
  session.state = await session.store.load();
  for (const event of newEvents(session, invocation)) output.out(event);
  const bad = session.state.profile === 'strict' ? failures > 0 : lastFailed;
  return bad ? 1 : 0;
}

function print(session: Session, { text, failed }: CommandOutput, output: Output): void {
  if (text === '') return;
  if (failed && session.state.profile === 'strict') output.err(text);
  else output.out(text);
}

/** The message that cmsh prints if CMDaemon doesn't respond. cmsh then continues without modes. */
export const NOT_CONNECTED: CommandOutput = success(
  "CMMain::verifyAPI, rpc: Couldn't resolve host name.\nNot connected!",
);
