import { fileRisk } from '../../../src/core/guard.ts';
import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const ask = (path: string): string => `stat --format=%f %a %U %G %u %g %s %i %d %h %X %Y %Z -- ${path}`;
const look = (path: string): string => ask(path).replace('stat', 'stat -L');
const there = (mode = '640') => `81a4 ${mode} root adm 0 0 5 12 34 1 100 200 300\n`;
const folder = there('755').replace('81a4', '41ed');
const gone = { code: 1, stderr: 'stat: No such file or directory\n' };
const sum = (path: string): string => `sha256sum -- ${path}`;
const hello = '5891b5b522d5df086d0ff0b110fbd9d21bb4fc7163af34d08286a2e846f6be03';
const other = 'a'.repeat(64);
const on = (answers: Record<string, string | Answer>) => ({
  node001: { answers: { 'sh -c umask': '0022\n', [look('/')]: folder, ...answers } },
});

// `content` is the rendered template, which quorate passes to the module.
export const cases: readonly ModuleCase[] = [
  {
    name: 'changes nothing if the file has the rendered content',
    params: { src: 'a.j2', dest: '/a', content: 'hello\n' },
    hosts: on({ [ask('/a')]: there(), [sum('/a')]: `${hello}  /a\n` }),
    expect: {
      changes: 'same',
      result: { dest: '/a', checksum: 'f572d396fae9206628714fb2ce00f72e94f2258f' },
    },
  },
  {
    name: 'creates a new file with mode 0644',
    params: { src: 'a.j2', dest: '/a', content: 'hello\n' },
    hosts: on({
      [ask('/a')]: { ...gone, later: [{ stdout: there('644') }] },
      [sum('/a')]: `${hello}  /a\n`,
      'chmod 0644 -- /a': '',
    }),
    expect: {
      changes: [{ what: '/a: content', before: 'absent', after: 'written' }],
      risks: [fileRisk('node001', ['/a'])],
      byHand: ["printf %s 'hello\n' > /a", 'chmod 0644 -- /a'].map(command => ({ host: 'node001', command })),
      writes: { 'node001: /a': 'hello\n' },
      runs: ['node001: chmod 0644 -- /a'],
      result: { checksum: 'f572d396fae9206628714fb2ce00f72e94f2258f' },
    },
  },
  {
    name: 'replaces different content, makes a backup, and keeps the owner and mode',
    params: { src: 'a.j2', dest: '/a', content: 'hello\n', backup: true },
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
    name: 'declares a wipe for a file in the data directory of etcd',
    params: { src: 'a.j2', dest: '/var/lib/etcd/x', content: 'hello\n' },
    hosts: on({
      [look('/var/lib/etcd')]: folder,
      [ask('/var/lib/etcd/x')]: { ...gone, later: [{ stdout: there('644') }] },
      [sum('/var/lib/etcd/x')]: `${hello}  x\n`,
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
      writes: { 'node001: /var/lib/etcd/x': 'hello\n' },
      runs: ['node001: chmod 0644 -- /var/lib/etcd/x'],
    },
  },
  {
    name: 'fails if the target inside `dest` is itself a directory',
    params: { src: 'a.j2', dest: '/d', content: '' },
    hosts: on({ [ask('/d')]: folder, [ask('/d/a.j2')]: folder }),
    expect: {
      failure: { code: 'task-failed', message: /^\/d\/a.j2 on node001 is not a regular file but a directory/ },
    },
  },
  {
    name: 'writes CRLF line endings with newline_sequence',
    params: { src: 'a.j2', dest: '/a', content: 'hello\n', newline_sequence: '\\r\\n' },
    hosts: on({
      [ask('/a')]: { ...gone, later: [{ stdout: there('644') }] },
      [sum('/a')]: 'cd2eca3535741f27a8ae40c31b0c41d4057a7a7b912b33b9aed86485d1c84676  /a\n',
      'chmod 0644 -- /a': '',
    }),
    expect: {
      changes: [{ what: '/a: content', before: 'absent', after: 'written' }],
      writes: { 'node001: /a': 'hello\r\n' },
      runs: ['node001: chmod 0644 -- /a'],
    },
  },
  {
    name: 'lint warns about parameters that have no effect',
    params: { src: 'a.j2', dest: '/a', variable_start_string: '{{', output_encoding: 'latin1' },
    expect: {
      lint: [
        {
          at: ['output_encoding'],
          severity: 'warning',
          message: '`output_encoding` has no effect: files are always written in UTF-8',
        },
      ],
    },
  },
];
