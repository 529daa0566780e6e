import { dirname } from 'node:path';
import type { Change } from '../../../src/core/module.ts';
import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import {
  environmentStubs,
  etcdStubsOn,
  type FakeCluster,
  NODE1,
  NODE2,
  STUBBED_ACCESS,
} from '../../support/etcd-stubs.ts';
import { COPY, list, marker, SEGMENT, SPOOL, stoppedMember, tree } from '../../support/member-copy.ts';
import { SETTINGS_COMMAND, settingsPrinted } from '../../support/settings-printed.ts';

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
      node001: { answers: { ...etcdStubsOn('node001', seen), ...environmentStubs('node001', 'etcd/other') } },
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

const refused = (
  name: string,
  params: ModuleCase['params'],
  answers: Answers,
  message: RegExp,
  hint = /./,
): ModuleCase => ({
  name: `refused: ${name}`,
  params,
  ...on(answers),
  expect: { failure: { code: 'task-failed', message, hint } },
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
  params: { src: CONFIG, dest: '/backup/etc', delete: true },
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

const WAL = '/wal/etcd';
const EXCLUDE = '--exclude=/member/wal/ ';
const withMarker = { [`${COPY}.marker.json`]: text(marker) };
const withLog = { [`${COPY}/member/wal/${SEGMENT}`]: log };
const copyConfig = { src: CONFIG, dest: '/backup/etc', delete: true };
const filesIn = (at: string, ...names: readonly string[]): string =>
  `${at}/:\n${names.map(name => `${name}\n`).join('')}`;
const treeWithoutLog = (at: string): string => `${at}/:\nmember/\n\n${at}/member:\nsnap/\n\n${at}/member/snap:\ndb\n`;
const compareExceptLog = (from: string, to: string): string =>
  compare(from, to).replace('--checksum', `${EXCLUDE}--checksum`);
/** The first answer, and the one after the copy. */
const thenCopied = (before: string | Answer, after: string): Answer => ({
  ...(typeof before === 'string' ? { stdout: before } : before),
  later: [{ stdout: after }],
});

/** The commands with which a person copies a directory and verifies the copy. */
function typedCopy(from: string, to: string, flags = '--delete ', mkdir = 'mkdir -p') {
  const words = `${flags}${from}/ ${to}/`;
  return [
    { host: 'node003', command: `${mkdir} ${to}` },
    { host: 'node003', command: `rsync -aHAXPc ${words}` },
    {
      host: 'node003',
      command: `rsync -aHAXnci ${words}`,
      until: 'it prints nothing, which means that both are equal',
    },
  ];
}

const NEW_COPY = [
  { what: COPY, before: 'absent', after: `as ${SPOOL}` },
  { what: `${COPY}.marker.json`, after: 'written' },
];
const MAKE_PARTIAL = `mkdir -p -m 0700 -- ${dirname(COPY)} ${COPY}.partial`;
const COPY_TO_PARTIAL = copying(SPOOL, `${COPY}.partial`, '--sparse ');
const onNode003 = (...commands: readonly string[]): readonly string[] => commands.map(command => `node003: ${command}`);

/** A backup that succeeds, whatever `answers` and `files` say about the destination before it. */
function backsUp(name: string, answers: Answers, files = {}, changes: readonly Change[] = NEW_COPY): ModuleCase {
  const usual = {
    [list(SPOOL)]: tree(SPOOL),
    [list(COPY)]: thenCopied(absent, tree(COPY)),
    [MAKE_PARTIAL]: '',
    [COPY_TO_PARTIAL]: '',
    [compare(SPOOL, `${COPY}.partial`)]: '',
    [replace]: '',
    [compare(SPOOL, COPY)]: '',
  };
  return {
    name,
    params: backUp,
    ...on({ ...usual, ...answers }, { ...withLog, ...files }),
    expect: {
      changes,
      runs: onNode003(MAKE_PARTIAL, MKTEMP, COPY_TO_PARTIAL, replace),
      writes: { [`node003: ${COPY}.marker.json`]: text(marker) },
      result: { copies: [COPY, `${COPY}.previous`] },
    },
  };
}

/** A backup of a member's data whose rsync ends with this answer. */
function failingBackup(name: string, answer: Answer, message: RegExp): ModuleCase {
  const failure = { code: 'command-failed', message, hint: /df -h/ };
  return {
    ...backsUp(name, { [COPY_TO_PARTIAL]: answer }),
    expect: { changes: NEW_COPY, runs: onNode003(MAKE_PARTIAL, MKTEMP, COPY_TO_PARTIAL), failure },
  };
}

const PLAIN_CHANGE = [{ what: '/backup/etc', before: '1 entries differ, 0 to delete', after: `as ${CONFIG}` }];

/** A copy of ordinary files of which one differs, and keeps differing because the source is in use. */
function plainCopy(name: string, answers: Answers, expected: ModuleCase['expect'], params = {}): ModuleCase {
  return {
    name,
    params: { ...copyConfig, ...params },
    ...on({
      [list(CONFIG)]: filesIn(CONFIG, 'a', 'b'),
      [list('/backup/etc')]: filesIn('/backup/etc', 'a'),
      [compare(CONFIG, '/backup/etc')]: '>f+++++++++ b\n',
      'mkdir -p -- /backup/etc': '',
      [copying(CONFIG, '/backup/etc')]: '',
      ...answers,
    }),
    expect: { changes: PLAIN_CHANGE, runs: COPY_COMMANDS, ...expected },
  };
}

const withoutDelete = (command: string): string => command.replace('--delete ', '');
const NO_LABEL = 'rsync: rsync_xal_set: lsetxattr("/backup/etc/a","security.selinux") failed: Permission denied (13)';

/** A restore that succeeds, whatever the data directory has before it. */
function restores(name: string, before: string | Answer, change: string, params = {}): ModuleCase {
  const answers = {
    [list(COPY)]: tree(COPY),
    [list(SPOOL)]: thenCopied(before, tree(SPOOL)),
    [compare(COPY, SPOOL)]: before === absent ? '' : thenCopied('>f+++++++++ member/snap/db\n', ''),
    [`mkdir -p -- ${SPOOL}`]: '',
    [copying(COPY, SPOOL)]: '',
  };
  return {
    name,
    params: { ...putBack, ...params },
    ...on(answers, withMarker),
    expect: {
      changes: [{ what: SPOOL, before: change, after: `as ${COPY}` }],
      runs: onNode003(`mkdir -p -- ${SPOOL}`, MKTEMP, copying(COPY, SPOOL)),
    },
  };
}

const expecting = (scene: ModuleCase, more: ModuleCase['expect']): ModuleCase => ({
  ...scene,
  expect: { ...scene.expect, ...more },
});

export const cases: readonly ModuleCase[] = [
  {
    name: 'a target that takes no labels of SELinux gets a copy without them',
    params: { src: CONFIG, dest: '/backup/etc', delete: true },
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
      byHand: typedCopy(SPOOL, COPY, '--delete ', 'mkdir -p -m 0700'),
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
      failure: {
        code: 'task-failed',
        message: /changed while it was copied: >fc\.+ member\/snap\/db/,
        hint: /systemctl status etcd/,
      },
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
      byHand: typedCopy(COPY, SPOOL),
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
    { src: CONFIG, dest: '/backup/etc', delete: true },
    { [list(CONFIG)]: `${CONFIG}/:\nmember.pem\n`, [list('/backup/etc')]: '/backup/etc/:\npasswd\n' },
    /contains something else: passwd/,
  ),
  ...[{}, { delete: false }].map(deletion => ({
    name: `copies ordinary files, and deletes none, whether or not etcd runs: ${JSON.stringify(deletion)}`,
    params: { src: `${CONFIG}/`, dest: '/backup/etc', ...deletion },
    ...on({
      'systemctl show --property=ActiveState -- etcd': 'ActiveState=active\n',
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
      byHand: typedCopy(CONFIG, '/backup/etc', ''),
      result: { member_id: '', last_index: 0 },
    },
  })),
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
    params: { src: SPOOL, dest: '/backup/etc', delete: true },
    ...on({ 'readlink -m -- /backup/etc': `${SPOOL}/backup\n` }),
    expect: { failure: { code: 'invalid-value', message: /\/var\/lib\/etcd\/backup is inside \/var\/lib\/etcd/ } },
  },
  ...(
    [
      ['onto itself', SPOOL, `${SPOOL}/`, `${SPOOL} would be copied onto itself`],
      ['a system directory', SPOOL, '/var/lib', '/var/lib is a system directory'],
      ['from a system directory', '/etc', '/backup/etc', '/etc is a system directory'],
      ['around', `${SPOOL}/member`, SPOOL, `${SPOOL}/member is inside ${SPOOL}`],
    ] as const
  ).map(
    ([name, src, dest, message]): ModuleCase => ({
      name: `lint: ${name}`,
      params: { src, dest },
      expect: { lint: [{ at: ['dest'], severity: 'error', message }] },
    }),
  ),
  ...[copyConfig, { src: '/data/etcd', dest: '/data/etcd-copy' }, { src: CONFIG }, { dest: CONFIG }].map(
    (params): ModuleCase => ({ name: `lint accepts ${JSON.stringify(params)}`, params, expect: { lint: [] } }),
  ),
  {
    name: 'refuses a `dest` that is inside `src` before it asks the host',
    params: { src: '/data', dest: '/data/copy' },
    expect: { failure: { code: 'invalid-value', message: /^\/data\/copy is inside \/data$/ } },
  },

  // What the destination may contain.
  backsUp(
    'backs up to a new file system, which has only lost+found',
    {
      [list(COPY)]: thenCopied(filesIn(COPY, 'lost+found/'), tree(COPY)),
      [compare(SPOOL, COPY)]: thenCopied('created directory /x\ncd+++++++++ member/\n.d........x ./\n', ''),
      [list(`${COPY}.partial`)]: filesIn(`${COPY}.partial`, 'lost+found/'),
    },
    {},
    [{ ...NEW_COPY[0], before: '1 entries differ, 0 to delete' }, NEW_COPY[1]],
  ),
  backsUp(
    'replaces a damaged copy that has a marker',
    {
      [list(COPY)]: thenCopied(filesIn(COPY, 'member/'), tree(COPY)),
      [compare(SPOOL, COPY)]: thenCopied('cd+++++++++ member/snap/\n', ''),
    },
    withMarker,
    [{ ...NEW_COPY[0], before: '1 entries differ, 0 to delete' }, NEW_COPY[1]],
  ),
  backsUp(
    'replaces an older copy and its marker',
    {
      [list(COPY)]: tree(COPY),
      [compare(SPOOL, COPY)]: thenCopied('>fc........ member/snap/db\n', ''),
    },
    withMarker,
    [{ ...NEW_COPY[0], before: '1 entries differ, 0 to delete' }, NEW_COPY[1]],
  ),
  backsUp('replaces what an earlier copy has left beside the destination', {
    [list(`${COPY}.partial`)]: filesIn(`${COPY}.partial`, '.db.XYZ', 'member/'),
    [list(`${COPY}.previous`)]: tree(`${COPY}.previous`),
  }),
  refused(
    'unrelated files in the place of the partial copy, of which it names the first three',
    backUp,
    {
      [list(SPOOL)]: tree(SPOOL),
      [list(COPY)]: absent,
      [list(`${COPY}.partial`)]: filesIn(`${COPY}.partial`, 'a', 'b', 'c', 'd'),
    },
    /etcd.partial on node003 contains something else: a, b, c$/,
    /choose another dest/,
  ),
  refused(
    'a backup that would move unrelated files away, even with `delete: false`',
    { ...backUp, delete: false },
    { [list(SPOOL)]: tree(SPOOL), [list(COPY)]: filesIn(COPY, 'thesis.tex') },
    /contains something else: thesis\.tex/,
  ),
  refused(
    'a restore over unrelated files',
    putBack,
    { [list(COPY)]: tree(COPY), [list(SPOOL)]: filesIn(SPOOL, 'thesis.tex') },
    /contains something else: thesis\.tex/,
  ),
  refused(
    'a restore over a database that something has open',
    putBack,
    { [list(COPY)]: tree(COPY), [list(SPOOL)]: tree(SPOOL), [`stat --format=%i -- ${SPOOL}/member/snap/db`]: '4711\n' },
    /has \/var\/lib\/etcd\/member\/snap\/db open/,
    /backup-member/,
  ),
  refused(
    "a restore from a directory that is not a member's data",
    putBack,
    { [list(COPY)]: treeWithoutLog(COPY), [list(SPOOL)]: absent },
    /is not a member's data/,
  ),
  refused(
    'a member that runs in the unit that `unless_active` names',
    { ...backUp, unless_active: 'etcd-events' },
    {
      [list(SPOOL)]: tree(SPOOL),
      [list(COPY)]: absent,
      [`${SETTINGS_COMMAND}-events`]: settingsPrinted({ state: 'activating', flags: [] }),
      'systemctl show --property=ActiveState -- etcd-events': 'ActiveState=activating\n',
    },
    /^etcd-events on node003 is activating/,
  ),
  restores('restores over the damaged data of the member', filesIn(SPOOL, 'member/'), '1 entries differ, 0 to delete'),
  expecting(restores('verifies a copy through the endpoints that the task names', absent, 'absent', STUBBED_ACCESS), {
    risks: [{ ...wipe, access: STUBBED_ACCESS }],
  }),
  expecting(
    restores('verifies a copy through the environment module that the task names', absent, 'absent', {
      environment_module: 'etcd/other',
    }),
    { risks: [{ ...wipe, access: { module: 'etcd/other' } }] },
  ),
  {
    name: 'leaves the data of a member as they are if the copy is stale, and says why in the result of its failure',
    params: putBack,
    ...on({ [list(COPY)]: tree(COPY), [list(SPOOL)]: tree(SPOOL) }),
    expect: { failure: { code: 'task-failed' }, result: { stale: `it has no valid marker ${COPY}.marker.json` } },
  },
  {
    name: 'does not compare a stale copy with the data of the member',
    params: { ...putBack, on_stale: 'leave' },
    ...on({ [list(COPY)]: tree(COPY), [list(SPOOL)]: tree(SPOOL) }),
    expect: { changes: 'same', result: { member_id: '' } },
  },

  // The marker.
  {
    name: 'writes the marker again if it does not match the files of the copy',
    params: backUp,
    ...on(
      {
        [list(SPOOL)]: tree(SPOOL),
        [list(COPY)]: tree(COPY),
        [compare(SPOOL, COPY)]: '',
        // Nothing is copied, so it does not matter what lies beside the copy.
        [list(`${COPY}.previous`)]: filesIn(`${COPY}.previous`, 'notes'),
      },
      { ...withLog, [`${COPY}.marker.json`]: text({ ...marker, files_sha256: '00' }) },
    ),
    expect: {
      changes: [{ what: `${COPY}.marker.json`, after: 'written' }],
      writes: { [`node003: ${COPY}.marker.json`]: text(marker) },
    },
  },
  {
    name: 'accepts a marker in whatever order the host lists the files',
    params: backUp,
    ...on(
      {
        [list(SPOOL)]: tree(SPOOL),
        [list(COPY)]: `${COPY}/member/wal:\n${SEGMENT}\n\n${COPY}/member/snap:\ndb\n`,
        [compare(SPOOL, COPY)]: '',
      },
      withMarker,
    ),
    expect: { changes: 'same' },
  },
  {
    name: 'writes no marker for a copy whose log cannot be read',
    params: backUp,
    ...on({ [list(SPOOL)]: tree(SPOOL), [list(COPY)]: tree(COPY), [compare(SPOOL, COPY)]: '' }),
    expect: {
      changes: [{ what: `${COPY}.marker.json`, after: 'written' }],
      failure: { code: 'task-failed', message: /is not a complete copy/ },
    },
  },
  {
    name: 'does not restore a copy whose files cannot be read',
    params: putBack,
    ...on(
      {
        [list(COPY)]: tree(COPY),
        [list(SPOOL)]: absent,
        [`sha256sum -- ${COPY}/member/snap/db ${COPY}/member/wal/${SEGMENT}`]: {
          code: 1,
          stderr: 'Input/output error\n',
        },
      },
      withMarker,
    ),
    expect: { failure: { code: 'unknown-state', message: /cannot be read: Input\/output error$/ } },
  },

  // The errors of rsync.
  {
    ...plainCopy(
      'fails if rsync cannot compare the directories',
      {
        [compare(CONFIG, '/backup/etc')]: { code: 127, stderr: 'rsync: command not found\n' },
      },
      {},
    ),
    expect: {
      failure: {
        code: 'unknown-state',
        message: /cannot compare .*: rsync: command not found$/,
        hint: /rsync --version/,
      },
    },
  },
  plainCopy('does not compare a source in use again after it has been copied', {}, {}),
  plainCopy(
    'counts a file whose name looks like a line of rsync about attributes',
    { [compare(CONFIG, '/backup/etc')]: '>f+++++++++ .f........x b\n' },
    {},
  ),
  plainCopy(
    'copies without a display of the progress if no temporary file can be made',
    { [MKTEMP]: { code: 1 }, [copying(CONFIG, '/backup/etc').replace(/^.*? --archive/, 'rsync --archive')]: '' },
    {
      runs: [
        ...COPY_COMMANDS.slice(0, 2),
        ...onNode003(copying(CONFIG, '/backup/etc').replace(/^.*? --archive/, 'rsync --archive')),
      ],
    },
  ),
  plainCopy(
    'accepts that ordinary files vanish during the copy',
    { [copying(CONFIG, '/backup/etc')]: { code: 24, stderr: `file has vanished: "${CONFIG}/c"\n` } },
    {},
  ),
  plainCopy(
    'deletes nothing after files have vanished, with `delete: false`',
    {
      [withoutDelete(compare(CONFIG, '/backup/etc'))]: '>f+++++++++ b\n',
      [withoutDelete(copying(CONFIG, '/backup/etc'))]: partialTransfer(VANISHED),
    },
    { runs: COPY_COMMANDS.map(withoutDelete) },
    { delete: false },
  ),
  plainCopy(
    'accepts that files vanish while it makes up for the deletions',
    { [copying(CONFIG, '/backup/etc')]: partialTransfer(VANISHED), [DELETING]: { code: 24 } },
    { runs: [...COPY_COMMANDS, ...onNode003(DELETING)] },
  ),
  plainCopy(
    'fails if it cannot make up for the deletions',
    { [copying(CONFIG, '/backup/etc')]: partialTransfer(VANISHED), [DELETING]: { code: 12 } },
    { runs: [...COPY_COMMANDS, ...onNode003(DELETING)], failure: { code: 'command-failed', message: /: status 12$/ } },
  ),
  plainCopy(
    'fails for a partial transfer of which rsync names no cause',
    { [copying(CONFIG, '/backup/etc')]: partialTransfer([]) },
    { failure: { code: 'command-failed', message: /some files\/attrs were not transferred/ } },
  ),
  plainCopy(
    'tries only once without attributes',
    { [copying(CONFIG, '/backup/etc')]: partialTransfer([NO_LABEL]), [PLAIN_COPY]: partialTransfer([NO_LABEL]) },
    {
      runs: [...COPY_COMMANDS, ...onNode003(MKTEMP, PLAIN_COPY)],
      failure: { code: 'command-failed', message: /lsetxattr/ },
    },
  ),
  plainCopy(
    'does not try without attributes if rsync has failed altogether',
    { [copying(CONFIG, '/backup/etc')]: { code: 11, stderr: `${NO_LABEL}\n` } },
    { failure: { code: 'command-failed' } },
  ),
  failingBackup(
    'fails, and keeps the previous copy, if the disk is full',
    {
      code: 11,
      stderr: 'rsync: write failed: No space left on device (28)\nrsync error: error in file IO (code 11)\n',
    },
    /No space left on device \(28\)$/,
  ),
  failingBackup(
    "fails if a file of a member's data vanishes during the backup",
    { code: 24, stderr: `file has vanished: "${SPOOL}/member/snap/db"\n` },
    /file has vanished/,
  ),
  {
    name: 'fails if a file of the copy vanishes during the restore',
    params: putBack,
    ...on(
      {
        [list(COPY)]: tree(COPY),
        [list(SPOOL)]: absent,
        [`mkdir -p -- ${SPOOL}`]: '',
        [copying(COPY, SPOOL)]: { code: 24 },
      },
      withMarker,
    ),
    expect: { ...restores('', absent, 'absent').expect, failure: { code: 'command-failed' } },
  },
  {
    name: 'fails if the data of the member still differ from the copy after the restore',
    params: putBack,
    ...on(
      {
        [list(COPY)]: tree(COPY),
        [list(SPOOL)]: thenCopied(absent, tree(SPOOL)),
        [`mkdir -p -- ${SPOOL}`]: '',
        [copying(COPY, SPOOL)]: '',
        [compare(COPY, SPOOL)]: '>fc........ member/snap/db\n',
      },
      withMarker,
    ),
    expect: { ...restores('', absent, 'absent').expect, failure: { code: 'not-settled' }, sleptMs: 0 },
  },

  // A write-ahead log in a directory of its own.
  ...[
    { source: '`wal_dir`', params: { wal_dir: `${WAL}/` }, flags: [] },
    { source: "etcd's settings", params: {}, flags: [`--wal-dir=${WAL}`] },
  ].map(({ source, params, flags }): ModuleCase => {
    const commands = [
      MAKE_PARTIAL,
      `mkdir -p -- ${COPY}.partial/member/wal`,
      MKTEMP,
      copying(WAL, `${COPY}.partial/member/wal`, '--sparse '),
      MKTEMP,
      copying(SPOOL, `${COPY}.partial`, `--sparse ${EXCLUDE}`),
      replace,
    ];
    const comparisons = [COPY, `${COPY}.partial`].flatMap(to => [
      compare(WAL, `${to}/member/wal`),
      compareExceptLog(SPOOL, to),
    ]);
    const answers = {
      ...Object.fromEntries([...commands, ...comparisons].filter(one => one !== MKTEMP).map(command => [command, ''])),
      [SETTINGS_COMMAND]: settingsPrinted({ state: 'inactive', flags: [`--data-dir=${SPOOL}`, ...flags] }),
      [list(SPOOL)]: treeWithoutLog(SPOOL),
      [list(WAL)]: filesIn(WAL, SEGMENT, 'notes'),
      [list(COPY)]: thenCopied(`${COPY}/:\n`, tree(COPY)),
    };
    return {
      name: `backs up the write-ahead log from the directory in ${source}`,
      params: { ...backUp, ...params },
      ...on(answers, withLog),
      expect: {
        changes: NEW_COPY,
        byHand: [
          ...typedCopy(WAL, `${COPY}/member/wal`, '--delete ', 'mkdir -p -m 0700'),
          ...typedCopy(SPOOL, COPY, `--delete ${EXCLUDE}`, 'mkdir -p -m 0700'),
        ],
        runs: onNode003(...commands),
        writes: { [`node003: ${COPY}.marker.json`]: text(marker) },
      },
    };
  }),
  {
    name: "puts the write-ahead log back into the directory in etcd's settings",
    params: putBack,
    ...on(
      {
        [SETTINGS_COMMAND]: settingsPrinted({ state: 'inactive', flags: [`--data-dir=${SPOOL}`, `--wal-dir=${WAL}`] }),
        [list(COPY)]: tree(COPY),
        [list(SPOOL)]: treeWithoutLog(SPOOL),
        [list(WAL)]: thenCopied(absent, filesIn(WAL, SEGMENT, '0.tmp', 'old.wal.broken', 'lost+found/')),
        [`mkdir -p -- ${WAL} ${SPOOL}`]: '',
        [copying(`${COPY}/member/wal`, WAL)]: '',
        [copying(COPY, SPOOL, EXCLUDE)]: '',
        [compare(`${COPY}/member/wal`, WAL)]: '',
        [compareExceptLog(COPY, SPOOL)]: '',
      },
      withMarker,
    ),
    expect: {
      changes: [{ what: SPOOL, before: 'absent', after: `as ${COPY}` }],
      risks: [wipe],
      runs: onNode003(
        `mkdir -p -- ${WAL} ${SPOOL}`,
        MKTEMP,
        copying(`${COPY}/member/wal`, WAL),
        MKTEMP,
        copying(COPY, SPOOL, EXCLUDE),
      ),
    },
  },
  refused(
    'a restore that would delete unrelated files in `wal_dir`',
    { ...putBack, wal_dir: WAL },
    {
      [list(COPY)]: tree(COPY),
      [list(SPOOL)]: absent,
      [list(WAL)]: filesIn(WAL, SEGMENT, 'a.wal.txt', 'old-lost+found/'),
    },
    /^\/wal\/etcd on node003 contains something else: a\.wal\.txt, old-lost\+found\/$/,
    /choose another wal_dir/,
  ),
  refused(
    'a backup from an empty `wal_dir`, although an old log lies in the data directory',
    { ...backUp, wal_dir: WAL },
    { [list(SPOOL)]: tree(SPOOL), [list(COPY)]: absent, [list(WAL)]: filesIn(WAL) },
    /is not a member's data/,
  ),
  refused(
    'a restore of a copy without a log, although `wal_dir` has one',
    { ...putBack, wal_dir: WAL },
    { [list(COPY)]: treeWithoutLog(COPY), [list(SPOOL)]: absent, [list(WAL)]: filesIn(WAL, SEGMENT) },
    /is not a member's data/,
  ),
  {
    name: 'refuses a system directory as `wal_dir`',
    params: { ...putBack, wal_dir: '/var/log' },
    ...on({ [list(COPY)]: tree(COPY), [list(SPOOL)]: absent }),
    expect: { failure: { code: 'invalid-value', message: /^\/var\/log is a system directory$/ } },
  },
  plainCopy('ignores `wal_dir` for ordinary files', {}, {}, { wal_dir: WAL }),
];
