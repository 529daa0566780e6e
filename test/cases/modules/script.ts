import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const access = {};
const text = '#!/bin/bash -eu\nsystemctl status etcd\n';

export const cases: readonly ModuleCase[] = [
  {
    name: 'uploads the script, and runs it with its shebang interpreter and separate arguments',
    params: { cmd: "files/look.sh 'two words' $HOME" },
    localFiles: { cmd: text },
    hosts: {
      node001: {
        answers: {
          'printenv HOME': '/root\n',
          [`/bin/bash -eu @input two words /root <<< ${text}`]: 'ready\n',
        },
      },
    },
    expect: {
      repeat: 'never',
      risks: [{ kind: 'opaque', command: "script files/look.sh 'two words' $HOME" }],
      runs: [`node001: /bin/bash -eu @input two words /root <<< ${text}`],
      result: { cmd: ['files/look.sh', 'two words', '$HOME'], stdout: 'ready', rc: 0 },
    },
  },
  {
    name: 'declares the risks of the commands that it recognizes in the script',
    params: { cmd: 'stop.sh' },
    localFiles: {
      cmd: '# systemctl restart etcd\nif systemctl stop etcd; then\n  etcdctl member remove 8e9e05c52164694d\nfi',
    },
    hosts: {
      node001: {
        answers: {
          '/bin/sh @input <<< # systemctl restart etcd\nif systemctl stop etcd; then\n  etcdctl member remove 8e9e05c52164694d\nfi\n':
            '',
        },
      },
    },
    expect: {
      risks: [
        { kind: 'service', effect: 'stop', hosts: ['node001'], together: false, access },
        { kind: 'membership', change: 'remove', member: { id: '8e9e05c52164694d' }, access },
        { kind: 'opaque', command: 'script stop.sh' },
      ],
      runs: [
        'node001: /bin/sh @input <<< # systemctl restart etcd\nif systemctl stop etcd; then\n  etcdctl member remove 8e9e05c52164694d\nfi\n',
      ],
    },
  },
  {
    name: 'honours `executable`, `chdir` and `repeatable`',
    params: { cmd: 'r.py', executable: '/usr/bin/python3', chdir: '/srv', repeatable: true },
    localFiles: { cmd: 'print(1)\n' },
    hosts: { node001: { answers: { '/usr/bin/python3 @input (in /srv) <<< print(1)\n': '1\n' } } },
    expect: {
      repeat: 'safe',
      runs: ['node001: /usr/bin/python3 @input (in /srv) <<< print(1)\n'],
      result: { stdout: '1' },
    },
  },
  {
    name: 'is skipped if the path in `creates` exists',
    params: { cmd: 'x.sh', creates: '/a' },
    localFiles: { cmd: text },
    hosts: { node001: { answers: { 'test -e /a': '' } } },
    expect: { result: { stdout: 'skipped, since /a exists', cmd: ['x.sh'] } },
  },
  {
    name: 'fails with the name, exit code and error of the script',
    params: { cmd: 'x.sh 1' },
    localFiles: { cmd: 'exit 3\n' },
    hosts: { node001: { answers: { '/bin/sh @input 1 <<< exit 3\n': { code: 3, stderr: 'no\n' } } } },
    expect: {
      runs: ['node001: /bin/sh @input 1 <<< exit 3\n'],
      failure: { code: 'command-failed', message: /^x\.sh ended with status 3: no$/ },
    },
  },
  {
    name: 'rejects a binary file',
    params: { cmd: 'x' },
    localFiles: { cmd: '\u007fELF\u0000' },
    expect: {
      failure: {
        code: 'invalid-value',
        message: /files\/cmd is not a text file, so it is not a script/,
        hint: /`copy`/,
      },
    },
  },
  {
    name: 'lint rejects an unclosed quote',
    params: { cmd: "x 'y" },
    expect: {
      lint: [{ at: ['cmd'], message: "the command line cannot be split: the quote ' at column 3 is not closed" }],
    },
  },
];
