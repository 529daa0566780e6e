import { expect, test } from 'vitest';
import type { StampedEvent } from '../../../src/core/event.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';

const phasesOf = (events: readonly StampedEvent[]) =>
  events.flatMap(event => (event.type === 'ended' ? [event.where.phase] : []));

test('every task of a shipped playbook belongs to a phase', async () => {
  const phases = phasesOf((await runOn(await memoryCluster({ voters: 3 }), 'verify')).events);
  expect(phases.length).toBeGreaterThan(1);
  expect(phases).not.toContain(undefined);
});

test("a named block in a user's playbook is not shown as a phase", async () => {
  const playbook = '- hosts: headnode\n  tasks:\n    - name: Mine\n      block:\n        - debug: { msg: hello }\n';
  expect(phasesOf((await runOn(await memoryCluster({ voters: 3 }), playbook)).events)).toEqual([undefined]);
});

test('etcd_snapshot reports the path of the snapshot as its change', async () => {
  const { events } = await runOn(
    await memoryCluster({ voters: 1 }),
    '- hosts: headnode\n  tasks:\n    - etcd_snapshot:\n',
  );
  expect(events.find(event => event.type === 'ended')?.changes).toEqual([
    { what: expect.stringMatching(/^\/cm\/shared\/backup\/etcd\/etcd-node001-\d+ on node001$/) },
  ]);
});
