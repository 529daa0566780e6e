// A run that leaves less fault tolerance than it began with, and was not asked to, has failed; where its dry run shows that, it does
// not begin.
import { expect, test } from 'vitest';
import type { MembershipView, Risk } from '../../../src/core/guard.ts';
import { run } from '../../../src/runner/run.ts';
import { quorumStatusOf, three } from '../../support/run-events.ts';
import { acts, guardOf, plan, play, remove, task, world } from '../../support/world.ts';

const health = (view: MembershipView, down: string): MembershipView => ({
  ...view,
  members: view.members.map(member => (member.name === down ? { ...member, health: 'unhealthy' } : member)),
  quorumStatus: quorumStatusOf(3, 2),
});
const two: MembershipView = {
  ...three,
  members: three.members.filter(({ name }) => name !== 'node003'),
  quorumStatus: quorumStatusOf(2),
};

/** Runs a task with these risks; `views` is the cluster before, foreseen, and at each look after it. */
async function ends(
  risks: readonly Risk[],
  views: (assumed: number, done: boolean) => MembershipView,
  { lowers = false, verdict = 'safe' }: { lowers?: boolean; verdict?: 'safe' | 'refused' } = {},
) {
  let done = false;
  const change = acts(
    async () => {
      done = true;
      return {};
    },
    { guarded: true, risks: () => risks },
  );
  const guard = {
    ...guardOf(verdict),
    membership: async (probe: { assumed: readonly Risk[] }) => views(probe.assumed.length, done),
  };
  const { deps, events, clock } = world({ groups: { etcd: ['node001'] }, guard, options: { yes: true } });
  await run(plan(play([task(change)], lowers ? { lowersFaultTolerance: true } : {})), deps);
  return { done, end: events.at(-1), waitedMs: clock.now() };
}

const removed = (assumed: number, done: boolean) => (assumed > 0 || done ? two : three);

test('what the dry run shows to cost a voter is not begun', async () => {
  const { done, end } = await ends([remove], removed);
  expect(done).toBe(false);
  expect(end).toMatchObject({
    outcome: 'failed',
    error: {
      code: 'fault-tolerance-lost',
      message: expect.stringMatching(
        /lower the fault tolerance from 1 to 0: node003 is no longer a voter; nothing was changed$/,
      ),
    },
  });
});

test('where a guard refuses a change, its refusal is the cause: it says which rule, and what accepts it', async () => {
  expect(await ends([remove], removed, { verdict: 'refused' })).toMatchObject({
    done: false,
    end: { outcome: 'refused', error: { code: 'guard-refused' } },
  });
});

test('a playbook whose goal it is may', async () => {
  expect(await ends([remove], removed, { lowers: true })).toMatchObject({ done: true, end: { outcome: 'done' } });
});

test('a voter that does not come back is a failure, and one that does within 15 s is none', async () => {
  const lost = await ends([remove], (_assumed, done) => (done ? health(three, 'node002') : three));
  expect(lost).toMatchObject({
    done: true,
    end: {
      outcome: 'failed',
      error: { message: expect.stringMatching(/^all tasks are done.*node002 does not answer$/) },
    },
    waitedMs: 15_000,
  });
  let looks = 0;
  const back = (_assumed: number, done: boolean) => {
    looks += done ? 1 : 0;
    return looks > 0 && looks < 5 ? health(three, 'node002') : three;
  };
  expect(await ends([remove], back)).toMatchObject({ end: { outcome: 'done' } });
});
