// test/modules/etcd/restore-keys.integration.test.ts restores keys into a real etcd.
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'the keys of Kubernetes are refused',
    params: { directory: '/backups', prefix: '/registry/secrets/' },
    expect: { failure: { code: 'task-failed', message: /objects of Kubernetes/, hint: /quorate run export-objects/ } },
  },
];
