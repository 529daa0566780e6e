import { afterEach, expect, test, vi } from 'vitest';
import { plainView } from '../../../src/cli/output/plain.ts';

afterEach(() => void vi.useRealTimers());

test('a log is never silent for more than ten seconds, except at a prompt', async () => {
  vi.useFakeTimers();
  const lines: string[] = [];
  const view = plainView(text => lines.push(text));
  view.event({ type: 'dry-run', atMs: 0, at: 'Check the cluster' });
  vi.advanceTimersByTime(25_000);
  await view.quiet(async () => vi.advanceTimersByTime(60_000));
  expect(lines.filter(Boolean)).toEqual(
    ['00:00:10', '00:00:20'].map(time => `${time} working     dry run: Check the cluster\n`),
  );
});
