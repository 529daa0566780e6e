// The changes need a node that goes off, so they are tested with whole playbooks, in test/playbooks/maintenance.
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'leaves a node alone that answers',
    params: { node: 'node003', state: 'on' },
    hosts: { headnode: {}, node003: { answers: { true: '' } } },
    expect: { changes: 'same' },
  },
  {
    name: 'takes a node that does not answer to be off',
    params: { node: 'node003', state: 'off' },
    hosts: { headnode: {}, node003: { answers: { true: { lost: true } } } },
    expect: { changes: 'same' },
  },
];
