// A run fails if it lowers the fault tolerance without declaring so. If the dry run predicts that, it does not start.
import { expect, test } from 'vitest';
import type { MembershipView, Risk } from '../../../src/core/guard.ts';
import { run } from '../../../src/runner/run.ts';
import { quorumStatusOf, three } from '../../support/run-events.ts';
import { actModule, guardOf, plan, play, remove, task, world } from '../../support/world.ts';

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

/** Runs a task with these risks. `views` has the cluster before, as predicted, and at each later check. */
async function ends(
  risks: readonly Risk[],
  views: (assumed: number, done: boolean) => MembershipView,
  { lowers = false, verdict = 'safe' }: { lowers?: boolean; verdict?: 'safe' | 'refused' } = {},
) {
  let done = false;
  const change = actModule(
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

test('a run changes nothing if its dry run shows that it would lower the fault tolerance', async () => {
  const { done, end } = await ends([remove], removed);
  expect(done).toBe(false);
  expect(end).toMatchObject({
    outcome: 'failed',
    error: {
      code: 'fault-tolerance-lost',
      message: expect.stringMatching(/lower the fault tolerance from 1 to 0: node003 would no longer be a voter$/),
    },
  });
});

test("a guard's refusal is reported in preference to the loss of fault tolerance", async () => {
  expect(await ends([remove], removed, { verdict: 'refused' })).toMatchObject({
    done: false,
    end: { outcome: 'refused', error: { code: 'guard-refused' } },
  });
});

test('a playbook that declares so may lower the fault tolerance', async () => {
  expect(await ends([remove], removed, { lowers: true })).toMatchObject({ done: true, end: { outcome: 'done' } });
});

test('a run fails if a voter stays down at its end, but not if it returns within 15 s', async () => {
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
