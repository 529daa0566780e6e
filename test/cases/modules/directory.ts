import type { ModuleCase, ScriptedHost } from '../../../src/sdk/testing/module-case.ts';
import { unreadableDatabase } from '../../support/database-stubs.ts';

const SPOOL = '/var/lib/etcd';
const stat = (path: string): string => `stat -L --format=%a %U %G %F -- ${path}`;
const list = (path: string): string => `ls -A -1 -- ${path}`;
const active = 'systemctl show --property=ActiveState -- etcd';
const nowMs = Date.UTC(2026, 3, 1, 8, 30);
const aside = `${SPOOL}.aside/20260401T083000Z`;
const move = `find -H ${SPOOL} -mindepth 1 -maxdepth 1 -exec mv -t ${aside} -- {} +`;

const on = (answers: ScriptedHost['answers']): NonNullable<ModuleCase['hosts']> => ({
  node003: { answers: answers ?? {} },
});
const absent = (path: string) => ({ code: 1, stderr: `stat: cannot statx '${path}': No such file or directory\n` });

export const cases: readonly ModuleCase[] = [
  {
    name: 'changes nothing if the directory has the wanted mode and owner',
    params: { path: SPOOL, mode: '0700', owner: 'root', group: 'root' },
    hosts: on({ [stat(SPOOL)]: '700 root root directory\n', [list(SPOOL)]: 'member\n' }),
    expect: { changes: 'same', result: { path: SPOOL, moved_to: '' } },
  },
  {
    name: 'compares an owner that is given by its number with the number',
    params: { path: SPOOL, owner: '100', group: 'etcd' },
    hosts: on({ [`stat -L --format=%a %u %G %F -- ${SPOOL}`]: '700 100 etcd directory\n', [list(SPOOL)]: '' }),
    expect: { changes: 'same', result: { path: SPOOL, moved_to: '' } },
  },
  {
    name: 'creates a directory with its mode and owner',
    params: { path: '/opt/etcd', mode: '0750', owner: 'etcd', group: 'etcd' },
    hosts: on({
      [stat('/opt/etcd')]: { ...absent('/opt/etcd'), later: [{ stdout: '750 etcd etcd directory\n' }] },
      [list('/opt/etcd')]: '',
      'mkdir -p -- /opt/etcd': '',
      'chown etcd:etcd -- /opt/etcd': '',
      'chmod 0750 -- /opt/etcd': '',
    }),
    expect: {
      changes: [
        { what: '/opt/etcd', before: 'absent', after: 'a directory' },
        { what: '/opt/etcd: mode', after: '750' },
        { what: '/opt/etcd: owner', after: 'etcd' },
        { what: '/opt/etcd: group', after: 'etcd' },
      ],
      risks: [],
      runs: [
        'node003: mkdir -p -- /opt/etcd',
        'node003: chown etcd:etcd -- /opt/etcd',
        'node003: chmod 0750 -- /opt/etcd',
      ],
    },
  },
  {
    name: 'corrects only the mode if only that differs (the bug in section 6.1 of the article)',
    params: { path: SPOOL, state: 'empty', mode: '0700', unless_active: 'etcd' },
    hosts: on({
      [stat(SPOOL)]: { stdout: '755 root root directory\n', later: [{ stdout: '700 root root directory\n' }] },
      [list(SPOOL)]: '',
      [`chmod 0700 -- ${SPOOL}`]: '',
    }),
    expect: {
      changes: [{ what: `${SPOOL}: mode`, before: '755', after: '700' }],
      runs: [`node003: chmod 0700 -- ${SPOOL}`],
    },
  },
  {
    name: 'deletes older moved-aside contents beyond `keep`',
    params: { path: SPOOL, state: 'empty', keep: 1 },
    nowMs,
    hosts: on({
      [stat(SPOOL)]: '700 root root directory\n',
      [list(SPOOL)]: { stdout: 'lost+found\n', later: [{ stdout: '' }] },
      [`mkdir -p -m 0700 -- ${aside}`]: '',
      [move]: '',
      [list(`${SPOOL}.aside`)]: '20260301T000000Z\n20260401T083000Z\nmine\n',
      ...unreadableDatabase(`${aside}/member/snap/db`),
      [`find ${SPOOL}.aside/20260301T000000Z ! -type d -print -quit`]: '',
      [`rm -rf -- ${SPOOL}.aside/20260301T000000Z`]: '',
    }),
    expect: {
      changes: [{ what: `${SPOOL}: contents`, before: 'lost+found', after: `moved below ${SPOOL}.aside` }],
      runs: [
        `node003: mkdir -p -m 0700 -- ${aside}`,
        `node003: ${move}`,
        `node003: rm -rf -- ${SPOOL}.aside/20260301T000000Z`,
      ],
    },
  },
  {
    name: 'empties a directory by moving its contents aside, and declares a wipe for the data of a member',
    params: { path: `${SPOOL}/`, state: 'empty', unless_active: 'etcd' },
    nowMs,
    hosts: on({
      [stat(`${SPOOL}/`)]: '700 root root directory\n',
      [list(`${SPOOL}/`)]: { stdout: 'member\n.lock\na\nb\n', later: [{ stdout: '' }] },
      [active]: 'ActiveState=inactive\n',
      [`mkdir -p -m 0700 -- ${aside}`]: '',
      [move.replace(SPOOL, `${SPOOL}/`)]: '',
    }),
    expect: {
      changes: [
        { what: `${SPOOL}/: contents`, before: 'member, .lock, a and 1 more', after: `moved below ${SPOOL}.aside` },
      ],
      risks: [
        {
          kind: 'service',
          effect: 'wipe',
          movesAside: true,
          path: '/var/lib/etcd/',
          hosts: ['node003'],
          together: false,
          access: { module: 'etcd/kube-default' },
        },
      ],
      runs: [`node003: mkdir -p -m 0700 -- ${aside}`, `node003: ${move.replace(SPOOL, `${SPOOL}/`)}`],
      result: { moved_to: aside },
    },
  },
  {
    name: 'declares no wipe for other contents, and moves them to a custom `aside`',
    params: { path: SPOOL, state: 'empty', aside: '/cm/shared/aside' },
    nowMs,
    hosts: on({
      [stat(SPOOL)]: '700 root root directory\n',
      [list(SPOOL)]: { stdout: 'lost+found\n', later: [{ stdout: '' }] },
      'mkdir -p -m 0700 -- /cm/shared/aside/20260401T083000Z': '',
      [move.replace(aside, '/cm/shared/aside/20260401T083000Z')]: '',
    }),
    expect: {
      changes: [{ what: `${SPOOL}: contents`, before: 'lost+found', after: 'moved below /cm/shared/aside' }],
      risks: [{ kind: 'file', host: 'node003', paths: [SPOOL] }],
      runs: [
        'node003: mkdir -p -m 0700 -- /cm/shared/aside/20260401T083000Z',
        `node003: ${move.replace(aside, '/cm/shared/aside/20260401T083000Z')}`,
      ],
    },
  },
  {
    name: 'fails without a change while the unit in `unless_active` runs',
    params: { path: SPOOL, state: 'empty', unless_active: 'etcd' },
    hosts: on({
      [stat(SPOOL)]: '700 root root directory\n',
      [list(SPOOL)]: 'member\n',
      [active]: 'ActiveState=activating\n',
    }),
    expect: {
      failure: {
        code: 'task-failed',
        message: /^etcd on node003 is activating, so \/var\/lib\/etcd was not changed$/,
      },
    },
  },
  {
    name: 'fails if the contents cannot be moved aside',
    params: { path: SPOOL, state: 'empty' },
    nowMs,
    hosts: on({
      [stat(SPOOL)]: '700 root root directory\n',
      [list(SPOOL)]: 'member\n',
      [`mkdir -p -m 0700 -- ${aside}`]: {
        code: 1,
        stderr: 'mkdir: cannot create directory: No space left on device\n',
      },
    }),
    expect: {
      changes: [{ what: `${SPOOL}: contents`, before: 'member', after: `moved below ${SPOOL}.aside` }],
      runs: [`node003: mkdir -p -m 0700 -- ${aside}`],
      failure: { code: 'command-failed', message: /^mkdir on node003: .*No space left/ },
    },
  },
  {
    name: 'fails if the path is a regular file',
    params: { path: '/etc/hosts' },
    hosts: on({ [stat('/etc/hosts')]: '644 root root regular file\n' }),
    expect: { failure: { code: 'task-failed', message: /is not a directory but a regular file$/ } },
  },
  {
    name: 'reports an unknown state if permission to read the path is denied',
    params: { path: '/root/x' },
    hosts: on({ [stat('/root/x')]: { code: 1, stderr: "stat: cannot statx '/root/x': Permission denied\n" } }),
    expect: { changes: 'unknown' },
  },
  ...['/', '/var', '/var/lib', '/var/lib//', '/usr/local', '/cm/shared', '/home'].map(
    (path): ModuleCase => ({
      name: `a system directory is not emptied: ${path}`,
      params: { path, state: 'empty' },
      expect: {
        lint: [{ at: ['path'], severity: 'error' }],
        failure: { code: 'invalid-value', message: /system directory/ },
      },
    }),
  ),
  {
    name: 'refuses to change the mode of a system directory',
    params: { path: '/etc', mode: '0700' },
    expect: { failure: { code: 'invalid-value' } },
  },
  {
    name: 'rejects a path with ..',
    params: { path: '/var/lib/etcd/../..', state: 'empty' },
    expect: { lint: [{ at: ['path'] }], failure: { code: 'invalid-value', message: /without \. and \.\./ } },
  },
  {
    name: 'contents are not moved into themselves',
    params: { path: SPOOL, state: 'empty', aside: `${SPOOL}/old` },
    expect: { failure: { code: 'invalid-value', message: /is inside/ } },
  },
];
