// test/e2e/full/kubeadm-sites/offsite.test.ts rebuilds a real control plane.
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'another platform is refused, and pointed to restore-cluster',
    params: { snapshot: 'offsite:etcd', offsite_key: '/root/key' },
    expect: {
      failure: { code: 'task-failed', message: /on the platform bcm, only on kubeadm/, hint: /restore-cluster/ },
    },
  },
];
