// The entry point of the practice cluster's `cmsh`. It runs as a separate program, so it may use `process`.

import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { text as readAll } from 'node:stream/consumers';
import { after } from '../../core/timer.ts';
import { delayOf } from '../site/traits.ts';
import { NOT_CONNECTED, type Output, runBatch } from './cmsh/batch.ts';
import { execute } from './cmsh/execute.ts';
import { runInteractive } from './cmsh/interactive.ts';
import { CMSH_USAGE, type Invocation, parseInvocation } from './cmsh/invocation.ts';
import { openSession, type Session } from './cmsh/session.ts';
import { parseCommands } from './cmsh/tokens.ts';
import { passiveHost } from './head-role.ts';
import { NO_STATE, type State } from './state.ts';
import { openStore } from './store.ts';

const output: Output = {
  out: line => void process.stdout.write(`${line}\n`),
  err: line => void process.stderr.write(`${line}\n`),
};

process.exitCode = await main(process.argv.slice(2)).catch((error: NodeJS.ErrnoException) => {
  // Report system errors, such as a missing file or a full disk, without a stack trace.
  if (error.syscall === undefined) throw error;
  output.err(`cmsh: ${error.message}`);
  return 1;
});

async function main(argv: readonly string[]): Promise<number> {
  const invocation = parseInvocation(argv);
  if (typeof invocation === 'string') {
    output.out(invocation);
    return 1;
  }
  if (invocation.help) {
    output.out(CMSH_USAGE);
    return 0;
  }
  const interactive = invocation.source === undefined && process.stdin.isTTY === true;
  const session = await connect(invocation, interactive);
  if (!invocation.noRc) await runRcFiles(session);
  if (interactive) {
    await runInteractive(session, invocation, process.stdin, process.stdout);
    return 0;
  }
  const { source } = invocation;
  const fromInput = source === undefined;
  let text: string;
  if (fromInput) text = await readAll(process.stdin);
  else if ('text' in source) text = source.text;
  else text = await readFile(source.file, 'utf8');
  return runBatch(session, parseCommands(text), { ...invocation, echo: invocation.echo || fromInput }, output);
}

async function connect(invocation: Invocation, interactive: boolean): Promise<Session> {
  const store = openStore(join(invocation.spool, 'state.json'));
  const here = invocation.host === undefined || /^(localhost|127\.0\.0\.1|master)(:\d+)?$/.test(invocation.host);
  const load = (): Promise<State | undefined> => store.load().catch(() => undefined);
  const first = await load();
  const delayS = delayOf(first?.site ?? [], 'slow-cmsh');
  const state = delayS > 0 ? await new Promise<void>(resolve => after(delayS * 1000, resolve)).then(load) : first;
  const connected = here && state !== undefined && !state.faults.notConnected && !invocation.noConnect;
  if (!connected && !invocation.noConnect) output.out(NOT_CONNECTED.text);
  const without = { ...store, load: async () => state ?? NO_STATE };
  const passive = passiveHost(state ?? NO_STATE);
  return openSession(connected ? store : without, state ?? NO_STATE, {
    interactive,
    connected,
    passiveHost: passive,
  });
}

async function runRcFiles(session: Session): Promise<void> {
  for (const path of ['/etc/cmshrc', join(homedir(), '.cmshrc')]) {
    const text = await readFile(path, 'utf8').catch(() => '');
    for (const command of parseCommands(text)) {
      const answer = await execute(session, command);
      if (answer.text !== '') output.out(answer.text);
    }
  }
}
