// Members with TLS are checked on the in-memory cluster, in test/playbooks/maintenance/renew-certificate.slow.test.ts.
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { WITHOUT_TLS } from '../../support/without-tls.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'returns no expiry date for a member without TLS',
    params: {},
    ...WITHOUT_TLS,
    expect: { result: { expires: '' } },
  },
];
