import { expect, test } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { type MemoryRun, runOn } from '../support/memory-cluster/runs.ts';

const STOP = '- hosts: node001\n  tasks:\n    - systemd_service: { name: etcd, state: stopped }\n';

const nextOf = ({ events }: MemoryRun) => events.findLast(event => event.type === 'run-ended')?.next;

test('after a refusal, the command that was refused is not offered again', async () => {
  const refused = await runOn(await memoryCluster({ voters: 1 }), STOP);
  expect(refused.outcome).toBe('refused');
  expect(nextOf(refused)).not.toContain('quorate run');
  expect(nextOf(refused)).toContain('quorate status');

  const resumed = await refused.resume();
  expect(resumed.outcome).toBe('refused');
  expect(nextOf(resumed)?.filter(command => /^quorate resume \S+$/.test(command))).toEqual([]);
});
