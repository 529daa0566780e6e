import { describe, expect, test } from 'vitest';
import { Failure } from '../../../src/core/failure.ts';
import type { MembershipView } from '../../../src/core/guard.ts';
import type { Step } from '../../../src/core/plan.ts';
import type { RunSummary } from '../../../src/runner/interpreter/summarize-result.ts';
import { run } from '../../../src/runner/run.ts';
import { withQuorumLossCause } from '../../../src/runner/safety/quorum-loss-cause.ts';
import {
  convergeModule,
  eventsOf,
  failModule,
  guardOf,
  observeModule,
  plan,
  play,
  promote,
  runSteps,
  task,
  world,
} from '../../support/world.ts';

const failedSummary = (message: string): RunSummary => ({
  outcome: 'failed',
  error: { code: 'task-failed', message, hint: 'look at it' },
});

/** Each voter is given as its health. */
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

test('the error of a run without a quorum names the voters that do not answer', () => {
  const ended = withQuorumLossCause(failedSummary(message), view({ node001: 'healthy', node002: 'unknown' }));
  expect(ended).toEqual({
    ...failedSummary(`${message}; there is no quorum, which may be the cause: node002 does not answer`),
  });
  const both = withQuorumLossCause(
    failedSummary(message),
    view({ node001: 'healthy', node002: 'unknown', node004: 'unhealthy' }),
  );
  expect(both.error?.message).toMatch(/the cause: node002, node004 do not answer$/);
});

test.each<[string, RunSummary, MembershipView | undefined]>([
  ['there is a quorum', failedSummary(message), view({ node001: 'healthy', node002: 'healthy', node004: 'unknown' })],
  [
    'a precondition names the voters itself',
    { outcome: 'failed', error: { code: 'condition-not-met', message: 'node002 is not healthy' } },
    view({ node001: 'healthy', node002: 'unknown' }),
  ],
  ['nothing was seen', failedSummary(message), undefined],
  ['the run has succeeded', { outcome: 'done' }, view({ node001: 'unknown', node002: 'unknown' })],
])('the summary gets no note about a lost quorum if %s', (_, said, seen) => {
  expect(withQuorumLossCause(said, seen)).toBe(said);
});

describe('the suggested next commands', () => {
  const changes = () => task(convergeModule({ value: 'a' }, 'b'), { name: 'change' });
  const breaks = task(
    observeModule(async () => {
      throw new Failure('command-failed', 'rc 1');
    }),
  );
  const stops = (outside: { readonly stop: AbortController }) =>
    observeModule(async () => {
      outside.stop.abort();
      return {};
    });

  test.each<[string, readonly Step[], readonly string[]]>([
    ['after a failure', [breaks], ['quorate status', 'quorate run site.yml']],
    ['after a failure midway', [changes(), breaks], ['quorate status', 'quorate resume r1']],
    ['after a failed check', [task(failModule)], ['quorate status']],
    ['after a failed check midway', [changes(), task(failModule)], ['quorate status', 'quorate resume r1']],
  ])('%s', async (_, steps, next) => {
    const outside = world();
    await run(plan(play(steps)), { ...outside.deps, resume: 'quorate resume r1' });
    expect(eventsOf(outside.events, 'run-ended')[0]?.next).toEqual(next);
  });

  test.each<[string, readonly (readonly string[])[], readonly string[]]>([
    [
      'include the command with --allow if the playbook declares every refused risk',
      [['lost-quorum', 'x'], ['lost-quorum']],
      ['quorate run site.yml --allow lost-quorum'],
    ],
    ['omit the same command if the playbook does not declare every refused risk', [['lost-quorum'], []], []],
  ])('after a refusal: %s', async (_, allowed, more) => {
    const steps = allowed.map(allow =>
      task(convergeModule({ value: 'a' }, 'b', { guarded: true, risks: () => [promote] }), { allow }),
    );
    const { events } = await runSteps(steps, { guard: guardOf('refused') });
    expect(eventsOf(events, 'run-ended')[0]?.next).toEqual(['quorate status', ...more]);
  });

  test.each<[string, readonly Step[], readonly string[]]>([
    ['none if nothing was changed', [], []],
    ['a resume if something was changed', [changes()], ['quorate resume r1']],
  ])('after an interruption: %s', async (_, before, next) => {
    const outside = world();
    const steps = [...before, task(stops(outside)), changes()];
    await run(plan(play(steps)), { ...outside.deps, resume: 'quorate resume r1' });
    expect(eventsOf(outside.events, 'run-ended')[0]?.next).toEqual(next);
  });
});
