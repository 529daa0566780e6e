// Removals and the record are tested with whole playbooks, in test/identity/histories.
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'a node that answers has no unsaved data unless the record says so',
    params: { nodes: ['node003'], answering: true },
    expect: { result: { nodes: [] } },
  },
];
