// Read-ahead: which reads are sent before their tasks start, and that no task gets a stale result.
import { expect, test } from 'vitest';
import type { Play, Step } from '../../../src/core/plan.ts';
import type { Template } from '../../../src/core/template.ts';
import { Unknown } from '../../../src/core/value.ts';
import { readCommand } from '../../../src/host/read-command.ts';
import { debug } from '../../../src/modules/control/debug.ts';
import { run } from '../../../src/runner/run.ts';
import { machineWith } from '../../support/machine.ts';
import {
  actModule,
  args,
  block,
  expr,
  lit,
  loopOver,
  observeModule,
  plan,
  play,
  ref,
  type TaskOverrides,
  task,
  world,
} from '../../support/world.ts';

const inspects = observeModule(
  async (probe, { path }) => {
    await probe.read(readCommand(['stat', String(path)]));
    return { next: `${path}2` };
  },
  { isInstant: true },
);
const read = (path: string | Template, more: TaskOverrides = {}) => task(inspects, { args: args({ path }), ...more });
const show = (msg: Template) => task(debug, { args: args({ msg }) });
const change = task(actModule(async () => ({})));
const lookup = expr(({ machine }) => machine?.run('touch b') ?? new Unknown('the run'));

/** The requests in order, with a dot for the end of each task and item. */
async function traffic(steps: readonly Step[], more: Partial<Play> = {}, taskMs = 0): Promise<string> {
  const log: string[] = [];
  let nowMs = 0;
  const { deps } = world({
    emit: ({ type }) => {
      if (type !== 'ended') return;
      log.push('.');
      nowMs += taskMs;
    },
    execute: async (_, { argv }) => {
      log.push(argv[1] ?? '');
      return { code: 0, stdout: '', stderr: '', durationMs: 1 };
    },
  });
  const machine = { ...machineWith(), run: () => String(log.push('lookup')) };
  // A run that can be resumed also computes a digest of each task's parameters.
  await run(plan(play(steps, more)), {
    ...deps,
    machine,
    resume: 'quorate resume',
    clock: { ...deps.clock, now: () => nowMs },
  });
  return log.join(' ');
}

test.each<[string, readonly Step[], string]>([
  ['consecutive reads go out together', [read('a'), read('b'), read('c')], 'a b c . . .'],
  [
    'the reads of a loop go out together',
    [read(ref('item'), { loop: loopOver(['a', 'b']) }), read('c')],
    'a b c . . . .',
  ],
  ['reads with a message between them go out together', [read('a'), show(lit('x')), read('b')], 'a b . . .'],
  ['nothing is read across a change', [read('a'), read('b'), change, read('c'), read('d')], 'a b . . . c d . .'],
  ['nothing is read across a block', [read('a'), block([change]), read('b')], 'a . . b .'],
  [
    'nothing is read across a task that may wait',
    [read('a'), read('b', { retries: lit(1) }), read('c')],
    'a . b . c .',
  ],
  ['a skipped task reads nothing', [read('a'), read('b', { when: [lit(false)] }), read('c')], 'a c . . .'],
  [
    'a read waits for the result that it uses, though an older one has that name',
    [read('x', { register: 'r' }), change, read('a', { register: 'r' }), read(ref('r.next')), read('c')],
    'x . . a c . a2 . .',
  ],
  [
    'a lookup runs once, and discards the prefetched results',
    [read('a'), read(lookup), read('b')],
    'a b . lookup 4 . b .',
  ],
  [
    'a lookup in a message also discards the prefetched results',
    [read('a'), show(lookup), read('b')],
    'a b . lookup . b .',
  ],
  ['a mistake fails its own task only', [read('a'), read(ref('nothing')), read('c')], 'a . .'],
])('read-ahead: %s', async (_, steps, expected) => {
  expect(await traffic(steps)).toBe(expected);
});

test('a result that was read ahead is not used once it is too old', async () => {
  expect(await traffic([read('a'), read('b'), read('c')], {}, 3_000)).toBe('a b c . . c .');
});

test('nothing is read ahead with `strategy: free`, because other hosts may make changes at any time', async () => {
  expect(await traffic([read('a'), read('b')], { free: true })).toBe('a . b .');
});
