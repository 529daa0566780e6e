// Removals and the record are tested with whole playbooks, in test/identity/histories.
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'no quorum removes the nodes that a restore leaves out',
    params: { nodes: ['node002', 'node003'], restoring: true },
    expect: { result: { nodes: ['node002', 'node003'] } },
  },
];
