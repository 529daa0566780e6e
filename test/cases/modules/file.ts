import type { Risk } from '../../../src/core/guard.ts';
import { fileRisk } from '../../../src/core/guard.ts';
import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const ask = (path: string, follow = ''): string =>
  `stat ${follow}--format=%f %a %U %G %u %g %s %i %d %h %X %Y %Z -- ${path}`;
const numbers = '0 0 5 12 34 1 100 200 300\n';
const regular = `81a4 644 root root ${numbers}`;
const folder = `41ed 755 root root ${numbers}`;
const link = `a1ff 777 root root ${numbers}`;
const gone = (path: string) => ({ code: 1, stderr: `stat: cannot statx '${path}': No such file or directory\n` });
const on = (answers: Record<string, string | Answer>): NonNullable<ModuleCase['hosts']> => ({ node001: { answers } });
const access = { module: 'etcd/kube-default' };
const wipe = (path: string): Risk => ({
  kind: 'service',
  effect: 'wipe',
  hosts: ['node001'],
  path,
  together: false,
  access,
});

/** A directory that is to be deleted, with the names of its entries. */
function deleted(path: string, names: string, risks: readonly Risk[]): Omit<ModuleCase, 'name'> {
  return {
    params: { path, state: 'absent' },
    hosts: on({
      [ask(path)]: { stdout: folder, later: [gone(path)] },
      [`readlink -n -f -- ${path.slice(0, path.lastIndexOf('/')) || '/'}`]: path.slice(0, path.lastIndexOf('/')) || '/',
      [`ls -A -1 -- ${path}`]: names,
      [`rm -rf --one-file-system -- ${path}`]: '',
    }),
    expect: {
      changes: [{ what: path, before: 'directory', after: 'absent' }],
      risks,
      runs: [`node001: rm -rf --one-file-system -- ${path}`],
      result: { state: 'absent', mode: '' },
    },
  };
}

const within = [
  'find -H /d -mindepth 1 -type l -exec chown -h root -- {} +',
  'find -H /d -mindepth 1 ! -type l -exec chown root -- {} +',
  'find -H /d -mindepth 1 ! -type l -exec chmod u=rwX,go=rX -- {} +',
];

export const cases: readonly ModuleCase[] = [
  {
    name: 'changes nothing if the mode and owner are right',
    params: { path: '/a', mode: '0644', owner: 'root' },
    hosts: on({ [ask('/a', '-L ')]: regular }),
    expect: { changes: 'same', result: { path: '/a', state: 'file', mode: '0644', owner: 'root', group: 'root' } },
  },
  {
    name: 'sets the owner before the mode',
    params: { path: '/a', state: 'file', mode: '4600', owner: 'etcd', group: 'etcd' },
    hosts: on({
      [ask('/a', '-L ')]: { stdout: regular, later: [{ stdout: `89a4 4600 etcd etcd ${numbers}` }] },
      'chown etcd:etcd -- /a': '',
      'chmod 4600 -- /a': '',
    }),
    expect: {
      changes: [
        { what: '/a: mode', before: '644', after: '4600' },
        { what: '/a: owner', before: 'root', after: 'etcd' },
        { what: '/a: group', before: 'root', after: 'etcd' },
      ],
      risks: [fileRisk('node001', ['/a'])],
      byHand: ['chown etcd:etcd -- /a', 'chmod 4600 -- /a'].map(command => ({ host: 'node001', command })),
      runs: ['node001: chown etcd:etcd -- /a', 'node001: chmod 4600 -- /a'],
    },
  },
  {
    name: 'a directory is made with its parents',
    params: { path: '/a/b', state: 'directory' },
    hosts: on({ [ask('/a/b', '-L ')]: { ...gone('/a/b'), later: [{ stdout: folder }] }, 'mkdir -p -- /a/b': '' }),
    expect: {
      changes: [{ what: '/a/b', before: 'absent', after: 'a directory' }],
      runs: ['node001: mkdir -p -- /a/b'],
      result: { state: 'directory', mode: '0755' },
    },
  },
  {
    name: 'a file is not taken for a directory',
    params: { path: '/a', state: 'directory' },
    hosts: on({ [ask('/a', '-L ')]: regular }),
    expect: { failure: { code: 'task-failed', message: /is not a directory but a file/ } },
  },
  {
    name: 'fails to set the mode of a missing path',
    params: { path: '/a', mode: '0600' },
    hosts: on({ [ask('/a', '-L ')]: gone('/a') }),
    expect: { failure: { code: 'task-failed', message: /does not exist/ } },
  },
  {
    name: 'a touch is a change each time, and done once',
    params: { path: '/a', state: 'touch' },
    hosts: on({ [ask('/a', '-L ')]: regular, 'touch -- /a': '' }),
    expect: { changes: [{ what: '/a: time', after: 'now' }], runs: ['node001: touch -- /a'] },
  },
  {
    name: 'a new file gets the time that it should have',
    params: { path: '/a', state: 'touch', modification_time: '202001011200.00' },
    hosts: on({
      [ask('/a', '-L ')]: { ...gone('/a'), later: [{ stdout: regular }] },
      'touch -- /a': '',
      'touch -m -t 202001011200.00 -- /a': '',
    }),
    expect: {
      changes: [{ what: '/a', before: 'absent', after: 'a file' }],
      runs: ['node001: touch -- /a', 'node001: touch -m -t 202001011200.00 -- /a'],
    },
  },
  {
    name: 'points an existing link to a new target',
    params: { path: '/opt/etcd', state: 'link', src: 'etcd-3.5' },
    hosts: on({
      [ask('/opt/etcd')]: link,
      'readlink -n -- /opt/etcd': { stdout: 'etcd-3.4', later: [{ stdout: 'etcd-3.5' }] },
      'test -e /opt/etcd-3.5': '',
      'ln -sfT -- etcd-3.5 /opt/etcd': '',
    }),
    expect: {
      changes: [{ what: '/opt/etcd', before: 'a link to etcd-3.4', after: 'a link to etcd-3.5' }],
      runs: ['node001: ln -sfT -- etcd-3.5 /opt/etcd'],
      result: { state: 'link' },
    },
  },
  {
    name: '`src` without `state` retargets an existing link',
    params: { path: '/a', src: '/c' },
    hosts: on({
      [ask('/a')]: link,
      'readlink -n -- /a': { stdout: '/b', later: [{ stdout: '/c' }] },
      'test -e /c': '',
      'ln -sfT -- /c /a': '',
    }),
    expect: {
      changes: [{ what: '/a', before: 'a link to /b', after: 'a link to /c' }],
      runs: ['node001: ln -sfT -- /c /a'],
    },
  },
  {
    name: '`src` alone creates no link',
    params: { path: '/a', src: '/c' },
    hosts: on({ [ask('/a')]: gone('/a'), 'test -e /c': '' }),
    expect: { failure: { code: 'invalid-value', message: /is no link, so `src` needs `state: link`$/ } },
  },
  {
    name: 'a directory is not replaced by a link, even by force',
    params: { path: '/d', state: 'link', src: '/e', force: true },
    hosts: on({ [ask('/d')]: folder }),
    expect: { failure: { code: 'task-failed', message: /is a directory, which a link does not replace$/ } },
  },
  {
    name: 'a file is not replaced by a link without `force`',
    params: { path: '/a', state: 'link', src: '/e' },
    hosts: on({ [ask('/a')]: regular }),
    expect: { failure: { code: 'task-failed', message: /without `force`$/ } },
  },
  {
    name: 'changes nothing if the path is absent already',
    params: { path: '/srv/x', state: 'absent' },
    hosts: on({ [ask('/srv/x')]: gone('/srv/x') }),
    expect: { changes: 'same', result: { state: 'absent', owner: '' } },
  },
  { name: 'a directory is deleted', ...deleted('/srv/x', 'a\nb\n', [fileRisk('node001', ['/srv/x'])]) },
  {
    name: 'deleting a directory that contains `member` declares a wipe',
    ...deleted('/data/etcd', 'member\n', [wipe('/data/etcd')]),
  },
  {
    name: 'deleting a directory that contains `snap` and `wal` declares a wipe',
    ...deleted('/data/etcd/m', 'snap\nwal\n', [wipe('/data/etcd/m')]),
  },
  {
    name: 'deleting the default data directory declares a wipe',
    ...deleted('/var/lib/etcd', '', [wipe('/var/lib/etcd')]),
  },
  {
    name: 'deleting the data of a member through a link declares a wipe',
    params: { path: '/spool/member', state: 'absent' },
    hosts: on({
      [ask('/spool/member')]: { stdout: folder, later: [gone('/spool/member')] },
      'readlink -n -f -- /spool': '/var/lib/etcd',
      'rm -rf --one-file-system -- /spool/member': '',
    }),
    expect: {
      changes: [{ what: '/spool/member', before: 'directory', after: 'absent' }],
      risks: [wipe('/spool/member')],
      runs: ['node001: rm -rf --one-file-system -- /spool/member'],
    },
  },
  {
    name: 'a missing path below /dev is not refused as a system directory',
    params: { path: '/dev/.rhosts', state: 'absent' },
    hosts: on({ [ask('/dev/.rhosts')]: gone('/dev/.rhosts') }),
    expect: { changes: 'same' },
  },
  {
    name: 'a folder in /dev/shm can be deleted',
    ...deleted('/dev/shm/work', '', [fileRisk('node001', ['/dev/shm/work'])]),
  },
  {
    name: 'a folder in /boot is refused as a system directory',
    params: { path: '/boot/efi', state: 'absent' },
    hosts: on({ [ask('/boot/efi')]: folder, 'readlink -n -f -- /boot': '/boot' }),
    expect: { failure: { code: 'invalid-value', message: /\/boot\/efi is a system directory/ } },
  },
  {
    name: 'a system directory is not deleted through a link either',
    params: { path: '/x/lib', state: 'absent' },
    hosts: on({ [ask('/x/lib')]: folder, 'readlink -n -f -- /x': '/var' }),
    expect: { failure: { code: 'invalid-value', message: /is \/var\/lib: \/var\/lib is a system directory/ } },
  },
  {
    name: 'reports an unknown state if permission to read the path is denied',
    params: { path: '/root/x', state: 'absent' },
    hosts: on({ [ask('/root/x')]: { code: 1, stderr: 'stat: Permission denied\n' } }),
    expect: { changes: 'unknown' },
  },
  {
    name: 'lint rejects the deletion of a system directory',
    params: { path: '/etc//', state: 'absent' },
    expect: { lint: [{ at: ['path'], severity: 'error', message: '/etc// is a system directory' }] },
  },
  {
    name: 'lint rejects `recurse` on a system directory',
    params: { path: '/usr/bin', state: 'directory', recurse: true, mode: '0755' },
    expect: { lint: [{ at: ['path'], severity: 'error', message: '/usr/bin is a system directory' }] },
  },
  {
    name: 'allows `recurse` on /usr/local/bin',
    params: { path: '/usr/local/bin', state: 'directory', recurse: true, owner: 'root' },
    hosts: on({
      [ask('/usr/local/bin', '-L ')]: folder,
      'find -H /usr/local/bin -mindepth 1 -printf %m %y %u %U %g %G\\n': '755 f root 0 root 0\n',
    }),
    expect: { changes: 'same' },
  },
  {
    name: 'refuses a path that reaches a system directory through ..',
    params: { path: '/srv/../etc', state: 'absent' },
    hosts: on({ 'readlink -n -m -- /srv/..': '/' }),
    expect: { failure: { code: 'invalid-value', message: /^\/etc is a system directory/ } },
  },
  {
    name: 'lint requires `src` for a link',
    params: { path: '/a', state: 'link' },
    expect: { lint: [{ at: [], message: 'a link needs `src`' }] },
  },
  {
    name: 'lint rejects `src` with a state other than link or hard',
    params: { path: '/a', src: '/b', state: 'touch' },
    expect: { lint: [{ at: ['src'], message: '`src` needs `state: link` or `state: hard`' }] },
  },
  {
    name: 'lint warns that `mode` has no effect on a link that is not followed',
    params: { path: '/a', state: 'link', src: '/b', mode: '0600', follow: false },
    expect: {
      lint: [{ at: ['mode'], severity: 'warning', message: '`mode` has no effect: a link has no mode of its own' }],
    },
  },
  {
    name: 'accepts the alias `dest`, a numeric mode and numeric owners',
    params: { dest: '/a', mode: 750, owner: 0, group: 0 },
    hosts: on({
      [ask('/a', '-L ')]: { stdout: regular, later: [{ stdout: `81e8 750 root root ${numbers}` }] },
      'chown 0:0 -- /a': '',
      'chmod 0750 -- /a': '',
    }),
    expect: {
      changes: [{ what: '/a: mode', before: '644', after: '750' }],
      runs: ['node001: chown 0:0 -- /a', 'node001: chmod 0750 -- /a'],
      result: { dest: '/a', mode: '0750', uid: 0, gid: 0, size: 5 },
    },
  },
  {
    name: 'changes nothing if the file has the symbolic mode already',
    params: { name: '/a', mode: 'u=rwX,go=r' },
    hosts: on({ [ask('/a', '-L ')]: regular }),
    expect: { changes: 'same' },
  },
  {
    name: 'applies a symbolic mode',
    params: { path: '/a', mode: 'u+x,o=' },
    hosts: on({
      [ask('/a', '-L ')]: { stdout: regular, later: [{ stdout: `81e0 740 root root ${numbers}` }] },
      'chmod 0740 -- /a': '',
    }),
    expect: { changes: [{ what: '/a: mode', before: '644', after: '740' }], runs: ['node001: chmod 0740 -- /a'] },
  },
  {
    name: 'a relative path begins where commands run, and ~ is the home directory',
    params: { path: 'a', state: 'touch' },
    hosts: on({ pwd: '/root\n', [ask('/root/a', '-L ')]: regular, 'touch -- /root/a': '' }),
    expect: { changes: [{ what: '/root/a: time', after: 'now' }], runs: ['node001: touch -- /root/a'] },
  },
  {
    name: 'new directories on the way get the same mode',
    params: { path: '/a/b/c', state: 'directory', mode: '0700' },
    hosts: on({
      [ask('/a/b/c', '-L ')]: { ...gone('/a/b/c'), later: [{ stdout: `41c0 700 root root ${numbers}` }] },
      [ask('/a/b', '-L ')]: gone('/a/b'),
      [ask('/a', '-L ')]: folder,
      'mkdir -p -- /a/b/c': '',
      'chmod 0700 -- /a/b /a/b/c': '',
    }),
    expect: {
      changes: [
        { what: '/a/b/c', before: 'absent', after: 'a directory' },
        { what: '/a/b/c: mode', after: '700' },
      ],
      runs: ['node001: mkdir -p -- /a/b/c', 'node001: chmod 0700 -- /a/b /a/b/c'],
    },
  },
  {
    name: '`recurse` corrects the mode and owner of the entries in a directory',
    params: { path: '/d', state: 'directory', recurse: true, mode: 'u=rwX,go=rX', owner: 'root' },
    hosts: on({
      [ask('/d', '-L ')]: folder,
      'find -H /d -mindepth 1 -printf %m %y %u %U %g %G\\n': {
        stdout: '755 d root 0 root 0\n644 f root 0 root 0\n600 f etcd 5 root 0\n',
        later: [{ stdout: '755 d root 0 root 0\n644 f root 0 root 0\n644 f root 0 root 0\n' }],
      },
      'chown root -- /d': '',
      'chmod 0755 -- /d': '',
      ...Object.fromEntries(within.map(command => [command, ''])),
    }),
    expect: {
      changes: [{ what: '/d: mode and owner of 1 entry in it', after: 'as in the task' }],
      runs: ['chown root -- /d', 'chmod 0755 -- /d', ...within].map(command => `node001: ${command}`),
    },
  },
  {
    name: 'a touch that keeps the times changes nothing',
    params: { path: '/a', state: 'touch', access_time: 'preserve', modification_time: 'preserve' },
    hosts: on({ [ask('/a', '-L ')]: regular }),
    expect: { changes: 'same' },
  },
  {
    name: 'refuses a dangling link without `force`',
    params: { path: '/opt/etcd', state: 'link', src: 'etcd-3.5' },
    hosts: on({ [ask('/opt/etcd')]: gone('/opt/etcd'), 'test -e /opt/etcd-3.5': { code: 1 } }),
    expect: {
      failure: { code: 'task-failed', message: /^\/opt\/etcd-3.5 on node001 does not exist/, hint: /force: true/ },
    },
  },
  {
    name: 'creates a hard link',
    params: { path: '/b', state: 'hard', src: '/a' },
    hosts: on({
      [ask('/b', '-L ')]: { ...gone('/b'), later: [{ stdout: regular }] },
      [ask('/a')]: regular,
      'ln -fT -- /a /b': '',
    }),
    expect: {
      changes: [{ what: '/b', before: 'absent', after: 'a hard link to /a' }],
      runs: ['node001: ln -fT -- /a /b'],
      result: { state: 'hard', src: '/a' },
    },
  },
  {
    name: 'lint warns about parameters that have no effect',
    params: { path: '/a', attr: 'i', setype: 'etc_t', unsafe_writes: false },
    expect: {
      lint: [
        {
          at: ['attr'],
          severity: 'warning',
          message: '`attr` has no effect: quorate does not set attributes; use `command: chattr …`',
        },
        { at: ['setype'], severity: 'warning' },
      ],
    },
  },
];
