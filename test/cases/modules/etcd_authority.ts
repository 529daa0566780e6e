// The stages run on the in-memory cluster, in test/playbooks/maintenance/rotate-authority.sweep.test.ts.
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { WITHOUT_TLS } from '../../support/without-tls.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'fails on a cluster without TLS',
    params: { state: 'created', members: ['node001'] },
    ...WITHOUT_TLS,
    expect: { failure: { code: 'task-failed', message: /trusts no certificate authority/ } },
  },
];
