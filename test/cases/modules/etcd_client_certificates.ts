// Renewals run on the in-memory cluster, in test/playbooks/maintenance/renew-certificate.slow.test.ts.
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { WITHOUT_TLS } from '../../support/without-tls.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'changes nothing on a cluster without TLS',
    params: {},
    ...WITHOUT_TLS,
    expect: { changes: 'same', result: { left: [] } },
  },
];
