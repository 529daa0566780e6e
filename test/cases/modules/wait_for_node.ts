// BCM's installer is tested with whole playbooks, in test/playbooks/bcm.
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'ends at once for a node that answers',
    params: { node: 'node003' },
    hosts: { headnode: {}, node003: { answers: { true: '' } } },
    expect: { result: {} },
  },
  {
    name: 'gives up on a node that stays silent',
    params: { node: 'node003', refusal: 'it has no controller', timeout: 4 },
    hosts: { headnode: {}, node003: { answers: { true: { lost: true } } } },
    expect: { failure: { code: 'timed-out', message: /^node003 is not back after 4 s/ } },
  },
];
