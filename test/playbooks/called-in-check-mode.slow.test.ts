// A play with `check_mode: true` can call every shipped playbook, and nothing is changed.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { endStateOf } from './judge.ts';
import { onceEach, staged } from './staged.ts';

for (const [scenario, platform] of onceEach)
  test(`${scenario.playbook} can be called with check_mode: true`, async () => {
    const { cluster, inputs } = await staged(scenario, platform);
    await cluster.pass(90);
    const before = endStateOf(cluster);
    const play = {
      hosts: 'headnode',
      gather_facts: false,
      check_mode: true,
      tasks: [{ include_procedure: scenario.playbook, inputs }],
    };
    const { outcome, error, events } = await runOn(
      cluster,
      `- ${JSON.stringify(play)}\n`,
      {},
      { allow: scenario.allow },
    );
    expect([outcome, error?.message]).toEqual(['done', undefined]);
    expect(events.filter(({ type }) => type === 'changing')).toEqual([]);
    expect(endStateOf(cluster)).toEqual(before);
  });

const REMOVAL = { include_procedure: 'remove-member', inputs: { node: 'node003' } };
const playOf = (...tasks) => `- ${JSON.stringify({ hosts: 'headnode', vars: { rehearse: true }, tasks })}\n`;
const rehearsal = call => ({ block: [call], check_mode: '{{ rehearse }}' });
const removals = ({ events }) =>
  events.filter(
    ({ type, where, status }) => type === 'ended' && where.module === 'etcdctl_member' && status === 'changed',
  );

test('a call in check mode shows the changes that it would make, and a later call makes them', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  const run = await runOn(cluster, playOf(rehearsal(REMOVAL), REMOVAL));
  expect(run.outcome).toBe('done');
  expect(removals(run).map(({ notMade }) => notMade)).toEqual([true, undefined]);
  expect(cluster.healthyVoters).toHaveLength(2);
});

test('a call in check mode fails if its preconditions do not hold, and so does its resume', async () => {
  const cluster = await memoryCluster({ voters: 1 });
  const run = await runOn(cluster, playOf(rehearsal({ ...REMOVAL, inputs: { node: 'node001' } })));
  expect(run.error.message).toContain('node001 is the only voter');
  expect((await run.resume()).error.message).toContain('node001 is the only voter');
});

test('a resume does not repeat a call in check mode that the run has passed', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  const at = ({ event }) =>
    event?.type === 'changing' && event.where.module === 'etcdctl_member' ? 'kill' : undefined;
  const resumed = await (await runOn(cluster, playOf(rehearsal(REMOVAL), REMOVAL), {}, { at })).resume();
  expect(resumed.outcome).toBe('done');
  expect(removals(resumed).map(({ notMade }) => notMade)).toEqual([undefined]);
});
