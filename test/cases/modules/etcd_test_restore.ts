import { SNAPSHOT_SUMS } from '../../../src/host/read-command.ts';
import { SNAPSHOT_FAILS, TEST_RESTORE } from '../../../src/host/scripts/snapshots.ts';
import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { fileStateStub } from '../../support/database-stubs.ts';
import { etcdStubsOn, type FakeCluster, NODE1, NODE2 } from '../../support/etcd-stubs.ts';

const cluster: FakeCluster = { members: [NODE1, NODE2] };
const directory = '/backups';
const NAME = 'etcd-node001-20220405123713';
const PATH = `${directory}/${NAME}`;
const SHA = 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855';
const FIND = `find ${directory}/ -maxdepth 1 -type f -printf %s %T@ %p\\0`;
const SUMS = `sh -c ${SNAPSHOT_SUMS} sh ${PATH}`;
const RESTORE = [
  `sh -c ${TEST_RESTORE} sh /var/tmp 262185 /cm/local/apps/etcd/current/bin/etcd /cm/etcdctl /cm/etcdctl snapshot restore ${PATH}`,
  '--name=scratch --initial-cluster=scratch=unix://peer:0 --initial-cluster-token=scratch',
  '--initial-advertise-peer-urls=unix://peer:0 --data-dir=data',
].join(' ');

/** node001 leads. Both see the same files. */
function site(more: Readonly<Record<string, string | Answer>>): Pick<ModuleCase, 'hosts' | 'groups'> {
  const common = { ...fileStateStub(PATH), [`test -f ${PATH}`]: '', [SUMS]: `20512 ${SHA} ${SHA}\n`, ...more };
  const on = (node: string) => ({ answers: { ...etcdStubsOn(node, cluster), ...common } });
  return {
    groups: { etcd: ['node001', 'node002'] },
    hosts: { headnode: {}, node001: on('node001'), node002: on('node002') },
  };
}

const runs = [`node002: ${RESTORE}`];
const named = { directory, snapshot: NAME };
const read = '{"header":{"revision":42},"count":5}\n3 pods\n1 certificates.cert-manager.io\n';
const failing = (code: number, stderr: string) => site({ [RESTORE]: { code, stderr } });

export const cases: readonly ModuleCase[] = [
  {
    name: 'a named snapshot is tested on a follower',
    params: named,
    ...site({ [RESTORE]: { stdout: read, durationMs: 1420 } }),
    expect: {
      repeat: 'safe',
      risks: [],
      runs,
      result: {
        ...{ changed: false, path: PATH, host: 'node002', revision: 42, key_count: 5, seconds: 1.4 },
        resources: [
          { name: 'pods', key_count: 3 },
          { name: 'certificates.cert-manager.io', key_count: 1 },
        ],
      },
    },
  },
  {
    name: 'one that does not match its checksum is not restored',
    params: named,
    ...site({ [SUMS]: `20512 ${SHA} ${'0'.repeat(64)}\n` }),
    expect: { failure: { code: 'task-failed', message: /is not a complete snapshot/, hint: /quorate snapshots/ } },
  },
  {
    name: 'fails if etcd does not start with the restored data',
    params: named,
    ...failing(SNAPSHOT_FAILS, 'etcd does not start with it: panic: page 7 already freed\n'),
    expect: {
      runs,
      failure: { code: 'task-failed', message: /cannot be restored on node002: etcd does not start with it: panic/ },
    },
  },
  {
    name: 'suggests etcdctl_password if the restored data need a login',
    params: named,
    ...failing(1, 'etcd does not let it be read: Error: etcdserver: user name is empty\n'),
    expect: { runs, failure: { code: 'task-failed', hint: /etcdctl_password/ } },
  },
  {
    name: 'fails if no host has the named file',
    params: named,
    ...site({ [`test -f ${PATH}`]: { code: 1 } }),
    expect: { failure: { code: 'task-failed', message: /there is no file \/backups\/etcd-\S+ on node001, node002/ } },
  },
  {
    name: 'fails if there is no snapshot of this cluster',
    params: { directory },
    ...site({ [FIND]: { code: 1, stderr: "find: '/backups/': No such file or directory\n" } }),
    expect: { failure: { code: 'task-failed', message: /no snapshot of this cluster/, hint: /quorate run snapshot/ } },
  },
  {
    name: 'fails if the newest snapshot is an empty file',
    params: { directory },
    ...site({ [FIND]: `0 1649162233.5 ${PATH}\0` }),
    expect: { failure: { code: 'task-failed', message: /the newest snapshot, \S+, cannot be restored: it is empty/ } },
  },
];
