import { expect, test } from 'vitest';
import { Failure } from '../../src/core/failure.ts';
import type { Probe } from '../../src/core/host.ts';
import { examineNodes } from '../../src/facts/host/examine.ts';
import { scriptedHost } from '../../src/sdk/testing/scripted-host.ts';

test('status reports a node on which sudo wants a password as locked, not as slow', async () => {
  const { host } = scriptedHost({ name: '', params: {}, hosts: { kv1: {} }, expect: {} });
  const refusal = new Failure('become-failed', 'sudo on kv1 wants a password', { hint: 'give it with -K' });
  const probe: Probe = { ...host, read: () => Promise.reject(refusal) };
  const examination = examineNodes(
    () => probe,
    ['kv1'],
    async () => true,
  );
  await examination.wait(['kv1'], 1000);
  expect(examination.locked.get('kv1')).toEqual({ why: 'sudo on kv1 wants a password', fix: 'give it with -K' });
});
