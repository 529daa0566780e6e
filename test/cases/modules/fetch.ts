import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const ask = 'stat -L --format=%f %a %U %G %u %g %s %i %d %h %X %Y %Z -- /etc/a';
const status = (mode: string) => `81a4 ${mode} root root 0 0 5 12 34 1 100 200 300\n`;
const sum = (letter: string) => letter.repeat(40);
const gone = { code: 1, stderr: 'No such file or directory' };
const result = { dest: '/play/got/node001/etc/a', file: '/etc/a', checksum: sum('a'), remote_checksum: sum('a') };

export const cases: readonly ModuleCase[] = [
  {
    name: 'copies a remote file into a local folder named after the host',
    params: { src: '/etc/a', dest: '/play/got' },
    hosts: {
      node001: {
        answers: { [ask]: status('644'), 'sha1sum -- /etc/a': `${sum('a')}  /etc/a` },
        files: { '/etc/a': 'text\n' },
      },
      localhost: {
        answers: {
          'sha1sum -- /play/got/node001/etc/a': { ...gone, later: [{ code: 0, stderr: '', stdout: `${sum('a')}  x` }] },
          [ask.replace('/etc/a', result.dest)]: gone,
          'sh -c umask': '0022\n',
          'mkdir -p -- /play/got/node001/etc': '',
        },
      },
    },
    expect: {
      changes: [{ what: '/play/got/node001/etc/a', before: 'absent', after: 'as /etc/a' }],
      runs: ['localhost: mkdir -p -- /play/got/node001/etc'],
      writes: { 'localhost: /play/got/node001/etc/a': 'text\n' },
      result,
    },
  },
  {
    name: 'changes nothing if the local copy is identical',
    params: { src: '/etc/a', dest: '/play/', flat: true },
    hosts: {
      node001: { answers: { [ask]: status('600'), 'sha1sum -- /etc/a': `${sum('a')}  /etc/a` } },
      localhost: { answers: { 'sha1sum -- /play/a': `${sum('a')}  /play/a` } },
    },
    expect: { changes: 'same', result: { ...result, dest: '/play/a' } },
  },
  {
    name: 'fails if the remote file is missing',
    params: { src: '/etc/a', dest: '/play' },
    hosts: { node001: { answers: { [ask]: gone } } },
    expect: { failure: { code: 'task-failed', message: /^node001 has no file \/etc\/a$/ } },
  },
  {
    name: 'accepts a missing file with `fail_on_missing: false`',
    params: { src: '/etc/a', dest: '/play', fail_on_missing: false },
    hosts: { node001: { answers: { [ask]: gone } } },
    expect: { changes: 'same', result: { file: '/etc/a' } },
  },
  {
    name: 'accepts a directory with `fail_on_missing: false`, and fetches nothing',
    params: { src: '/etc/a', dest: '/play', fail_on_missing: false },
    hosts: { node001: { answers: { [ask]: status('755').replace('81a4', '41ed') } } },
    expect: { changes: 'same', result: { file: '/etc/a' } },
  },
];
