// The confirmed plan as the progress of a run, at a terminal of 80 × 24 and in the log.
import { expect, test } from 'vitest';
import { plainView } from '../../../../src/cli/output/plain.ts';
import { terminalView } from '../../../../src/cli/output/terminal/terminal.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { promotes, stampEvents, where } from '../../../support/run-events.ts';
import { FakeTerminal } from '../../../support/screen.ts';

const at = name => where(name, { phase: 'Add the nodes' });
const planOf = names => [
  { type: 'planned-changes', steps: names.map(name => ({ ...at(name), verdict: promotes })) },
  { type: 'play-started', play: 'p', name: 'Play', hosts: ['headnode'] },
];
const started = name => ({ type: 'task-started', ...at(name), hosts: ['headnode'] });
const begun = name => [started(name), { type: 'judged', where: at(name), verdict: promotes }];
const ended = (name, status) => ({ type: 'ended', where: at(name), status, durationMs: 5, changes: [], result: {} });
const made = name => [...begun(name), ended(name, 'changed')];
const runEnded = outcome => ({ type: 'run-ended', outcome, durationMs: 0, totals: {}, next: [] });

/** Returns the lines below the heading of the play, with `*` for each spinner. */
async function screenAfter(...events) {
  const terminal = new FakeTerminal(80);
  const clock = new ManualClock(0);
  const view = terminalView(terminal, { colour: false, clock });
  for (const event of stampEvents(events.flat())) view.event(event);
  await new Promise(setImmediate);
  await clock.advance(80);
  return terminal.text.split('Play  headnode\n')[1].replace(/[⠀-⣿]/g, '*');
}

test('the progress list shows finished, skipped, running and pending steps', async () => {
  const screen = await screenAfter(planOf(['Add', 'Move', 'Start', 'Promote']), made('Add'), begun('Start'));
  expect(screen).toContain('  Step 3 of 4\n  ✔ 1. Add\n  ○ 2. Move (not needed)\n  * 3. Start\n    4. Promote\n');
});

test('the progress list shows a step as running until the waits after its change are over', async () => {
  const screen = await screenAfter(planOf(['Start', 'Promote']), made('Start'), started('Wait for it'));
  expect(screen).toMatch(/\* 1\. Start.*\* Wait for it/s);
});

test('the progress list inserts an unplanned change without renumbering the steps', async () => {
  const screen = await screenAfter(planOf(['Add', 'Promote']), made('Add'), begun('Restart'));
  expect(screen).toContain('  ✔ 1. Add\n  * not in the plan: Restart\n    2. Promote\n');
});

test('the progress list marks a step that is being retried', async () => {
  const retry = { type: 'retry', where: at('Add'), attempt: 1, attempts: 3, waitMs: 0, because: 'busy' };
  expect(await screenAfter(planOf(['Add']), begun('Add'), retry)).toContain('* 1. Add (retrying)');
});

test.each([1, 2, 8, 30, 59, 60])(
  'a plan of 60 steps fits on the screen at step %i, and accounts for all',
  async step => {
    const names = Array.from({ length: 60 }, (_, index) => `Change ${index + 1}`);
    const screen = await screenAfter(planOf(names), names.slice(0, step - 1).flatMap(made), begun(names[step - 1]));
    expect(screen.split('\n').length).toBeLessThanOrEqual(24);
    expect(screen).toMatch(new RegExp(`\\* +${step}\\. Change ${step}\n`));
    const folded = [...screen.matchAll(/(\d+) (?:earlier|more) steps/g)].reduce(
      (sum, [, count]) => sum + Number(count),
      0,
    );
    expect(folded + screen.match(/\d\. Change/g).length).toBe(60);
  },
);

test('the list stays above the summary only if the run has stopped halfway', async () => {
  const events = [...planOf(['Add', 'Start', 'Promote']), ...made('Add'), ...begun('Start')];
  const failed = await screenAfter(events, ended('Start', 'failed'), runEnded('failed'));
  expect(failed).toContain('1 of 3 steps done\n  ✔ 1. Add\n  ✖ 2. Start (failed)\n    3. Promote\n\nFAILED');
  expect(await screenAfter(events, ended('Start', 'changed'), made('Promote'), runEnded('done'))).not.toContain(
    '1. Add',
  );
});

test('a step whose wait was ignored gets no tick if a later task fails the run', async () => {
  const events = [...planOf(['Start', 'Promote']), ...made('Start'), started('Wait'), ended('Wait', 'ignored')];
  const reported = [...begun('Clean up'), ended('Clean up', 'changed'), started('Report'), ended('Report', 'failed')];
  expect(await screenAfter(events, reported, runEnded('failed'))).toContain('✖ 1. Start (failed)');
  expect(await screenAfter(events, begun('Promote'))).toContain('✔ 1. Start');
});

test('a warning is printed at once while the progress list is shown', async () => {
  const screen = await screenAfter(planOf(['Add']), begun('Add'), { type: 'warning', message: 'the disk is slow' });
  expect(screen).toMatch(/^ {2}warning: the disk is slow\n/);
});

test('the log numbers each change and its waits, which have their time and their limit', () => {
  let log = '';
  const view = plainView(text => (log += text));
  const wait = { type: 'progress', where: at('Wait'), progress: { text: 'etcd starts', limitMs: 300_000 } };
  const events = [
    ...planOf(['Add', 'Start']),
    ...made('Add'),
    ...made('Start'),
    started('Wait'),
    wait,
    runEnded('done'),
  ];
  for (const event of stampEvents(events, 20_000)) view.event(event);
  expect(log).toMatch(/changed +Add \(5ms\), step 1 of 2\n/);
  expect(log).toMatch(/waiting +Wait: etcd starts \(20s, at most 5m\), step 2 of 2\n/);
});

test('after the last step, the list shows that work remains', async () => {
  const screen = await screenAfter(planOf(['Restore']), made('Restore'), { ...started('Start etcd'), phase: 'Start' });
  expect(screen).toContain('  After step 1 of 1\n  ✔ 1. Restore\n  * Finish the remaining tasks');
});

test('a command in a warning keeps a line of its own', async () => {
  const message = "To delete them:\n  ssh node001 'rm -r -- /old'\nthese stay on node002";
  expect(await screenAfter(planOf(['Add']), { type: 'warning', message })).toMatch(/^ +ssh node001 'rm -r -- \/old'$/m);
});

test.each([
  ['task-failed', '! Add the nodes'],
  ['unreachable', '✔ Add the nodes'],
])('a phase with an ignored error %s is shown as "%s"', async (code, line) => {
  const ignored = { ...ended('Take a snapshot', 'ignored'), error: { code, message: 'it has failed' } };
  expect(await screenAfter(planOf([])[1], started('Take a snapshot'), ignored, runEnded('done'))).toContain(line);
});

test.each([
  ['task-failed', '! Add the nodes'],
  ['unreachable', '✔ Add the nodes'],
])('a phase with an ignored error %s in a loop is shown as "%s"', async (code, line) => {
  const loop = ended('Find out who answers', 'ignored');
  const item = { ...loop, where: { ...loop.where, item: 'node002' }, error: { code, message: 'it has failed' } };
  const events = [started('Find out who answers'), item, loop, runEnded('done')];
  expect(await screenAfter(planOf([])[1], ...events)).toContain(line);
});
