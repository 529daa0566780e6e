import { expect, test } from 'vitest';
import type { Risk } from '../../../src/core/guard.ts';
import { convergeModule, eventsOf, failModule, guardOf, promote, remove, runSteps, task } from '../../support/world.ts';

const step = { host: 'node001', command: 'etcdctl member promote 2f' };

/**
 * A guarded task that promotes node002. Its `byHand` returns the manual steps, which are the commands that a user would
 * type instead. In these tests, `convergeModule({ value: 'old' }, 'new')` is a fake module with one pending change, and
 * `guardOf(verdict)` is a guard that always gives that verdict.
 */
const promotes = () =>
  task(convergeModule({ value: 'old' }, 'new', { guarded: true, risks: () => [promote], byHand: () => [step] }), {
    name: 'promote',
  });

test('check mode reports the manual commands for each change', async () => {
  const { events } = await runSteps([promotes()], { guard: guardOf('safe'), options: { check: true } });
  expect(eventsOf(events, 'ended').map(event => event.byHand)).toEqual([[step]]);
  expect(eventsOf(events, 'run-ended')[0]?.remaining).toBeUndefined();
});

test('a run that fails midway lists the manual steps for its remaining changes only', async () => {
  const one = promotes();
  const broken = convergeModule({ value: 'old' }, 'new', {
    byHand: () => [{ ...step, command: 'mkdir -p /var/lib/etcd' }],
    apply: async () => undefined,
  });
  const two = task(broken, { name: 'make it' });
  const { outcome, events } = await runSteps([one, two], { guard: guardOf('safe'), options: { yes: true } });
  expect(outcome).toBe('failed');
  const { remaining = [] } = eventsOf(events, 'run-ended')[0] ?? {};
  expect(remaining.map(left => [left.where.name, left.steps[0]?.command])).toEqual([
    ['make it', 'mkdir -p /var/lib/etcd'],
  ]);
});

test('no manual steps are listed after a refusal, before the confirmation, or for a task with no_log', async () => {
  const refused = await runSteps([promotes()], { guard: guardOf('refused'), options: { yes: true } });
  expect(refused.outcome).toBe('refused');
  const failed = await runSteps([task(failModule), promotes()], { guard: guardOf('safe'), options: { yes: true } });
  expect(failed.outcome).toBe('failed');
  for (const { events } of [refused, failed]) expect(eventsOf(events, 'run-ended')[0]?.remaining).toBeUndefined();

  const quiet = await runSteps([{ ...promotes(), noLog: true }], { guard: guardOf('safe'), options: { check: true } });
  expect(eventsOf(quiet.events, 'ended')[0]?.byHand).toBeUndefined();
});

test('manual steps after a membership change name the hosts that are voters by then', async () => {
  const where = (risks: readonly Risk[]) =>
    task(
      convergeModule({ value: 'old' }, 'new', {
        risks: () => risks,
        byHand: (_, { etcdHosts }) => [{ host: etcdHosts[0] ?? '', command: etcdHosts.join(' ') }],
      }),
    );
  const { events } = await runSteps([where([promote]), where([remove]), where([])], {
    hosts: ['node001', 'node002', 'node003'],
    groups: { etcd: ['node003'] },
    play: { hosts: ['node001'] },
    guard: guardOf('safe'),
    options: { check: true },
  });
  expect(eventsOf(events, 'ended').map(event => event.byHand?.[0]?.command)).toEqual([
    'node003',
    'node002 node003',
    'node002 node003',
  ]);
});
