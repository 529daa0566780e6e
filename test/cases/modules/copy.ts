import { fileRisk } from '../../../src/core/guard.ts';
import { COPY_FILE } from '../../../src/host/scripts/write-file.ts';
import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const ask = (path: string): string => `stat --format=%f %a %U %G %u %g %s %i %d %h %X %Y %Z -- ${path}`;
const there = (mode = '640', owner = 'root') => `81a4 ${mode} ${owner} adm 0 0 5 12 34 1 100 200 300\n`;
const folder = there('755').replace('81a4', '41ed');
/** The `stat` command that follows links. */
const look = (path: string): string => ask(path).replace('stat', 'stat -L');
/** The `stat` command for a source file on the host. */
const source = ask('/s').replace('stat', 'stat -L');
const gone = { code: 1, stderr: 'stat: No such file or directory\n' };
const sum = (path: string): string => `sha256sum -- ${path}`;
const sha1 = (path: string): string => `sha1sum -- ${path}`;
const hello = '5891b5b522d5df086d0ff0b110fbd9d21bb4fc7163af34d08286a2e846f6be03';
const other = 'a'.repeat(64);
const key = '3f3e49572b89bb40d03c2454395ad1b71090eaa3f83ed0ba8c4afa689b798171';
const copying = (words: string): string => `sh -c ${COPY_FILE} sh ${words}`;
const UMASK = 'sh -c umask';
const on = (answers: Record<string, string | Answer>) => ({
  node001: { answers: { [UMASK]: '0022\n', [look('/')]: folder, ...answers } },
});

export const cases: readonly ModuleCase[] = [
  {
    name: 'changes nothing if the file has the content already',
    params: { dest: '/a', content: 'hello\n' },
    hosts: on({ [ask('/a')]: there(), [sum('/a')]: `${hello}  /a\n` }),
    expect: {
      changes: 'same',
      result: {
        ...{ dest: '/a', checksum: 'f572d396fae9206628714fb2ce00f72e94f2258f' },
        ...{ state: 'file', mode: '0640', owner: 'root', group: 'adm', uid: 0, gid: 0, size: 5 },
      },
    },
  },
  {
    name: 'fails before any change if the directory is missing',
    params: { dest: '/gone/a', content: 'hello\n' },
    hosts: on({ [ask('/gone/a')]: gone, [look('/gone')]: gone }),
    expect: {
      failure: { code: 'task-failed', message: /directory \/gone does not exist on node001, so nothing was written/ },
    },
  },
  {
    name: 'creates a new file with mode 0644',
    params: { dest: '/a', content: 'hello\n' },
    hosts: on({
      [ask('/a')]: { ...gone, later: [{ stdout: there('644') }] },
      [sum('/a')]: `${hello}  /a\n`,
      'chmod 0644 -- /a': '',
    }),
    expect: {
      changes: [{ what: '/a: content', before: 'absent', after: 'written' }],
      risks: [fileRisk('node001', ['/a'])],
      writes: { 'node001: /a': 'hello\n' },
      runs: ['node001: chmod 0644 -- /a'],
    },
  },
  ...[
    { umask: '0077', mode: undefined, given: '0600' },
    { umask: '0002', mode: undefined, given: '0664' },
    { umask: '0027', mode: 'u+x', given: '0740' },
    { umask: '0027', mode: '+x', given: '0750' },
  ].map(({ umask, mode, given }) => ({
    name: `creates a file with ${given} under the umask ${umask}`,
    params: { dest: '/a', content: 'hello\n', ...(mode && { mode }) },
    hosts: on({
      [UMASK]: `${umask}\n`,
      [ask('/a')]: { ...gone, later: [{ stdout: there(given.slice(1)) }] },
      [sum('/a')]: `${hello}  /a\n`,
      [`chmod ${given} -- /a`]: '',
    }),
    expect: {
      changes: [
        { what: '/a: content', before: 'absent', after: 'written' },
        ...(mode ? [{ what: '/a: mode', after: given.slice(1) }] : []),
      ],
      writes: { 'node001: /a': 'hello\n' },
      runs: [`node001: chmod ${given} -- /a`],
    },
  })),
  {
    name: 'a new file with a private key is for its owner only',
    params: { dest: '/a', content: '-----BEGIN RSA PRIVATE KEY-----\n' },
    hosts: on({
      [ask('/a')]: { ...gone, later: [{ stdout: there('600') }] },
      [sum('/a')]: `${key}  /a\n`,
      'chmod 0600 -- /a': '',
    }),
    expect: {
      changes: [
        {
          what: '/a: content',
          before: 'absent',
          after: 'written (readable only to its owner, because it is secret)',
        },
      ],
      writes: { 'node001: /a': '-----BEGIN RSA PRIVATE KEY-----\n' },
      runs: ['node001: chmod 0600 -- /a'],
    },
  },
  {
    name: 'the copy of a file that is not world-readable is for its owner only',
    params: { dest: '/a', src: '/s', remote_src: true },
    hosts: on({
      [ask('/a')]: { ...gone, later: [{ stdout: there('600') }] },
      [sum('/s')]: `${other}  /s\n`,
      [source]: there('640'),
      [sum('/a')]: `${other}  /a\n`,
      [sha1('/a')]: `${other}  /a\n`,
      [copying('/a 0600 /s')]: '',
      'chmod 0600 -- /a': '',
    }),
    expect: {
      changes: [
        {
          what: '/a: content',
          before: 'absent',
          after: 'written (readable only to its owner, because it is secret)',
        },
      ],
      runs: [`node001: ${copying('/a 0600 /s')}`, 'node001: chmod 0600 -- /a'],
    },
  },
  {
    name: 'replaces different content, makes a backup, and keeps the owner and mode',
    params: { dest: '/a', content: 'hello\n', backup: true },
    nowMs: Date.UTC(2026, 3, 1, 8, 30),
    hosts: on({
      [ask('/a')]: there(),
      [sum('/a')]: { stdout: `${other}  /a\n`, later: [{ stdout: `${hello}  /a\n` }] },
      'cp -p -- /a /a.0.2026-04-01@08:30:00~': '',
      'chown root:adm -- /a': '',
      'chmod 640 -- /a': '',
    }),
    expect: {
      changes: [{ what: '/a: content', before: '5 bytes', after: 'written' }],
      byHand: [
        'cp -p -- /a /a.$$.$(date -u +%F@%T)~',
        "printf %s 'hello\n' > /a",
        'chown root:adm -- /a',
        'chmod 640 -- /a',
      ].map(command => ({ host: 'node001', command })),
      writes: { 'node001: /a': 'hello\n' },
      runs: [
        'node001: cp -p -- /a /a.0.2026-04-01@08:30:00~',
        'node001: chown root:adm -- /a',
        'node001: chmod 640 -- /a',
      ],
      result: { backup_file: '/a.0.2026-04-01@08:30:00~' },
    },
  },
  {
    name: 'declares a risk for a remote copy into the data directory of etcd',
    params: { dest: '/var/lib/etcd/x', src: '/s', remote_src: true },
    hosts: on({
      [look('/var/lib/etcd')]: folder,
      [ask('/var/lib/etcd/x')]: { ...gone, later: [{ stdout: there('644') }] },
      [sum('/s')]: `${other}  /s\n`,
      [source]: there('644'),
      [sum('/var/lib/etcd/x')]: `${other}  x\n`,
      [sha1('/var/lib/etcd/x')]: `${other}  x\n`,
      [copying('/var/lib/etcd/x 0644 /s')]: '',
      'chmod 0644 -- /var/lib/etcd/x': '',
    }),
    expect: {
      changes: [{ what: '/var/lib/etcd/x: content', before: 'absent', after: 'written' }],
      risks: [
        {
          kind: 'service',
          effect: 'wipe',
          path: '/var/lib/etcd/x',
          hosts: ['node001'],
          together: false,
          access: { module: 'etcd/kube-default' },
        },
      ],
      byHand: ['cp -- /s /var/lib/etcd/x', 'chmod 0644 -- /var/lib/etcd/x'].map(command => ({
        host: 'node001',
        command,
      })),
      runs: [`node001: ${copying('/var/lib/etcd/x 0644 /s')}`, 'node001: chmod 0644 -- /var/lib/etcd/x'],
    },
  },
  {
    name: 'fails if `dest` is a directory and `content` is given',
    params: { dest: '/d', content: '' },
    hosts: on({ [ask('/d')]: there().replace('81a4', '41ed') }),
    expect: { failure: { code: 'task-failed', message: /is not a regular file but a directory/ } },
  },
  { name: 'both', params: { dest: '/a', content: '', src: '/s' }, expect: { lint: [{ at: ['src'] }] } },
  { name: 'nothing', params: { dest: '/a' }, expect: { lint: [{ message: 'copy needs `content` or `src`' }] } },
  {
    name: 'copies a local file, and reports how many lines differ',
    params: { dest: '/a', src: 'a.conf', mode: '0600' },
    localFiles: { src: 'hello\n' },
    hosts: {
      node001: {
        answers: {
          [ask('/a')]: { stdout: there(), later: [{ stdout: there('600') }] },
          [sum('/a')]: { stdout: `${other}  /a\n`, later: [{ stdout: `${hello}  /a\n` }] },
          'chown root:adm -- /a': '',
          'chmod 0600 -- /a': '',
        },
        files: { '/a': 'hello\nold\nold\n' },
      },
    },
    expect: {
      changes: [
        { what: '/a: content', before: '5 bytes', after: 'written (0 lines added, 2 removed)' },
        { what: '/a: mode', before: '640', after: '600' },
      ],
      byHand: [],
      writes: { 'node001: /a': 'hello\n' },
      runs: ['node001: chown root:adm -- /a', 'node001: chmod 0600 -- /a'],
    },
  },
  {
    name: 'with --diff, reports the whole old and new text',
    params: { dest: '/a', content: 'hello\n' },
    diff: true,
    hosts: {
      node001: {
        answers: {
          [ask('/a')]: there(),
          [sum('/a')]: { stdout: `${other}  /a\n`, later: [{ stdout: `${hello}  /a\n` }] },
          'chown root:adm -- /a': '',
          'chmod 640 -- /a': '',
        },
        files: { '/a': 'old\n' },
      },
    },
    expect: {
      changes: [
        {
          what: '/a: content',
          before: '5 bytes',
          after: 'written (1 line added, 1 removed)',
          texts: { before: 'old\n', after: 'hello\n' },
        },
      ],
      writes: { 'node001: /a': 'hello\n' },
      runs: ['node001: chown root:adm -- /a', 'node001: chmod 640 -- /a'],
    },
  },
  {
    name: 'with --diff, reports no text for a file that is not text',
    params: { dest: '/a', src: '/s', remote_src: true },
    diff: true,
    hosts: {
      node001: {
        answers: {
          [UMASK]: '0022\n',
          [look('/')]: folder,
          [ask('/a')]: { ...gone, later: [{ stdout: there('644') }] },
          [source]: there('644'),
          [sum('/a')]: `${hello}  /a\n`,
          [sum('/s')]: `${hello}  /s\n`,
          [sha1('/a')]: `${hello}  /a\n`,
          [copying('/a 0644 /s')]: '',
          'chmod 0644 -- /a': '',
        },
        files: { '/s': new Uint8Array([127, 69, 76, 70, 0]) },
      },
    },
    expect: {
      changes: [{ what: '/a: content', before: 'absent', after: 'written' }],
      runs: [`node001: ${copying('/a 0644 /s')}`, 'node001: chmod 0644 -- /a'],
    },
  },
  {
    name: 'copies into a directory under the name of the source, and resolves relative remote paths',
    params: { dest: '~/in', src: 'd/s', remote_src: true },
    hosts: on({
      'printenv HOME': '/root\n',
      pwd: '/srv\n',
      [look('/srv/d/s')]: there(),
      [ask('/root/in')]: folder,
      [ask('/root/in/s')]: there(),
      [sum('/srv/d/s')]: `${hello}  s\n`,
      [sum('/root/in/s')]: `${hello}  s\n`,
      [sha1('/root/in/s')]: 'f572  s\n',
    }),
    expect: { changes: 'same', result: { dest: '/root/in/s', checksum: 'f572' } },
  },
  {
    name: 'creates a missing destination directory',
    params: { dest: '/d/', src: 'a.conf', mode: 'preserve' },
    localFiles: { src: 'hello\n' },
    hosts: on({
      [ask('/d/').replace('stat', 'stat -L')]: { ...gone, later: [{ stdout: folder }] },
      [ask('/d/')]: folder,
      [ask('/d/a.conf')]: there('644'),
      [sum('/d/a.conf')]: `${hello}  /a\n`,
      'mkdir -p -- /d/': '',
      'chmod 0644 -- /d/a.conf': '',
    }),
    expect: {
      changes: [
        { what: '/d/a.conf: content', before: 'absent', after: 'written' },
        { what: '/d/a.conf: mode', after: '644' },
      ],
      writes: { 'node001: /d/a.conf': 'hello\n' },
      runs: ['node001: mkdir -p -- /d/', 'node001: chmod 0644 -- /d/a.conf'],
    },
  },
  {
    name: 'an existing file stays without force',
    params: { dest: '/a', content: 'hello\n', force: 'no' },
    hosts: on({ [ask('/a')]: there(), [sha1('/a')]: 'abcd  /a\n' }),
    expect: { changes: 'same', result: { checksum: 'abcd' } },
  },
  {
    name: 'a map is written as JSON, and a link is replaced',
    params: { dest: '/a', content: { a: 1 } },
    hosts: on({
      [ask('/a')]: { stdout: there('777').replace('81a4', 'a1ff'), later: [{ stdout: there('644') }] },
      [ask('/a').replace('stat', 'stat -L')]: there(),
      [sum('/a')]: 'f9d86028c6e0d64e225186f96acb69338b2c59764df79162107f5c4bb34d1310  /a\n',
      'chmod 0644 -- /a': '',
    }),
    expect: {
      changes: [{ what: '/a: content', before: 'a link', after: 'written' }],
      writes: { 'node001: /a': '{"a": 1}' },
      runs: ['node001: chmod 0644 -- /a'],
    },
  },
  {
    name: 'does not install content that fails `validate`',
    params: { dest: '/etc/sudoers.d/x', content: 'bad\n', validate: 'visudo -cf %s' },
    hosts: on({
      [look('/etc/sudoers.d')]: folder,
      [ask('/etc/sudoers.d/x')]: gone,
      'visudo -cf @input <<< bad\n': { code: 1, stderr: 'syntax error\n' },
    }),
    expect: {
      changes: [{ what: '/etc/sudoers.d/x: content', before: 'absent', after: 'written' }],
      runs: ['node001: visudo -cf @input <<< bad\n'],
      failure: { code: 'command-failed', message: /^failed to validate: syntax error$/ },
      result: { exit_status: 1, changed: false },
    },
  },
  {
    name: 'fails if the source does not match `checksum`',
    params: { dest: '/a', src: 'a.conf', checksum: 'f00' },
    localFiles: { src: 'hello\n' },
    expect: { failure: { code: 'task-failed', message: /has the SHA-1 f572d396.*, not f00$/ } },
  },
  {
    name: 'copies a local directory recursively',
    params: { dest: '/srv', src: 'd', mode: '0600', directory_mode: '0700' },
    localFiles: { src: { sub: null, 'sub/a': 'hello\n' } },
    hosts: on({
      [look('/srv')]: folder,
      [look('/srv/d')]: { ...gone, later: [{ stdout: folder }] },
      [look('/srv/d/sub')]: { ...gone, later: [{ stdout: folder }] },
      [ask('/srv/d/sub/a')]: { ...gone, later: [{ stdout: there('600') }] },
      [sum('/srv/d/sub/a')]: `${hello}  a\n`,
      'mkdir -p -m 0700 -- /srv/d /srv/d/sub': '',
      'chmod 0600 -- /srv/d/sub/a': '',
    }),
    expect: {
      changes: [
        { what: '/srv/d', before: 'absent', after: 'a directory' },
        { what: '/srv/d/sub', before: 'absent', after: 'a directory' },
        { what: '/srv/d/sub/a: content', before: 'absent', after: 'written' },
        { what: '/srv/d/sub/a: mode', after: '600' },
      ],
      risks: [fileRisk('node001', ['/srv/d/sub/a'])],
      byHand: [],
      writes: { 'node001: /srv/d/sub/a': 'hello\n' },
      runs: ['node001: mkdir -p -m 0700 -- /srv/d /srv/d/sub', 'node001: chmod 0600 -- /srv/d/sub/a'],
      result: { dest: '/srv/d', state: 'directory' },
    },
  },
  {
    name: 'with a trailing slash, changes nothing if the contents of the directory are there',
    params: { dest: '/srv', src: 'd/' },
    localFiles: { src: { a: 'hello\n' } },
    hosts: on({ [look('/srv')]: folder, [ask('/srv/a')]: there(), [sum('/srv/a')]: `${hello}  a\n` }),
    expect: { changes: 'same', result: { dest: '/srv', state: 'directory' } },
  },
  {
    name: 'copies a remote directory with its links',
    params: { dest: '/srv', src: '/d/', remote_src: true, mode: 'preserve' },
    hosts: on({
      [look('/d/')]: folder,
      'find /d/ -mindepth 1 -printf %y %m\\0%P\\0%l\\0': 'd 755\0sub\0\0f 600\0sub/a\0\0l 777\0b\0sub/a\0',
      [look('/srv')]: folder,
      [look('/srv/sub')]: folder,
      'readlink -n -- /srv/b': { code: 1, later: [{ stdout: 'sub/a' }] },
      [ask('/srv/sub/a')]: there('600'),
      [sum('/d/sub/a')]: `${hello}  a\n`,
      [sum('/srv/sub/a')]: `${hello}  a\n`,
      [sha1('/srv/sub/a')]: 'f572  a\n',
      'ln -sfnT -- sub/a /srv/b': '',
    }),
    expect: {
      changes: [{ what: '/srv/b', after: 'a link to sub/a' }],
      risks: [],
      runs: ['node001: ln -sfnT -- sub/a /srv/b'],
      result: { dest: '/srv', state: 'directory' },
    },
  },
  {
    name: 'a file that the copy of a remote directory overwrites gets the mode of its source, and an equal one keeps its own',
    params: { dest: '/srv', src: '/d/', remote_src: true },
    hosts: on({
      [look('/d/')]: folder,
      'find /d/ -mindepth 1 -printf %y %m\\0%P\\0%l\\0': 'f 600\0key\0\0f 600\0equal\0\0',
      [look('/srv')]: folder,
      [ask('/srv/key')]: { stdout: there('644'), later: [{ stdout: there('600') }] },
      [sum('/d/key')]: `${hello}  key\n`,
      [sum('/srv/key')]: { stdout: `${other}  key\n`, later: [{ stdout: `${hello}  key\n` }] },
      [sha1('/srv/key')]: 'f572  key\n',
      [ask('/srv/equal')]: there('644'),
      [sum('/d/equal')]: `${hello}  equal\n`,
      [sum('/srv/equal')]: `${hello}  equal\n`,
      [sha1('/srv/equal')]: 'f572  equal\n',
      [copying('/srv/key 0600 /d/key')]: '',
      'chown root:adm -- /srv/key': '',
      'chmod 0600 -- /srv/key': '',
    }),
    expect: {
      changes: [
        { what: '/srv/key: content', before: '5 bytes', after: 'written' },
        { what: '/srv/key: mode', before: '644', after: '600' },
      ],
      runs: [
        `node001: ${copying('/srv/key 0600 /d/key')}`,
        'node001: chown root:adm -- /srv/key',
        'node001: chmod 0600 -- /srv/key',
      ],
    },
  },
];
