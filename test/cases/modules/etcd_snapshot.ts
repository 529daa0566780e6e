import { COPY_DATABASE, SAVE_SNAPSHOT } from '../../../src/host/scripts/move-data.ts';
import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { databaseAt, databaseStubs } from '../../support/database-stubs.ts';
import type { FakeCluster } from '../../support/etcd-stubs.ts';
import { CLUSTER_ID, environmentStubs, etcdctl, etcdStubsOn, NODE1, NODE2, NODE3 } from '../../support/etcd-stubs.ts';

const two: FakeCluster = { members: [NODE1, NODE2] };
const nowMs = Date.UTC(2022, 3, 5, 12, 37, 13);
const directory = '/cm/shared/backup/etcd';
const pathOf = (node: string) => `${directory}/etcd-${node}-20220405123713`;
const SHA = 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855';

const steps = (node: string) => ({
  save: `sh -c ${SAVE_SNAPSHOT} sh ${directory} etcd-${node}-20220405123713 ${etcdctl([node], 'snapshot save')}`,
  status: `/cm/etcdctl snapshot status ${pathOf(node)} --write-out=json`,
  otherStatus: `/cm/etcdutl snapshot status ${pathOf(node)} --write-out=json`,
});

const COPY = `sh -c ${SAVE_SNAPSHOT} sh ${directory} etcd-node001-20220405123713 bash -c ${COPY_DATABASE} bash /data/etcd/member/snap/db`;

const taking = (node: string, special: Readonly<Record<string, string | Answer>> = {}) => {
  const s = steps(node);
  return {
    [s.save]: `20512 ${SHA} ${SHA}\n${pathOf(node)}`,
    [s.status]: '{"hash":1,"revision":42,"totalKey":3,"totalSize":20480}',
    ...special,
  };
};
const on = (node: string, list: readonly (keyof ReturnType<typeof steps>)[]) =>
  list.map(step => `${node}: ${steps(node)[step]}`);

export const cases: readonly ModuleCase[] = [
  {
    name: 'takes the snapshot from a follower, on that host',
    params: {},
    nowMs,
    groups: { etcd: ['node001', 'node002'] },
    hosts: {
      headnode: {},
      node001: { answers: etcdStubsOn('node001', two) },
      node002: { answers: { ...etcdStubsOn('node002', two), ...taking('node002') } },
    },
    expect: {
      repeat: 'safe',
      risks: [],
      runs: on('node002', ['save', 'status']),
      result: {
        size: 20512,
        revision: 42,
        sha256: SHA,
        member: 'node002',
        member_id: NODE2.id,
        host: 'node002',
        cluster_id: CLUSTER_ID,
        membership: '10cee25dc156ff4a:voter 949b2374dd5ed658:voter',
      },
    },
  },
  ...[
    { name: 'avoids the follower in `not_from`', params: { not_from: 'node002' }, alarms: [] },
    {
      name: 'under a CORRUPT alarm, avoids the member whose data differ, whichever the alarm names',
      params: {},
      alarms: [{ member: 'node003', kind: 2 }],
    },
  ].map(({ name, params, alarms }) => {
    const cluster: FakeCluster = { members: [NODE1, { ...NODE2, hash: 1 }, NODE3], alarms };
    const host = (node: string) => ({ answers: { ...etcdStubsOn(node, cluster), ...taking(node) } });
    return {
      name,
      params,
      nowMs,
      groups: { etcd: ['node001', 'node002', 'node003'] },
      hosts: { headnode: {}, node001: host('node001'), node002: host('node002'), node003: host('node003') },
      expect: { runs: on('node003', ['save', 'status']), result: { member: 'node003' } },
    };
  }),
  {
    name: 'gives the guards evidence of a fresh snapshot',
    params: { member: 'node001' },
    nowMs,
    groups: { etcd: ['node001'] },
    hosts: {
      headnode: {},
      node001: { answers: { ...etcdStubsOn('node001', { members: [NODE1] }), ...taking('node001') } },
    },
    expect: {
      runs: on('node001', ['save', 'status']),
      evidence: [{ kind: 'snapshot', takenAtMs: nowMs, path: pathOf('node001'), membership: '949b2374dd5ed658:voter' }],
    },
  },
  {
    name: '`keep` deletes only older snapshots of the same member, once the new one is complete',
    params: { member: 'node001', keep: 2 },
    nowMs,
    groups: { etcd: ['node001'] },
    hosts: {
      headnode: {},
      node001: {
        answers: {
          ...etcdStubsOn('node001', { members: [NODE1] }),
          ...taking('node001'),
          [`ls -A -1 -- ${directory}`]: [
            'etcd-node001-20220401000000',
            'etcd-node001-20220403000000',
            'etcd-node001-20220402000000-2',
            'etcd-node001-20220405123713',
            'etcd-node001-2-20220101000000',
            'etcd-node001-before-the-upgrade',
            'kube-default.restored.json',
            '',
          ].join('\n'),
          ...databaseStubs(`${directory}/etcd-node001-20220401000000`, databaseAt(10)),
          ...databaseStubs(`${directory}/etcd-node001-20220402000000-2`, databaseAt(20)),
          ...databaseStubs(`${directory}/etcd-node001-20220403000000`, databaseAt(30)),
          ...databaseStubs(`${directory}/etcd-node001-20220405123713`, databaseAt(40)),
          [`rm -rf -- ${directory}/etcd-node001-20220402000000-2 ${directory}/etcd-node001-20220401000000`]: '',
        },
      },
    },
    expect: {
      runs: [
        ...on('node001', ['save', 'status']),
        `node001: rm -rf -- ${directory}/etcd-node001-20220402000000-2 ${directory}/etcd-node001-20220401000000`,
      ],
      result: { deleted: [`${directory}/etcd-node001-20220402000000-2`, `${directory}/etcd-node001-20220401000000`] },
    },
  },
  {
    name: "takes the snapshot from another host if the member's host is not in the group",
    params: { member: 'node002' },
    nowMs,
    groups: { etcd: ['node001'] },
    hosts: {
      headnode: {},
      node001: {
        answers: { ...etcdStubsOn('node001', two), ...environmentStubs('node001'), ...taking('node002') },
      },
    },
    expect: {
      runs: on('node002', ['save', 'status']).map(run => run.replace('node002: ', 'node001: ')),
      result: { host: 'node001', member: 'node002' },
    },
  },
  {
    name: 'reads the revision with etcdutl if etcdctl 3.6 only prints its usage',
    params: {},
    nowMs,
    groups: { etcd: ['node001'] },
    hosts: {
      headnode: {},
      node001: {
        answers: {
          ...etcdStubsOn('node001', { members: [NODE1] }),
          ...taking('node001', {
            [steps('node001').status]: 'NAME:\n\tsnapshot - Manages etcd node snapshots\n',
            [steps('node001').otherStatus]: '{"hash":1,"revision":77,"totalKey":3,"totalSize":20480}',
          }),
        },
      },
    },
    expect: {
      runs: on('node001', ['save', 'status', 'otherStatus']),
      result: { revision: 77 },
    },
  },
  {
    name: 'fails if the saved file is truncated',
    params: {},
    nowMs,
    groups: { etcd: ['node001'] },
    hosts: {
      headnode: {},
      node001: {
        answers: {
          ...etcdStubsOn('node001', { members: [NODE1] }),
          ...taking('node001', { [steps('node001').save]: `20001 ${SHA} ${SHA}\n` }),
        },
      },
    },
    expect: {
      runs: on('node001', ['save']),
      failure: { code: 'task-failed', message: /its size, 20001 bytes/ },
    },
  },
  {
    name: 'fails if the saved file does not match its checksum',
    params: {},
    nowMs,
    groups: { etcd: ['node001'] },
    hosts: {
      headnode: {},
      node001: {
        answers: {
          ...etcdStubsOn('node001', { members: [NODE1] }),
          ...taking('node001', { [steps('node001').save]: `20512 ${SHA} ${'0'.repeat(64)}\n` }),
        },
      },
    },
    expect: {
      runs: on('node001', ['save']),
      failure: { code: 'task-failed', message: /the checksum at its end/ },
    },
  },
  {
    name: 'tries another member if the node goes down during the snapshot',
    params: {},
    nowMs,
    groups: { etcd: ['node001', 'node002'] },
    hosts: {
      headnode: {},
      node001: { answers: { ...etcdStubsOn('node001', two), ...taking('node001') } },
      node002: {
        answers: { ...etcdStubsOn('node002', two), ...taking('node002', { [steps('node002').save]: { lost: true } }) },
      },
    },
    expect: {
      runs: [...on('node002', ['save']), ...on('node001', ['save', 'status'])],
      progress: [/node002 no longer answers/],
      result: { member: 'node001', host: 'node001' },
    },
  },
  {
    name: 'a member whose data were deleted: another one is asked',
    params: {},
    nowMs,
    groups: { etcd: ['node001', 'node002'] },
    hosts: {
      headnode: {},
      node001: { answers: { ...etcdStubsOn('node001', two), ...taking('node001') } },
      node002: {
        answers: {
          ...etcdStubsOn('node002', two),
          ...taking('node002', { [steps('node002').save]: { code: 5, stderr: 'Error: transport is closing\n' } }),
        },
      },
    },
    expect: {
      runs: [...on('node002', ['save']), ...on('node001', ['save', 'status'])],
      progress: [/no snapshot could be taken on node002: transport is closing/],
      result: { member: 'node001', host: 'node001' },
    },
  },
  {
    name: 'fails if the explicitly named member goes down during the snapshot',
    params: { member: 'node002' },
    nowMs,
    groups: { etcd: ['node001', 'node002'] },
    hosts: {
      headnode: {},
      node001: { answers: etcdStubsOn('node001', two) },
      node002: {
        answers: { ...etcdStubsOn('node002', two), ...taking('node002', { [steps('node002').save]: { lost: true } }) },
      },
    },
    expect: {
      runs: on('node002', ['save']),
      failure: { code: 'answer-lost', message: /node002/ },
    },
  },
  {
    name: 'fails with a hint if the directory cannot be written',
    params: {},
    nowMs,
    groups: { etcd: ['node001'] },
    hosts: {
      headnode: {},
      node001: {
        answers: {
          ...etcdStubsOn('node001', { members: [NODE1] }),
          ...taking('node001', {
            [steps('node001').save]: { code: 5, stderr: 'Error: could not open file (permission denied)\n' },
          }),
        },
      },
    },
    expect: {
      runs: on('node001', ['save']),
      failure: {
        code: 'command-failed',
        message: /no snapshot could be taken on node001: could not open/,
        hint: /df -h/,
      },
    },
  },
  {
    name: 'with without_quorum, saves one member, and gives the guards no evidence',
    params: { member: 'node001', without_quorum: true },
    nowMs,
    hosts: {
      headnode: {},
      node001: {
        answers: {
          ...etcdStubsOn('node001', { members: [NODE1, { ...NODE2, down: true }] }),
          ...taking('node001'),
          'stat --format=%Y -- /var/lib/etcd/member/snap/db': '1775032200\n',
        },
      },
    },
    expect: {
      runs: on('node001', ['save', 'status']),
      result: { member: 'node001', member_id: NODE1.id, membership: '' },
      evidence: [],
    },
  },
  {
    name: 'with without_quorum, copies the database of a member that does not answer',
    params: { member: 'node001', without_quorum: true, data_dir: '/data/etcd' },
    nowMs,
    hosts: {
      headnode: {},
      node001: {
        answers: {
          ...etcdStubsOn('node001', { members: [{ ...NODE1, down: true }] }),
          ...taking('node001'),
          [COPY]: `20512 ${SHA} ${SHA}\n${pathOf('node001')}`,
        },
      },
    },
    expect: { runs: [`node001: ${COPY}`, ...on('node001', ['status'])], result: { member_id: '' } },
  },
  {
    name: 'fails if the named member is not a healthy voter',
    params: { member: 'node003' },
    nowMs,
    groups: { etcd: ['node001'] },
    hosts: { headnode: {}, node001: { answers: etcdStubsOn('node001', two) } },
    expect: { failure: { code: 'task-failed', message: /node003 is not a healthy voter/ } },
  },
];
