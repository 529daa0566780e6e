import { describe, expect, test } from 'vitest';
import { Failure } from '../../../src/core/failure.ts';
import type { MembershipView } from '../../../src/core/guard.ts';
import type { Step } from '../../../src/core/plan.ts';
import type { RunSummary } from '../../../src/runner/interpreter/summarize-result.ts';
import { run } from '../../../src/runner/run.ts';
import { withoutQuorum } from '../../../src/runner/safety/without-quorum.ts';
import {
  brings,
  eventsOf,
  fails,
  guardOf,
  looks,
  plan,
  play,
  promote,
  runSteps,
  task,
  world,
} from '../../support/world.ts';

const words = (message: string): RunSummary => ({
  outcome: 'failed',
  error: { code: 'task-failed', message, hint: 'look at it' },
  next: ['quorate status'],
});

/** Each voter by its health. */
function view(health: Readonly<Record<string, 'healthy' | 'unhealthy' | 'unknown'>>): MembershipView {
  const voters = Object.entries(health);
  const healthy = voters.filter(([, one]) => one === 'healthy').length;
  const quorum = Math.floor(voters.length / 2) + 1;
  return {
    clusterId: 'c1',
    members: [
      ...voters.map(([name, one], index) => ({
        id: `a${index}`,
        name,
        role: 'voter' as const,
        health: one,
        leader: false,
        peerUrl: `https://${name}:2380`,
      })),
      { id: 'b1', name: '', role: 'learner', health: 'unknown', leader: false, peerUrl: 'https://node003:2380' },
    ],
    quorumStatus: { voters: voters.length, healthy, learners: 1, quorum, spareVoters: healthy - quorum },
  };
}

const message = 'etcd on node003 is not active after 30 s: it is activating';

test('the voters for lack of which there is no quorum are named', () => {
  const ended = withoutQuorum(words(message), view({ node001: 'healthy', node002: 'unknown' }));
  expect(ended).toEqual({
    ...words(`${message}; there is no quorum, which may be the cause: node002 does not answer`),
  });
  const both = withoutQuorum(words(message), view({ node001: 'healthy', node002: 'unknown', node004: 'unhealthy' }));
  expect(both.error?.message).toMatch(/the cause: node002, node004 do not answer$/);
});

test.each<[string, RunSummary, MembershipView | undefined]>([
  ['there is a quorum', words(message), view({ node001: 'healthy', node002: 'healthy', node004: 'unknown' })],
  ['the cause names one', words('node002 is not healthy'), view({ node001: 'healthy', node002: 'unknown' })],
  ['nothing was seen', words(message), undefined],
  ['it came to its goal', { outcome: 'done', next: [] }, view({ node001: 'unknown', node002: 'unknown' })],
])('nothing is added where %s', (_, said, seen) => {
  expect(withoutQuorum(said, seen)).toBe(said);
});

describe('what to type next', () => {
  const changes = () => task(brings({ value: 'a' }, 'b'), { name: 'change' });
  const breaks = task(
    looks(async () => {
      throw new Failure('command-failed', 'rc 1');
    }),
  );
  const stops = (outside: { readonly stop: AbortController }) =>
    looks(async () => {
      outside.stop.abort();
      return {};
    });

  test.each<[string, readonly Step[], readonly string[]]>([
    ['after a failure', [breaks], ['quorate status', 'quorate run site.yml']],
    ['after a failure on the way', [changes(), breaks], ['quorate status', 'quorate resume r1']],
    ['after a check that does not hold', [task(fails)], ['quorate status']],
    ['after such a check on the way', [changes(), task(fails)], ['quorate status', 'quorate resume r1']],
  ])('%s', async (_, steps, next) => {
    const outside = world();
    await run(plan(play(steps)), { ...outside.deps, resume: 'quorate resume r1' });
    expect(eventsOf(outside.events, 'run-ended')[0]?.next).toEqual(next);
  });

  test.each<[string, readonly (readonly string[])[], readonly string[]]>([
    [
      'as it is accepted, where the playbook foresees all that is refused',
      [['lost-quorum', 'x'], ['lost-quorum']],
      ['quorate run site.yml --allow lost-quorum'],
    ],
    ['never the same command, where it does not foresee all of it', [['lost-quorum'], []], []],
  ])('after a refusal: %s', async (_, allowed, more) => {
    const steps = allowed.map(allow =>
      task(brings({ value: 'a' }, 'b', { guarded: true, risks: () => [promote] }), { allow }),
    );
    const { events } = await runSteps(steps, { guard: guardOf('refused') });
    expect(eventsOf(events, 'run-ended')[0]?.next).toEqual(['quorate status', ...more]);
  });

  test.each<[string, readonly Step[], readonly string[]]>([
    ['nothing, where nothing was changed', [], []],
    ['the resume, where something was', [changes()], ['quorate resume r1']],
  ])('by whoever stopped the run: %s', async (_, before, next) => {
    const outside = world();
    const steps = [...before, task(stops(outside)), changes()];
    await run(plan(play(steps)), { ...outside.deps, resume: 'quorate resume r1' });
    expect(eventsOf(outside.events, 'run-ended')[0]?.next).toEqual(next);
  });
});
