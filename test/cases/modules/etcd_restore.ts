import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import {
  absent,
  active,
  CLUSTER,
  clean,
  FRESH,
  list,
  log,
  MARKER,
  MEMBER,
  make,
  markerText,
  members,
  on,
  params,
  place,
  preparedTree,
  restore,
  SEGMENT,
  SHA,
  SPOOL,
  snapshot,
  sums,
  toMember,
  tree,
  WAL_DIR,
  wal,
} from '../../support/restore-stubs.ts';
import { SETTINGS_COMMAND, settingsPrinted } from '../../support/settings-printed.ts';

const risk = {
  kind: 'service' as const,
  effect: 'restore' as const,
  hosts: ['node001'],
  together: false,
  access: { module: 'etcd/kube-default' },
};
const runs = (tool: string, flags = '', walDir = '') =>
  [make, clean, restore(tool) + flags, place(walDir)].map(line => `node001: ${line}`);

const byHand = (tool: string): string => `module load etcd/kube-default; ${restore(tool).replace(FRESH, SPOOL)}`;
const filled = { [list(SPOOL)]: { ...absent, later: [{ stdout: tree(SPOOL), code: 0 }] } };
const intoEmpty = [{ what: SPOOL, before: 'empty', after: toMember }];
const BUMP = ' --bump-revision=1000000000 --mark-compacted';
const version = (text: string) => ({ '/cm/etcdctl version': `etcdctl version: ${text}\n` });
const bare = { [sums]: `20480 ${SHA} 00\n`, [`sha256sum -- ${snapshot}`]: `${SHA}  ${snapshot}\n` };

export const cases: readonly ModuleCase[] = [
  {
    name: 'restores a snapshot into an empty directory',
    params,
    ...on({ [list(SPOOL)]: { ...absent, later: [{ stdout: tree(SPOOL), code: 0 }] } }),
    expect: {
      changes: [{ what: SPOOL, before: 'empty', after: toMember }],
      risks: [risk],
      runs: runs('/cm/etcdctl'),
      result: { dest: SPOOL, cluster_id: CLUSTER, member_id: MEMBER, moved_to: '' },
      progress: [/restoring .* on node001/],
    },
  },
  {
    name: 'changes nothing if the data are restored and have not been started since',
    params: { ...params, dest: `${SPOOL}/` },
    ...on({ [list(SPOOL)]: tree(SPOOL) }),
    expect: { changes: 'same', result: { cluster_id: CLUSTER, member_id: MEMBER } },
  },
  {
    name: 'prepared data are only put in place',
    params,
    ...on({ [list(SPOOL)]: { stdout: preparedTree, later: [{ stdout: tree(SPOOL) }] } }, { [MARKER]: markerText() }),
    expect: { changes: intoEmpty, risks: [risk], runs: [`node001: ${place()}`] },
  },
  {
    name: 'data that were prepared with other parameters are built again',
    params,
    ...on({ [list(SPOOL)]: { stdout: preparedTree, later: [{ stdout: tree(SPOOL) }] } }, { [MARKER]: markerText(5) }),
    expect: { changes: intoEmpty, runs: runs('/cm/etcdctl') },
  },
  {
    name: 'uses etcdutl from 3.6 on, and rebuilds the leftovers of an interrupted run',
    params,
    ...on({
      '/cm/etcdctl version': 'etcdctl version: 3.6.14\n',
      [restore('/cm/etcdutl')]: '',
      'test -x /cm/etcdutl': '',
      [list(SPOOL)]: {
        stdout: `${SPOOL}/:\n.quorate-restore/\n\n${SPOOL}/.quorate-restore:\nmember/\n\n${SPOOL}/.quorate-restore/member:\nsnap/\n`,
        later: [{ stdout: tree(SPOOL) }],
      },
    }),
    expect: {
      changes: [{ what: SPOOL, before: 'empty', after: toMember }],
      runs: runs('/cm/etcdutl'),
      byHand: [{ host: 'node001', command: byHand('etcdutl') }],
    },
  },
  {
    // The stub returns the same log after the restore, so this case can only end as not-settled.
    name: 'the data of the old cluster are moved aside',
    params: { ...params, sha256: SHA },
    ...on({ [list(SPOOL)]: tree(SPOOL) }, { [wal(SPOOL)]: log('11', '22', 90) }),
    expect: {
      changes: [
        { what: SPOOL, before: 'of the cluster 22', after: toMember },
        { what: `${SPOOL}: old contents`, after: `moved below ${SPOOL}.aside` },
      ],
      risks: [risk],
      runs: runs('/cm/etcdctl'),
      failure: { code: 'not-settled' },
    },
  },
  {
    name: 'restores again if the restored member has run since',
    params,
    ...on({ [list(SPOOL)]: tree(SPOOL) }, { [wal(SPOOL)]: log(MEMBER, CLUSTER, 4) }),
    expect: {
      changes: [
        { what: SPOOL, before: `of the cluster ${CLUSTER}`, after: toMember },
        { what: `${SPOOL}: old contents`, after: `moved below ${SPOOL}.aside` },
      ],
      runs: runs('/cm/etcdctl'),
      failure: { code: 'not-settled' },
    },
  },
  ...['3.4.27', '3.5.10'].map(installed => ({
    name: `etcd ${installed} bumps the revision`,
    params: { ...params, bump_revision: 1_000_000_000 },
    ...on({ ...filled, ...version(installed), [restore('/cm/etcdctl') + BUMP]: '' }),
    expect: { changes: intoEmpty, runs: runs('/cm/etcdctl', BUMP) },
  })),
  ...['3.4.26', '3.5.9'].map(installed => ({
    name: `fails if etcd ${installed} is asked to bump the revision`,
    params: { ...params, bump_revision: 1_000_000_000 },
    ...on({ ...filled, ...version(installed) }),
    expect: { failure: { code: 'task-failed', message: /cannot bump the revision$/ } },
  })),
  {
    name: 'restores the log into the separate directory that the settings name',
    params,
    ...on(
      {
        ...filled,
        [SETTINGS_COMMAND]: settingsPrinted({
          state: 'inactive',
          flags: [`--data-dir=${SPOOL}`],
          variables: [`ETCD_WAL_DIR=${WAL_DIR}`],
        }),
        [list(WAL_DIR)]: `${WAL_DIR}/:\n${SEGMENT}\n`,
        [place(WAL_DIR)]: '',
      },
      { [`${WAL_DIR}/${SEGMENT}`]: log(MEMBER, CLUSTER, 3) },
    ),
    expect: {
      changes: [...intoEmpty, { what: `${WAL_DIR}: old contents`, after: `moved below ${WAL_DIR}.aside` }],
      runs: runs('/cm/etcdctl', '', WAL_DIR),
    },
  },
  {
    name: 'fails if `wal_dir` holds unrelated files',
    params: { ...params, wal_dir: WAL_DIR },
    ...on({ ...filled, [list(WAL_DIR)]: `${WAL_DIR}/:\nmysql/\n` }),
    expect: { failure: { code: 'task-failed', message: /does not contain a write-ahead log, but mysql/ } },
  },
  {
    name: 'refuses a database copy without a checksum',
    params,
    ...on({ ...filled, ...bare }),
    expect: { failure: { code: 'task-failed', message: /has no checksum/, hint: /without_checksum=true$/ } },
  },
  {
    name: 'restores a database copy with without_checksum=true',
    params: { ...params, without_checksum: true, sha256: SHA },
    ...on({ ...filled, ...bare, [`${restore('/cm/etcdctl')} --skip-hash-check`]: '' }),
    expect: { changes: intoEmpty, runs: runs('/cm/etcdctl', ' --skip-hash-check') },
  },
  {
    name: 'a dry run predicts the restore if an earlier task would have stopped etcd',
    params,
    assumed: [{ ...risk, effect: 'stop' }],
    ...on({ ...filled, [active]: 'ActiveState=active\n' }),
    expect: { changes: intoEmpty, risks: [risk], runs: runs('/cm/etcdctl') },
  },
  {
    name: 'fails while etcd runs',
    params,
    ...on({ [list(SPOOL)]: tree(SPOOL), [active]: 'ActiveState=active\n' }),
    expect: {
      failure: { code: 'task-failed', message: /^etcd on node001 is active, so \/var\/lib\/etcd was not changed/ },
    },
  },
  {
    name: 'fails while a process has the database open',
    params,
    ...on({
      [list(SPOOL)]: tree(SPOOL),
      'cat /proc/locks': '1: FLOCK  ADVISORY  WRITE 111 00:54:1 0 EOF\n',
    }),
    expect: { failure: { code: 'task-failed', message: /a process on node001 has .*db open/ } },
  },
  {
    name: 'fails if the snapshot does not match its own checksum',
    params,
    ...on({ [list(SPOOL)]: absent, [sums]: `20512 ${SHA} ${SHA.replace('e3', 'e4')}\n` }),
    expect: { failure: { code: 'task-failed', message: /is not a complete snapshot/ } },
  },
  {
    name: 'fails if the snapshot does not match `sha256`',
    params: { ...params, sha256: SHA.replace('e3', 'e4') },
    ...on({ [list(SPOOL)]: absent }),
    expect: { failure: { code: 'task-failed', message: /is a different file on node001: its SHA-256 is e3b0/ } },
  },
  {
    name: 'fails if `dest` holds unrelated files',
    params,
    ...on({ [list(SPOOL)]: `${SPOOL}/:\nmysql/\n` }),
    expect: { failure: { code: 'task-failed', message: /does not contain the data of a member, but mysql/ } },
  },
  {
    name: 'etcdctl fails: the old data stay where they are',
    params,
    ...on({
      [list(SPOOL)]: absent,
      [restore('/cm/etcdctl')]: { code: 1, stderr: 'Error: expected sha256 [1], got [2]\n' },
    }),
    expect: {
      changes: [{ what: SPOOL, before: 'empty', after: toMember }],
      runs: [...runs('/cm/etcdctl').slice(0, 3), `node001: ${clean}`],
      failure: { code: 'command-failed', message: /could not be restored on node001: Error: expected sha256/ },
    },
  },
  {
    name: 'fails if the restored data have an unexpected identity',
    params,
    ...on({ [list(SPOOL)]: absent }, { [wal(FRESH)]: log('11', '22', 3) }),
    expect: {
      changes: [{ what: SPOOL, before: 'empty', after: toMember }],
      runs: runs('/cm/etcdctl').slice(0, 3),
      failure: { code: 'task-failed', message: /have an unexpected identity: it is 11 of 22/ },
    },
  },
  {
    name: 'rejects a name that is not among `members`',
    params: { ...params, name: 'node009' },
    expect: {
      lint: [{ at: ['members'], severity: 'error', message: 'node009 is not among the members' }],
      failure: { code: 'invalid-value' },
    },
  },
  {
    name: 'rejects a member that is listed twice',
    params: { ...params, members: [...members, members[0] ?? ''] },
    expect: {
      lint: [{ at: ['members'], message: 'https://10.141.0.1:2380 is named twice' }],
      failure: { code: 'invalid-value' },
    },
  },
  {
    name: 'rejects a system directory as `dest`',
    params: { ...params, dest: '/var/lib' },
    expect: { lint: [{ at: ['dest'] }], failure: { code: 'invalid-value', message: /system directory/ } },
  },
];
