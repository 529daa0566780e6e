// The changes need the record of a cluster, so they are tested with whole playbooks, in test/identity/histories.
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'does not ask BCM about a node that no run has protected',
    params: { nodes: ['node003'], state: 'absent' },
    expect: { changes: 'same' },
  },
];
