// A shipped playbook that is called with `include_procedure` shares nothing with its caller but its inputs.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { healthyNodes } from '../../playbooks/checks/faults.ts';
import { type ProcessOptions, runOn } from '../../support/memory-cluster/runs.ts';

async function call(tasks: readonly string[], options: ProcessOptions = {}, voters = 3) {
  const cluster = await memoryCluster({ platform: 'systemd', voters });
  const text = `- hosts: headnode\n  gather_facts: false\n  tasks:\n${tasks.map(task => `    - ${task}\n`).join('')}`;
  return { ...(await runOn(cluster, text, {}, options)), cluster };
}

test("it gets its inputs, and neither sees nor replaces the caller's results", async () => {
  const { error, cluster } = await call([
    '{ set_fact: { site: mine, wanted: node003, overlay: 1 } }',
    '{ include_procedure: move-leader, inputs: { to: "{{ wanted }}", away_from: "{{ omit }}" }, when: site == \'mine\' }',
    "{ assert: { that: [site == 'mine', hostvars.headnode.plan is not defined] } }",
  ]);
  expect([error, cluster.healthyVoters[0].leader.server.host.name]).toEqual([undefined, 'node003']);
});

test('a removal that the plan lacked, because its input was unknown, is confirmed before its first change', async () => {
  const tasks = [
    '{ command: wall soon, register: told }',
    '{ include_procedure: remove-member, inputs: { node: "node00{{ 4 + told.rc }}" } }',
  ];
  const asked: string[] = [];
  const ask = async steps => {
    asked.push(...steps.map(({ name }) => name));
    return !asked.includes('Remove node004');
  };
  const { cluster } = await call(tasks, { prompts: { ask } }, 4);
  expect(asked).toContain('Remove node004');
  expect(healthyNodes(cluster)).toHaveLength(4);
});
