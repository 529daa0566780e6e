import { expect, test } from 'vitest';
import { Failure } from '../../../src/core/failure.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { args, eventsOf, loopOver, observeModule, ref, runSteps, task } from '../../support/world.ts';

/** Each item takes as many turns of the event loop as its number says, and `failing` fails. */
async function runItems(items: readonly number[], { forks = 10, failing = 0 } = {}) {
  const log: string[] = [];
  const module = observeModule(async (_, params) => {
    const item = Number(Object.values(params)[0]);
    log.push(`begin ${item}`);
    for (let turn = 0; turn < item; turn += 1) await new Promise(setImmediate);
    log.push(`end ${item}`);
    if (item === failing) throw new Failure('task-failed', `${item} fails`);
    return {};
  });
  const looped = task(module, { args: args({ item: ref('item') }), loop: loopOver(items, { isParallel: true }) });
  const { events } = await runSteps([looped], { play: { hosts: ['node001'], forks } });
  return { log, whole: eventsOf(events, 'ended').find(({ where }) => where.item === undefined) };
}

test('the items of a parallel loop run at once, and their results keep the order of the list', async () => {
  const { log, whole } = await runItems([9, 3]);
  expect(log).toEqual(['begin 9', 'begin 3', 'end 3', 'end 9']);
  expect(whole?.result).toMatchObject({ results: [{ item: 9 }, { item: 3 }] });
});

test('a parallel loop runs at most `forks` items at once', async () => {
  const { log } = await runItems([9, 3, 2], { forks: 2 });
  expect(log.slice(0, 4)).toEqual(['begin 9', 'begin 3', 'end 3', 'begin 2']);
});

test('an item that fails does not stop the others, and fails the task', async () => {
  const { log, whole } = await runItems([9, 3], { failing: 3 });
  expect(log).toContain('end 9');
  expect(whole).toMatchObject({ status: 'failed', error: { message: '3 fails' } });
});

test('the guard still sees each stop of a member before it allows the next', async () => {
  const cluster = await memoryCluster({ voters: 5, platform: 'systemd' });
  const playbook = `
- hosts: localhost
  tasks:
    - systemd_service: { name: etcd, state: stopped }
      delegate_to: "{{ item }}"
      loop: [node003, node004, node005]
      loop_control: { parallel: true }
      when: not check_mode
`;
  expect((await runOn(cluster, playbook)).outcome).toBe('refused');
  expect(cluster.healthyVoters).toHaveLength(4);
});

test.each([
  ['- debug: { msg: a }', 'pause: 1', '`pause` needs items that run one after the other'],
  ['- include_tasks: playbooks/steps/read-site.yml', 'label: a', '`parallel` works for tasks, not for includes'],
])('a parallel loop on %s with %s is refused before the run', async (step, other, message) => {
  const playbook = `- hosts: headnode\n  tasks:\n    ${step}\n      loop: [1]\n      loop_control: { parallel: true, ${other} }\n`;
  await expect(runOn(await memoryCluster({ voters: 1 }), playbook)).rejects.toThrow(message);
});
