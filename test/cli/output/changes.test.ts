// The summary of changes in the last line of a run.
import { expect, test } from 'vitest';
import { describeChanges } from '../../../src/cli/output/changes.ts';
import { RunProgress } from '../../../src/cli/output/run-progress.ts';
import { titleWithItem } from '../../../src/cli/output/text/format.ts';
import type { RunEvent } from '../../../src/core/event.ts';
import { stampEvents, where } from '../../support/run-events.ts';

type Ended = Extract<RunEvent, { type: 'ended' }>;

function ended(
  name: string,
  status: Ended['status'],
  more: Partial<Ended> & { item?: string; module?: string } = {},
): Ended {
  const { item, module, ...event } = more;
  const at = { ...where(name), ...(item === undefined ? {} : { item }), ...(module === undefined ? {} : { module }) };
  return { type: 'ended', where: at, status, durationMs: 1, changes: [], result: {}, ...event };
}

const begins = (check: boolean): RunEvent => ({
  ...{ type: 'run-started', run: 'r', playbook: 'p.yml', inputs: {}, hosts: ['h'] },
  check,
});
const error = { code: 'command-failed', message: 'status 1' } as const;
const half = (name: string, module: string) => ended(name, 'failed', { halfWay: true, error, module });

test.each<[string, boolean, Ended[], string]>([
  ['nothing', false, [ended('a', 'ok'), ended('b', 'skipped')], 'nothing was changed'],
  ['one change', false, [ended('a', 'changed')], '1 change was made'],
  ['two changes', false, [ended('a', 'changed'), ended('b', 'changed')], '2 changes were made'],
  [
    'a loop that failed after its first item',
    false,
    [ended('a', 'changed', { item: '1' }), ended('a', 'failed', { item: '2', error }), ended('a', 'failed', { error })],
    '1 change was made',
  ],
  [
    'a loop that came to its end',
    false,
    [ended('a', 'changed', { item: '1' }), ended('a', 'changed', { item: '2' }), ended('a', 'changed')],
    '2 changes were made',
  ],
  ['a failed command', false, [half('a', 'shell')], '1 command failed partway; what it did is unknown'],
  [
    'a failed task on the way',
    false,
    [ended('a', 'changed'), half('b', 'rsync_dir'), half('c', 'command')],
    '1 change was made; 2 tasks failed partway; what they did is unknown',
  ],
  [
    'a failure that was ignored',
    false,
    [ended('a', 'ignored', { halfWay: true, error, module: 'command' })],
    '1 command failed partway; what it did is unknown',
  ],
  ['a check without a change', true, [ended('a', 'ok')], '0 changes would be made'],
  ['a check with changes', true, [ended('a', 'changed'), ended('b', 'changed')], '2 changes would be made'],
  [
    'a check that left something open',
    true,
    [ended('a', 'unknown'), ended('b', 'unknown')],
    '2 steps depend on what was not run',
  ],
  [
    'a check with changes that left an item open',
    true,
    [ended('a', 'changed'), ended('b', 'unknown', { item: '1' }), ended('b', 'unknown')],
    '1 change would be made; 1 step depends on what was not run',
  ],
])('the last line of a run describes its changes after %s', (_, check, events, text) => {
  const progress = new RunProgress();
  for (const event of stampEvents([begins(check), ...events])) progress.update(event);
  expect(describeChanges(progress)).toBe(text);
});

test.each<[string, string[], string | undefined, string]>([
  ['Back up the certificates', [], 'ca', 'Back up the certificates (ca)'],
  ['Back up the peer certificate', [], 'peer', 'Back up the peer certificate (peer)'],
  ['Loop and register', [], 'a', 'Loop and register (a)'],
  ['Copy a file', ['a'], undefined, 'Copy a file (a)'],
  ['Step 2 of 3', ['2'], undefined, 'Step 2 of 3 (2)'],
  ['Add node002 as a learner', ['node002'], undefined, 'Add node002 as a learner'],
  ['Add node0021 as a learner', ['node002'], undefined, 'Add node0021 as a learner (node002)'],
  ['Copy to node002', ['node002'], 'ca', 'Copy to node002 (ca)'],
  ['Say something', [], '', 'Say something'],
])(
  'the title of the task “%s” shows the enclosing items %j and its own item %j as needed',
  (name, within, item, title) => {
    expect(titleWithItem(name, within, item)).toBe(title);
  },
);
