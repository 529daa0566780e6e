// Changes are tested with whole playbooks, in test/playbooks/bcm/settings.slow.test.ts.
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'rejects a flag that belongs to the role',
    params: { options: { 'snapshot-count': 10 } },
    expect: { failure: { code: 'invalid-value', message: /does not keep --snapshot-count/ } },
  },
  {
    name: 'rejects a value with a unit instead of a number of milliseconds',
    params: { options: { 'heartbeat-interval': '100ms' } },
    expect: { failure: { code: 'invalid-value', message: /number of milliseconds/ } },
  },
];
