// Inputs that would cost a member or are ambiguous are refused before the first change, with the correct command.
import { expect, test } from 'vitest';
import type { Json } from '../../src/core/value.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { clusterOf, type StateName } from '../support/memory-cluster/states.ts';

test.each<[playbook: string, inputs: Record<string, Json>, says: string, state: StateName]>([
  ['migrate-member', { from: 'node001', to: 'node002' }, 'quorate run remove-member -e node=node001', 'three'],
  [
    'migrate-member',
    { from: 'node004', to: 'node003' },
    'quorate run migrate-member -e from=node003 -e to=node004',
    'three',
  ],
  ['migrate-member', { from: 'node004', to: 'node005' }, 'quorate run add-member -e node=node005', 'three'],
  [
    'replace-failed-member',
    { node: 'node003', replacement: 'node002' },
    'quorate run remove-member -e node=node003',
    'three, one failed',
  ],
  ['replace-failed-member', { node: 'node003' }, 'quorate status', 'three'],
  [
    'replace-failed-member',
    { node: 'node003', replacement: 'node004' },
    'quorate run migrate-member -e from=node003 -e to=node004',
    'three',
  ],
  ['replace-failed-member', { node: 'node004' }, 'quorate run add-member -e node=node004', 'three'],
  [
    'replace-online-member',
    { node: 'node004', boot: '00000000-0000-0000-0000-000000000004' },
    'quorate run add-member -e node=node004',
    'three',
  ],
  [
    'replace-online-member',
    { node: 'node003', boot: '00000000-0000-0000-0000-000000000009' },
    '-e boot=00000000-0000-0000-0000-000000000003',
    'three',
  ],
])('%s with the wrong inputs %j fails before any change, and suggests %s', async (playbook, inputs, says, state) => {
  const { events } = await runOn(await clusterOf(state), playbook, inputs);
  expect(events.filter(({ type }) => type === 'judged')).toEqual([]);
  expect(events.at(-1)).toMatchObject({
    type: 'run-ended',
    outcome: 'failed',
    next: expect.arrayContaining([expect.stringContaining(says)]),
  });
});
