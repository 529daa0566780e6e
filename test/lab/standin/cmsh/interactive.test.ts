import { PassThrough } from 'node:stream';
import { text as streamText } from 'node:stream/consumers';
import { setImmediate as settled } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { runInteractive } from '../../../../src/lab/standin/cmsh/interactive.ts';
import { parseInvocation } from '../../../../src/lab/standin/cmsh/invocation.ts';
import { openSession } from '../../../../src/lab/standin/cmsh/session.ts';
import { logEvent } from '../../../../src/lab/standin/events.ts';
import { clusterState } from '../../../../src/memory-cluster/platforms/bcm-state.ts';
import { memoryStore } from '../../../../src/memory-cluster/platforms/bcm-store.ts';

test('an event is printed once, even if an earlier read of the state ends after a later one', async () => {
  const store = memoryStore(clusterState(['node001']));
  const reads: (() => void)[] = [];
  store.load = () => {
    const { state } = store;
    return new Promise(resolve => reads.push(() => resolve(state)));
  };
  const log = (text: string): Promise<unknown> =>
    store.update(state => {
      logEvent(state, 0, { level: 'notice', host: 'node001', text });
      return true;
    });
  const invocation = parseInvocation([]);
  if (typeof invocation === 'string') throw new Error(invocation);
  const [input, output] = [new PassThrough(), new PassThrough()];
  const session = openSession(store, store.state, { interactive: true, connected: true });
  const running = runInteractive(session, invocation, input, output);

  for (const texts of [['first', 'second'], ['third']]) {
    for (const text of texts) await log(text);
    for (const endRead of reads.splice(0).reverse()) endRead();
    await settled();
  }
  input.end();
  await running;
  expect((await streamText(output.end())).match(/first|second|third/g)).toEqual(['first', 'second', 'third']);
});
