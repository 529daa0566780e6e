import { expect, test } from 'vitest';
import { whyAdviceFailed } from '../../../src/cli/status/failed-advice.ts';
import type { StampedEvent } from '../../../src/core/event.ts';
import type { Json } from '../../../src/core/value.ts';
import type { About } from '../../../src/runner/journal/format.ts';
import { goodRun, stamped } from '../../support/run-events.ts';

const about: About = {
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
  header: { journal: 1, run: 'r1', about: { ...about, inputs } },
  events,
  torn: false,
});

test.each([
  ['the same', 'quorate run start-member -e node=node002', journal({ node: 'node002', stable_for: 1 }), 'it is masked'],
  ['several nodes', 'quorate run start-member -e node=a,b', journal({ node: ['a', 'b'] }), 'it is masked'],
  ['another node', 'quorate run start-member -e node=node003', journal({ node: 'node002' }), undefined],
  [
    'without the risk that the command allows',
    'quorate run start-member -e node=node002 --allow voters-down',
    journal({ node: 'node002' }),
    undefined,
  ],
  ['another playbook', 'quorate run remove-member -e node=node002', journal({ node: 'node002' }), undefined],
  ['a resume', 'quorate resume r1', journal({}), undefined],
  [
    'one that came to its end',
    'quorate run start-member -e node=node002',
    journal({ node: 'node002' }, [{ ...end, outcome: 'done' }]),
    undefined,
  ],
  [
    'one that changed members',
    'quorate run start-member -e node=node002',
    journal({ node: 'node002' }, [...stamped(goodRun), end]),
    undefined,
  ],
])('%s', (_, command, past, why) => {
  expect(whyAdviceFailed(command, past)).toBe(why);
});
