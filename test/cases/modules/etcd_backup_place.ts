// The refusal needs BCM's exclude lists, so it is tested with whole playbooks, in test/playbooks/bcm/backup-place.slow.test.ts.
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'reads nothing for a directory on the shared storage',
    params: { directory: '/cm/shared/backup/etcd' },
    expect: { result: { threat: '' } },
  },
];
