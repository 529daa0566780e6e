// The main thread blocks while another one asks the bridge for a plugin's result.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Plugins } from '../../src/modules/ansible/plugins.ts';

/** Wakes the main thread twice before it answers, as the late notification of an earlier call does once. */
const EARLY_THREAD = `
const { port, answered } = require('node:worker_threads').workerData;
port.once('message', () => {
  const untilMs = Date.now() + 5000;
  for (let woken = 0; woken < 2 && Date.now() < untilMs; ) woken += Atomics.notify(answered, 0);
  port.postMessage({ result: '"LOUD"' });
  Atomics.store(answered, 0, 1);
  Atomics.notify(answered, 0);
});`;

test('a call waits for its own answer, even if it is woken before that', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-thread-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'thread.cjs'), EARLY_THREAD);
  const plugins = new Plugins(join(folder, 'thread.cjs'), { env: {}, script: '' });
  const call = { kind: 'filter', name: 'shout', folders: [], positional: ['loud'], named: {}, variables: {} } as const;
  expect(plugins.run(call)).toBe('LOUD');
});
