import { dirname } from 'node:path';
import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { etcdStubsOn, type FakeCluster, NODE1, NODE2 } from '../../support/etcd-stubs.ts';
import { COPY, list, marker, SEGMENT, SPOOL, stoppedMember, tree } from '../../support/member-copy.ts';

const CONFIG = '/cm/local/apps/etcd/var/etc';
const MKTEMP = 'mktemp --tmpdir quorate-rsync.XXXXXXXX';
const PROGRESS = '/tmp/quorate-rsync.12345678';
const nowMs = Date.UTC(2026, 3, 1, 8, 30);

/** A log of bytes below 0x80, so that it can be written as text: member 11 of cluster 22, entry 100, term 10. */
const log = (() => {
  const record = (type: number, data: readonly number[]) => {
    const body = [8, type, 16, 0, 26, data.length, ...data];
    return [body.length, 0, 0, 0, 0, 0, 0, 0, ...body];
  };
  return String.fromCharCode(
    ...record(1, [8, 0x11, 16, 0x22]),
    ...record(2, [8, 0, 16, 10, 24, 100]),
    ...record(3, [8, 10, 16, 1, 24, 99]),
    ...new Array<number>(16).fill(0),
  );
})();

const text = (o: object): string => `${JSON.stringify(o, undefined, 2)}\n`;

type Answers = Record<string, string | Answer>;

const absent: Answer = { code: 2, stderr: "ls: cannot access '/x': No such file or directory" };
const compare = (from: string, to: string): string =>
  `rsync --archive --hard-links --acls --xattrs --delete --checksum --dry-run --itemize-changes -- ${from}/ ${to}/`;
const copying = (from: string, to: string, sparse = ''): string =>
  `sh -c said=$1; shift; rsync "$@" >"$said"; code=$?; rm -f -- "$said"; exit "$code" sh ${PROGRESS} --archive --hard-links --acls --xattrs --delete ${sparse}--checksum --info=progress2 --no-inc-recursive -- ${from}/ ${to}/`;
const replace = [
  ...['sh -c set -e', 'sync -f "$1.partial" 2>/dev/null || sync', 'if [ -e "$1" ]; then'],
  '  rm -rf -- "$1.previous" "$1.previous.marker.json"',
  '  [ ! -e "$1.marker.json" ] || mv -T -- "$1.marker.json" "$1.previous.marker.json"',
  ...['  mv -T -- "$1" "$1.previous"', 'fi', `mv -T -- "$1.partial" "$1" sh ${COPY}`],
].join('\n');

const quiet: Answers = {
  ...stoppedMember,
  [MKTEMP]: `${PROGRESS}\n`,
  [`cat -- ${PROGRESS}`]: '',
  [list(`${COPY}.partial`)]: absent,
  [list(`${COPY}.previous`)]: absent,
  ...Object.fromEntries([CONFIG, '/backup/etc'].map(at => [`readlink -m -- ${at}`, `${at}\n`])),
};

const node003 = { id: '11', name: 'node003', down: true };
const cluster: FakeCluster = {
  id: '22',
  members: [NODE1, NODE2, node003],
  progress: { node003: { match: 100, state: 'StateProbe' } },
};

function on(answers: Answers, more: Record<string, string> = {}, seen = cluster): Partial<ModuleCase> {
  return {
    nowMs,
    groups: { etcd: ['node001'] },
    hosts: {
      node003: { answers: { ...quiet, ...answers }, files: more },
      node001: { answers: etcdStubsOn('node001', seen) },
    },
  };
}

const backUp = { src: SPOOL, dest: COPY, marker: 'write' };
const putBack = { src: COPY, dest: SPOOL, marker: 'check' };
const wipe = {
  kind: 'service',
  effect: 'wipe',
  replaced: true,
  hosts: ['node003'],
  together: false,
  access: { module: 'etcd/kube-default' },
} as const;

/** A copy that is refused though its files are there. */
const stale = (
  name: string,
  message: RegExp,
  given: { files?: Record<string, string>; cluster?: FakeCluster },
): ModuleCase => ({
  name: `refuses to restore the copy of a member: ${name}`,
  params: putBack,
  ...on(
    { [list(COPY)]: tree(COPY), [list(SPOOL)]: absent },
    given.files ?? { [`${COPY}.marker.json`]: text(marker) },
    given.cluster ?? cluster,
  ),
  expect: { failure: { code: 'task-failed', message, hint: /replace-failed-member -e node=node003/ } },
});

const refused = (name: string, params: ModuleCase['params'], answers: Answers, message: RegExp): ModuleCase => ({
  name: `refused: ${name}`,
  params,
  ...on(answers),
  expect: { failure: { code: 'task-failed', message } },
});

const VANISHED = [
  'rsync: [sender] get_acl: sys_acl_get_file(./a, ACL_TYPE_ACCESS): No such file or directory (2)',
  `rsync: [sender] get_xattr_names: llistxattr("${CONFIG}/./b",1024) failed: No such file or directory (2)`,
  `file has vanished: "${CONFIG}/c"`,
  // rsync may end its line of progress here.
  '',
  `directory has vanished: "${CONFIG}/d"`,
];
const COPY_COMMANDS = [
  'node003: mkdir -p -- /backup/etc',
  `node003: ${MKTEMP}`,
  `node003: ${copying(CONFIG, '/backup/etc')}`,
];
const DELETING = `rsync --recursive --links --delete --existing --ignore-existing -- ${CONFIG}/ /backup/etc/`;

function partialTransfer(lines: readonly string[]): Answer {
  const summary = 'rsync error: some files/attrs were not transferred (see previous errors) (code 23) at main.c(1347)';
  return { code: 23, stderr: `${[...lines, summary].join('\n')}\n` };
}

/** Files vanish while the directories are compared, and the copy then prints `lines`. */
const sourceInUse = (lines: readonly string[], expected: ModuleCase['expect']) => ({
  params: { src: CONFIG, dest: '/backup/etc' },
  ...on({
    [list(CONFIG)]: `${CONFIG}/:\nmember.pem\n`,
    [list('/backup/etc')]: '/backup/etc/:\nmember.pem\n',
    [compare(CONFIG, '/backup/etc')]: { ...partialTransfer(VANISHED), later: [{ code: 0, stdout: '', stderr: '' }] },
    'mkdir -p -- /backup/etc': '',
    [copying(CONFIG, '/backup/etc')]: partialTransfer(lines),
    [DELETING]: '',
  }),
  expect: {
    changes: [{ what: '/backup/etc', before: '1 entries differ, 0 to delete', after: `as ${CONFIG}` }],
    risks: [{ kind: 'file', host: 'node003', paths: ['/backup/etc'] }],
    runs: COPY_COMMANDS,
    ...expected,
  },
});

const PLAIN_COPY = copying(CONFIG, '/backup/etc').replace(' --acls --xattrs', '');

export const cases: readonly ModuleCase[] = [
  {
    name: 'a target that takes no labels of SELinux gets a copy without them',
    params: { src: CONFIG, dest: '/backup/etc' },
    ...on({
      [list(CONFIG)]: `${CONFIG}/:\na\n`,
      [list('/backup/etc')]: '/backup/etc/:\na\n',
      [compare(CONFIG, '/backup/etc')]: { stdout: '>fcst.....x a\n', later: [{ stdout: '.f........x a\n' }] },
      'mkdir -p -- /backup/etc': '',
      [copying(CONFIG, '/backup/etc')]: partialTransfer([
        'rsync: rsync_xal_set: lsetxattr("/backup/etc/a","security.selinux") failed: Operation not supported (95)',
      ]),
      [PLAIN_COPY]: '',
    }),
    expect: {
      changes: [{ what: '/backup/etc', before: '1 entries differ, 0 to delete', after: `as ${CONFIG}` }],
      risks: [{ kind: 'file', host: 'node003', paths: ['/backup/etc'] }],
      runs: [...COPY_COMMANDS, `node003: ${MKTEMP}`, `node003: ${PLAIN_COPY}`],
    },
  },
  {
    name: 'backs a member up to a partial folder, verifies and renames it, and writes the marker',
    params: backUp,
    ...on(
      {
        [list(SPOOL)]: tree(SPOOL),
        [list(COPY)]: { ...absent, later: [{ code: 0, stdout: tree(COPY), stderr: '' }] },
        [`mkdir -p -m 0700 -- ${dirname(COPY)} ${COPY}.partial`]: '',
        [copying(SPOOL, `${COPY}.partial`, '--sparse ')]: '',
        [`cat -- ${PROGRESS}`]: '  1,234  40%  9.00MB/s  0:00:01\r  2,468  80%  9.00MB/s  0:00:00 \n',
        [compare(SPOOL, `${COPY}.partial`)]: '',
        [replace]: '',
        [compare(SPOOL, COPY)]: '',
      },
      { [`${COPY}/member/wal/${SEGMENT}`]: log },
    ),
    expect: {
      changes: [
        { what: COPY, before: 'absent', after: `as ${SPOOL}` },
        { what: `${COPY}.marker.json`, after: 'written' },
      ],
      risks: [{ kind: 'file', host: 'node003', paths: [COPY] }],
      runs: [
        `node003: mkdir -p -m 0700 -- ${dirname(COPY)} ${COPY}.partial`,
        `node003: ${MKTEMP}`,
        `node003: ${copying(SPOOL, `${COPY}.partial`, '--sparse ')}`,
        `node003: ${replace}`,
      ],
      writes: { [`node003: ${COPY}.marker.json`]: text(marker) },
      result: { src: SPOOL, dest: COPY, stale: '', member_id: '11', last_index: 100 },
    },
  },
  {
    name: 'changes nothing if the backup is up to date',
    params: backUp,
    ...on(
      { [list(SPOOL)]: tree(SPOOL), [list(COPY)]: tree(COPY), [compare(SPOOL, COPY)]: '' },
      { [`${COPY}.marker.json`]: text(marker) },
    ),
    expect: { changes: 'same', result: { member_id: '11', last_index: 100 } },
  },
  {
    name: 'writes only the marker if a killed run has completed the copy',
    params: backUp,
    ...on(
      { [list(SPOOL)]: tree(SPOOL), [list(COPY)]: tree(COPY), [compare(SPOOL, COPY)]: '' },
      { [`${COPY}/member/wal/${SEGMENT}`]: log },
    ),
    expect: {
      changes: [{ what: `${COPY}.marker.json`, after: 'written' }],
      runs: [],
      writes: { [`node003: ${COPY}.marker.json`]: text(marker) },
    },
  },
  {
    name: 'fails, and does not finalize the copy, if the source changes meanwhile',
    params: backUp,
    ...on({
      [list(SPOOL)]: tree(SPOOL),
      [list(COPY)]: absent,
      [`mkdir -p -m 0700 -- ${dirname(COPY)} ${COPY}.partial`]: '',
      [copying(SPOOL, `${COPY}.partial`, '--sparse ')]: '',
      [compare(SPOOL, `${COPY}.partial`)]: '>fc........ member/snap/db\n',
    }),
    expect: {
      changes: [
        { what: COPY, before: 'absent', after: `as ${SPOOL}` },
        { what: `${COPY}.marker.json`, after: 'written' },
      ],
      runs: [
        `node003: mkdir -p -m 0700 -- ${dirname(COPY)} ${COPY}.partial`,
        `node003: ${MKTEMP}`,
        `node003: ${copying(SPOOL, `${COPY}.partial`, '--sparse ')}`,
      ],
      failure: { code: 'task-failed', message: /changed while it was copied: >fc\.+ member\/snap\/db/ },
    },
  },
  {
    name: 'restores the copy of a member if it has all that the leader expects',
    params: putBack,
    ...on(
      {
        [list(COPY)]: tree(COPY),
        [list(SPOOL)]: { stdout: `${SPOOL}/:\n`, later: [{ stdout: tree(SPOOL) }] },
        [compare(COPY, SPOOL)]: {
          stdout: '.d..t...... ./\n>f+++++++++ member/snap/db\n*deleting   x\n',
          later: [{ stdout: '' }],
        },
        [`mkdir -p -- ${SPOOL}`]: '',
        [copying(COPY, SPOOL)]: '',
      },
      { [`${COPY}.marker.json`]: text(marker) },
    ),
    expect: {
      changes: [{ what: SPOOL, before: '2 entries differ, 1 to delete', after: `as ${COPY}` }],
      risks: [wipe],
      runs: [`node003: mkdir -p -- ${SPOOL}`, `node003: ${MKTEMP}`, `node003: ${copying(COPY, SPOOL)}`],
      result: { stale: '', member_id: '11', last_index: 100 },
    },
  },
  stale('the member has run since the copy', /acknowledged entry 101, the copy ends at 100/, {
    cluster: { ...cluster, progress: { node003: { match: 101, state: 'StateProbe' } } },
  }),
  stale('the leader has changed, and knows nothing', /the leader has changed since it was taken \(term 9, now 10\)/, {
    files: { [`${COPY}.marker.json`]: text({ ...marker, term: 9 }) },
  }),
  stale('no marker', /it has no valid marker/, { files: {} }),
  stale('a marker that cannot be read', /it has no valid marker/, {
    files: { [`${COPY}.marker.json`]: '{"format": 1}' },
  }),
  stale('the copy is from another host', /it is a copy of node007/, {
    files: { [`${COPY}.marker.json`]: text({ ...marker, host: 'node007' }) },
  }),
  stale('the copy was modified', /do not match its marker/, {
    files: { [`${COPY}.marker.json`]: text({ ...marker, files_sha256: '00' }) },
  }),
  stale('the copy is from another cluster', /another cluster, 23, not 22/, {
    files: { [`${COPY}.marker.json`]: text({ ...marker, cluster_id: '23' }) },
  }),
  stale('a member that was removed', /12, is no longer in the cluster/, {
    files: { [`${COPY}.marker.json`]: text({ ...marker, member_id: '12' }) },
  }),
  stale('a member that runs elsewhere', /node003, is running/, {
    cluster: { ...cluster, members: [NODE1, NODE2, { ...node003, down: false }] },
  }),
  {
    name: 'fails with no-quorum instead of restoring a copy that it cannot verify',
    params: putBack,
    ...on(
      { [list(COPY)]: tree(COPY), [list(SPOOL)]: absent },
      { [`${COPY}.marker.json`]: text(marker) },
      { ...cluster, members: [NODE1, { ...NODE2, down: true }, node003], leader: 'nobody' },
    ),
    expect: {
      failure: {
        code: 'no-quorum',
        message: /; these voters do not answer: (node001, )?node002$/,
        hint: /quorate status/,
      },
    },
  },
  {
    name: 'reports a stale copy without failing with `on_stale: leave`',
    params: { ...putBack, on_stale: 'leave' },
    ...on({ [list(COPY)]: tree(COPY), [list(SPOOL)]: absent }),
    expect: {
      changes: 'same',
      result: { stale: `it has no valid marker ${COPY}.marker.json` },
    },
  },
  refused(
    'an empty source',
    backUp,
    { [list(SPOOL)]: `${SPOOL}/:\n`, [list(COPY)]: tree(COPY) },
    /is empty, so copying it would erase/,
  ),
  refused('no source', backUp, { [list(SPOOL)]: absent, [list(COPY)]: tree(COPY) }, /does not exist/),
  refused(
    'a source that is no data of a member',
    backUp,
    { [list(SPOOL)]: `${SPOOL}/:\nmember/\n\n${SPOOL}/member:\n`, [list(COPY)]: absent },
    /is not a member's data/,
  ),
  refused(
    "a member's data without a marker",
    { src: SPOOL, dest: COPY },
    { [list(SPOOL)]: tree(SPOOL), [list(COPY)]: absent },
    /needs a marker/,
  ),
  refused(
    'a member that runs',
    backUp,
    {
      [list(SPOOL)]: tree(SPOOL),
      [list(COPY)]: absent,
      'systemctl show --property=ActiveState -- etcd': 'ActiveState=active\n',
    },
    /etcd on node003 is active\. A copy of a running member would be incomplete/,
  ),
  refused(
    'a database that something has open',
    backUp,
    { [list(SPOOL)]: tree(SPOOL), [list(COPY)]: absent, [`stat --format=%i -- ${SPOOL}/member/snap/db`]: '4711\n' },
    /has \/var\/lib\/etcd\/member\/snap\/db open/,
  ),
  refused(
    'a destination that holds something else',
    backUp,
    { [list(SPOOL)]: tree(SPOOL), [list(COPY)]: `${COPY}/:\nthesis.tex\n` },
    /contains something else: thesis\.tex/,
  ),
  refused(
    'another directory than the one that was meant',
    { src: CONFIG, dest: '/backup/etc' },
    { [list(CONFIG)]: `${CONFIG}/:\nmember.pem\n`, [list('/backup/etc')]: '/backup/etc/:\npasswd\n' },
    /contains something else: passwd/,
  ),
  {
    name: 'copies ordinary files whether or not etcd runs',
    params: { src: `${CONFIG}/`, dest: '/backup/etc', delete: false },
    ...on({
      [`readlink -m -- ${CONFIG}/`]: `${CONFIG}\n`,
      [list(CONFIG)]: `${CONFIG}/:\nmember.pem\n`,
      [list('/backup/etc')]: {
        stdout: '/backup/etc/:\nREADME\n',
        later: [{ stdout: '/backup/etc/:\nREADME\nmember.pem\n' }],
      },
      [compare(CONFIG, '/backup/etc').replace('--delete ', '')]: {
        stdout: '>f+++++++++ member.pem\n',
        later: [{ stdout: '' }],
      },
      'mkdir -p -- /backup/etc': '',
      [copying(CONFIG, '/backup/etc').replace('--delete ', '')]: '',
    }),
    expect: {
      changes: [{ what: '/backup/etc', before: '1 entries differ, 0 to delete', after: `as ${CONFIG}` }],
      risks: [{ kind: 'file', host: 'node003', paths: ['/backup/etc'] }],
      runs: [
        'node003: mkdir -p -- /backup/etc',
        `node003: ${MKTEMP}`,
        `node003: ${copying(CONFIG, '/backup/etc').replace('--delete ', '')}`,
      ],
      result: { member_id: '', last_index: 0 },
    },
  },
  {
    name: 'files may vanish while their attributes are read, and the deletions that rsync then skips are made up for',
    ...sourceInUse(VANISHED, {
      runs: [...COPY_COMMANDS, `node003: ${DELETING}`],
    }),
  },
  {
    name: 'another error among vanished files fails the copy, and is named',
    ...sourceInUse([...VANISHED, 'rsync: [receiver] mkstemp "/backup/etc/.e" failed: Read-only file system (30)'], {
      failure: { code: 'command-failed', message: /Read-only file system/ },
    }),
  },
  {
    name: 'a source that has vanished as a whole fails the copy',
    ...sourceInUse([`rsync: [sender] change_dir "${CONFIG}" failed: No such file or directory (2)`], {
      failure: { code: 'command-failed', message: /change_dir/ },
    }),
  },
  refused(
    'unrelated files in the place of the previous copy',
    backUp,
    { [list(SPOOL)]: tree(SPOOL), [list(COPY)]: absent, [list(`${COPY}.previous`)]: `${COPY}.previous/:\nnotes\n` },
    /etcd.previous on node003 contains something else: notes/,
  ),
  {
    name: 'refuses a `dest` that is inside `src` through a link',
    params: { src: SPOOL, dest: '/backup/etc' },
    ...on({ 'readlink -m -- /backup/etc': `${SPOOL}/backup\n` }),
    expect: { failure: { code: 'invalid-value', message: /\/var\/lib\/etcd\/backup is inside \/var\/lib\/etcd/ } },
  },
  ...(
    [
      ['onto itself', SPOOL, `${SPOOL}/`, `${SPOOL} would be copied onto itself`],
      ['a system directory', SPOOL, '/var/lib', '/var/lib is a system directory'],
      ['around', `${SPOOL}/member`, SPOOL, `${SPOOL}/member is inside ${SPOOL}`],
    ] as const
  ).map(
    ([name, src, dest, message]): ModuleCase => ({
      name: `lint: ${name}`,
      params: { src, dest },
      expect: { lint: [{ at: ['dest'], severity: 'error', message }] },
    }),
  ),
];
