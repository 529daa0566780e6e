// The rules themselves are tried on the in-memory cluster: test/playbooks/refusals.slow.test.ts.
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { etcdStubsOn, NODE1, NODE2, NODE3 } from '../../support/etcd-stubs.ts';
import { siteOf } from '../../support/site-result.ts';

const hosts = {
  headnode: {},
  node001: { answers: etcdStubsOn('node001', { members: [NODE1, NODE2, NODE3], leader: 'node002' }) },
  ...{ node002: {}, node003: {}, node004: { files: { '/proc/sys/kernel/random/boot_id': 'a-boot\n' } } },
};
const groups = { etcd: ['node001'] };
const site = {
  ...siteOf(['node001', 'node002', 'node003'], ' -e etcd_cluster=second'),
  given_inputs: { etcd_cluster: 'second' },
};

export const cases: readonly ModuleCase[] = [
  {
    name: 'returns the nodes that still have to be added or removed',
    params: { of: 'add-member', node: 'node004', even: true, site },
    ...{ groups, hosts },
    expect: { result: { to_add: ['node004'], to_fill: ['node004'], unlisted: ['node004'], to_remove: [] } },
  },
  {
    name: 'a refusal has a complete command',
    params: { of: 'add-member', node: 'node004', site },
    ...{ groups, hosts },
    expect: {
      failure: {
        code: 'condition-not-met',
        message: /^4 voters tolerate no more failures than 3$/,
        hint: /quorate run add-member -e node=node004 -e even=true -e etcd_cluster=second$/,
      },
    },
  },
  {
    name: 'fails if the platform does not support the procedure',
    params: { of: 'add-member', node: 'node004', site: { ...site, platform: 'external' } },
    ...{ groups, hosts },
    expect: { failure: { code: 'condition-not-met', message: /cannot be run on the platform external/ } },
  },
  {
    name: 'returns the members with the leader last, even without `site`',
    params: { of: 'update-etcd' },
    ...{ groups, hosts },
    expect: { result: { leader_last: ['node001', 'node003', 'node002'], all_healthy: true, alarm_advice: '' } },
  },
];
