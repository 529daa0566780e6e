import { expect, test } from 'vitest';
import { readWatchers, watchersProblem } from '../../src/lab/watchers.ts';

test('hosts that need exactly the remaining inotify instances are accepted', () => {
  expect(watchersProblem({ used: 100, limit: 128 }, 7)).toBeUndefined();
});

test('a shortage of inotify instances is reported with the sysctl command that raises the limit', () => {
  expect(watchersProblem({ used: 100, limit: 128 }, 8)).toMatchObject({
    kind: 'missing',
    message: '8 hosts need 32 inotify instances, and of the 128 that root may have 100 are in use',
    hint: 'take another practice cluster down, or: sysctl fs.inotify.max_user_instances=1024',
  });
});

test('the used and allowed inotify instances of this machine are read', async () => {
  const { used, limit } = await readWatchers();
  expect(used).toBeGreaterThanOrEqual(0);
  expect(limit).toBeGreaterThan(0);
});
