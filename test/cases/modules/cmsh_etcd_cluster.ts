// Changes are tested with whole playbooks, in test/playbooks/bcm/settings.slow.test.ts.
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'a flag that the role holds',
    params: { options: { 'snapshot-count': 10 } },
    expect: { failure: { code: 'invalid-value', message: /does not keep --snapshot-count/ } },
  },
  {
    name: 'a value with a unit',
    params: { options: { 'heartbeat-interval': '100ms' } },
    expect: { failure: { code: 'invalid-value', message: /number of milliseconds/ } },
  },
];
