import { expect, onTestFinished, test } from 'vitest';
import { Cancelled } from '../../../src/core/failure.ts';
import { firstSuccessfulAttempt } from '../../../src/etcd/client/ask-hosts.ts';
import { fakeClock } from '../../support/world.ts';

test('a host that is cancelled after the others have answered leaves no unhandled rejection', async () => {
  const unhandled = [];
  const note = reason => unhandled.push(reason);
  process.on('unhandledRejection', note);
  onTestFinished(() => void process.off('unhandledRejection', note));
  const slow = Promise.withResolvers();
  const attempts = new Map([
    ['node001', Promise.resolve({ host: 'node001', kind: 'no-read', why: 'no quorum', answers: true })],
    ['node002', slow.promise],
  ]);
  const probe = { clock: fakeClock(), signal: new AbortController().signal };
  expect(await firstSuccessfulAttempt(attempts, ['node001'], probe)).toBeUndefined();
  slow.reject(new Cancelled('the connection was closed'));
  await new Promise(resolve => setImmediate(resolve));
  expect(unhandled).toEqual([]);
});
