import { expect, test } from 'vitest';
import type { StampedEvent } from '../../../src/core/event.ts';
import type { Json } from '../../../src/core/value.ts';
import { repeatsFailedRun } from '../../../src/diagnosis/failed-advice.ts';
import { failedRunIn } from '../../../src/history/failed-run.ts';
import type { RunMetadata } from '../../../src/runner/journal/format.ts';
import { VERSION } from '../../../src/runner/journal/format.ts';
import { goodRun, stampEvents } from '../../support/run-events.ts';

const about: RunMetadata = {
  ...{ version: '1', user: 'root', host: 'headnode', cwd: '/', playbook: 'start-member', options: { forks: 10 } },
  ...{ inputs: {}, secrets: [], files: {}, inventory: { origin: '', hosts: [], groups: {} } },
};
const end: Extract<StampedEvent, { type: 'run-ended' }> = {
  type: 'run-ended',
  outcome: 'failed',
  ...{ durationMs: 1, totals: {}, next: [], atMs: 9, sequence: 99 },
  error: { code: 'command-failed', message: 'it is masked\nand more' },
};
const journal = (inputs: Record<string, Json>, events: readonly StampedEvent[] = [end]) => ({
  header: { journal: VERSION, run: 'r1', about: { ...about, inputs } },
  events,
  torn: false,
});

const start = (...node: string[]) => ({ playbook: 'start-member', inputs: { node } });

test.each([
  ['the same', start('node002'), journal({ node: 'node002', stable_for: 1 }), 'it is masked'],
  ['several nodes', start('a', 'b'), journal({ node: ['a', 'b'] }), 'it is masked'],
  ['another node', start('node003'), journal({ node: 'node002' }), undefined],
  [
    'without the risk that the command allows',
    { ...start('node002'), allow: ['voters-down'] },
    journal({ node: 'node002' }),
    undefined,
  ],
  ['another playbook', { ...start('node002'), playbook: 'remove-member' }, journal({ node: 'node002' }), undefined],
  [
    'one that came to its end',
    start('node002'),
    journal({ node: 'node002' }, [{ ...end, outcome: 'done' }]),
    undefined,
  ],
  [
    'one that changed members',
    start('node002'),
    journal({ node: 'node002' }, [...stampEvents(goodRun), end]),
    undefined,
  ],
])('status decides whether its advice would repeat a failed run: %s', (_, command, past, why) => {
  const failed = failedRunIn(past, 0);
  expect(failed && repeatsFailedRun(command, failed) ? failed.why : undefined).toBe(why);
});
