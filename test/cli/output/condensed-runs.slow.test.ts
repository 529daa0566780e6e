// The condensed plan of a user's playbook shows whether members stop together or one after the other.
import { expect, test } from 'vitest';
import { renderPlannedChanges } from '../../../src/cli/output/planned-changes.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';

const STOP_AND_START = `
    - etcd_move_leader: { away_from: "{{ inventory_hostname }}" }
    - name: Stop etcd
      systemd: { name: etcd, state: stopped }
    - name: Start etcd
      systemd: { name: etcd, state: started }
    - etcd_health:
`;

async function shortPlan(voters: number, play: string, allowed: string[] = []): Promise<string> {
  const cluster = await memoryCluster({ platform: 'systemd', voters });
  const playbook = `- ${play}\n  gather_facts: false\n  lowers_fault_tolerance: true\n  tasks:${STOP_AND_START}`;
  const { events, error } = await runOn(cluster, playbook, {}, { check: true, allow: allowed });
  expect(error?.message).toBeUndefined();
  const { steps } = events.find(({ type }) => type === 'planned-changes');
  return renderPlannedChanges(steps, { rows: 2, columns: 140, allowed });
}

test('a rolling stop and start says so', async () => {
  expect(await shortPlan(3, 'hosts: etcd\n  serial: 1')).toMatch(/Stop etcd \(node001.*3, one host after the other\)/);
});

test.each([
  ['two at a time', 5, 'hosts: etcd\n  serial: 2'],
  ['two together', 5, 'hosts: node001,node002'],
  ['only one', 3, 'hosts: node001'],
])('a stop of %s does not', async (_, voters, play) => {
  const plan = await shortPlan(voters, play, ['voters-down']);
  expect(plan).toContain('Stop etcd');
  expect(plan).not.toContain('after the other');
});
