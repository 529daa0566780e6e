import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const ask = (path: string): string => `stat --format=%f %a %U %G %u %g %s %i %d %h %X %Y %Z -- ${path}`;

export const cases: readonly ModuleCase[] = [
  {
    name: 'creates a temporary directory in `path`, with a prefix and a suffix',
    params: { state: 'directory', path: '/srv', prefix: 'a.', suffix: '.b' },
    hosts: {
      node001: {
        answers: {
          'mktemp --directory --tmpdir=/srv -- a.XXXXXXXX.b': '/srv/a.12345678.b\n',
          [ask('/srv/a.12345678.b')]: '41c0 700 root root 0 0 4096 12 34 1 100 200 300\n',
        },
      },
    },
    expect: {
      repeat: 'safe',
      risks: [],
      runs: ['node001: mktemp --directory --tmpdir=/srv -- a.XXXXXXXX.b'],
      result: { path: '/srv/a.12345678.b', state: 'directory', mode: '0700', uid: 0 },
    },
  },
  {
    name: 'fails if the disk is full',
    params: {},
    hosts: { node001: { answers: { 'mktemp --tmpdir -- ansible.XXXXXXXX': { code: 1, stderr: 'No space left\n' } } } },
    expect: {
      runs: ['node001: mktemp --tmpdir -- ansible.XXXXXXXX'],
      failure: { code: 'command-failed', message: /No space left$/ },
    },
  },
];
