import { SAVE_SNAPSHOT } from '../../../src/host/scripts/move-data.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { etcdctl, etcdStubsOn, type FakeCluster, NODE1, NODE2, NODE3 } from '../../support/etcd-stubs.ts';

const cluster: FakeCluster = { members: [NODE1, NODE2, { ...NODE3, down: true }] };
const directory = '/cm/shared/backup/etcd';
const SHA = 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855';

const nameOf = (node: string): string => `etcd-${node}-20220405123713`;
const save = (node: string): string =>
  `sh -c ${SAVE_SNAPSHOT} sh ${directory} ${nameOf(node)} ${etcdctl([node], 'snapshot save')}`;
const status = (node: string): string => `/cm/etcdctl snapshot status ${directory}/${nameOf(node)} --write-out=json`;
const healthy = ['node001', 'node002'];

function taking(node: string) {
  const answers = {
    ...etcdStubsOn(node, cluster),
    [save(node)]: `20512 ${SHA} ${SHA}\n${directory}/${nameOf(node)}`,
    [status(node)]: '{"hash":1,"revision":42,"totalKey":3,"totalSize":20480}',
  };
  return { answers };
}

export const cases: readonly ModuleCase[] = [
  {
    name: 'a voter that is down is left out',
    params: {},
    nowMs: Date.UTC(2022, 3, 5, 12, 37, 13),
    groups: { etcd: ['node001', 'node002'] },
    hosts: { headnode: {}, node001: taking('node001'), node002: taking('node002') },
    expect: {
      repeat: 'safe',
      risks: [],
      runs: [save, status].flatMap(step => healthy.map(node => `${node}: ${step(node)}`)),
      result: { left_out: ['node003'] },
    },
  },
];
