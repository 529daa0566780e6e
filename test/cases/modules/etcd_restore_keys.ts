// test/modules/etcd/restore-keys.integration.test.ts restores keys into a real etcd.
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'the keys of Kubernetes are refused without a plan too',
    params: { directory: '/backups', prefix: '/registry/', sha256: '0'.repeat(64), revision: 5 },
    expect: { failure: { code: 'task-failed', message: /objects of Kubernetes/ } },
  },
];
