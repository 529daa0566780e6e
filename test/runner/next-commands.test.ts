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

test.each(['retries: 1, delay: 0', 'failed_when: true', 'until: false, delay: 0'])(
  'a failed `assert` still suggests its next command with %s',
  async keywords => {
    const adviceOf = async (advice: string) => {
      const playbook = `- hosts: node001\n  tasks:\n    - { assert: { that: false, ${advice} }, ${keywords} }\n`;
      return nextOf(await runOn(await memoryCluster({ voters: 1 }), playbook));
    };
    expect(await adviceOf('next: { playbook: snapshot }')).toEqual(['quorate run snapshot']);
    expect(await adviceOf('again_with: -e force=true')).toContain('quorate run -e force=true');
  },
);
