// The copies themselves are tested with whole playbooks, in test/playbooks/bcm/provisioning.slow.test.ts.
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const params = { hosts: ['node003'], data_dirs: { node003: '/var/lib/etcd' }, directory: '/cm/shared/replaced' };
const STAT = 'stat --format=%s %Y -- /var/lib/etcd/member/snap/db';

export const cases: readonly ModuleCase[] = [
  {
    name: 'a node without data needs no copy',
    params,
    hosts: { headnode: {}, node003: { answers: { [STAT]: { code: 1 } } } },
    expect: { changes: 'same', result: { hosts: [], saved: [], unsaved: [] } },
  },
  {
    name: 'a head node keeps its old data',
    params,
    hosts: { node003: { answers: { [STAT]: '20480 1775032200\n' } } },
    groups: { headnode: ['node003'] },
    expect: { changes: 'same', result: { hosts: [] } },
  },
];
