// After a failed login, the next one tests the host's port first, so that ssh does not wait for its timeout again.
import { expect, test } from 'vitest';
import { Unreachable } from '../../src/core/failure.ts';
import { newClusterCache } from '../../src/core/survey/cluster-cache.ts';
import { logIn } from '../../src/host/down-hosts.ts';

/** Logs in once for each outcome, and returns for each whether it was given a failure. */
async function portTestsOf(...outcomes) {
  const asker = { name: 'node003', clock: { now: () => 0 }, clusterCache: newClusterCache() };
  const tested = [];
  for (const outcome of outcomes) {
    const login = logIn(asker, 'login', async lastFailure => {
      tested.push(lastFailure !== undefined);
      if (outcome !== 'up') throw new Unreachable(asker.name, 'it does not answer', undefined, outcome);
    });
    await Promise.allSettled([login]);
  }
  return tested;
}

test('the port of a silent host is tested until the host has come back', async () => {
  expect(await portTestsOf('unknown', 'unknown', 'up', 'up')).toEqual([false, true, true, false]);
});

test.each(['busy', 'locked'])('a host that is %s always gets the full login timeout', async presence => {
  expect(await portTestsOf(presence, presence)).toEqual([false, false]);
});
