import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const access = {};

export const cases: readonly ModuleCase[] = [
  {
    name: 'runs a read-only pipeline in a shell',
    params: { cmd: 'echo $HOME | tr a b' },
    hosts: { node001: { answers: { '/bin/sh -c echo $HOME | tr a b': '/root\n' } } },
    expect: {
      repeat: 'safe',
      risks: [],
      byHand: [{ host: 'node001', command: "/bin/sh -c 'echo $HOME | tr a b'" }],
      runs: ['node001: /bin/sh -c echo $HOME | tr a b'],
      result: { cmd: 'echo $HOME | tr a b', stdout: '/root', rc: 0 },
    },
  },
  {
    name: 'declares the risks of the commands that it recognizes in the line',
    params: { cmd: 'cd /tmp && systemctl stop etcd; etcdctl member remove 8e9e05c52164694d', executable: '/bin/bash' },
    hosts: {
      node001: {
        answers: {
          '/bin/bash -c cd /tmp && systemctl stop etcd; etcdctl member remove 8e9e05c52164694d': '',
        },
      },
    },
    expect: {
      risks: [
        { kind: 'service', effect: 'stop', hosts: ['node001'], together: false, access },
        { kind: 'membership', change: 'remove', member: { id: '8e9e05c52164694d' }, access },
      ],
      runs: ['node001: /bin/bash -c cd /tmp && systemctl stop etcd; etcdctl member remove 8e9e05c52164694d'],
    },
  },
  {
    name: 'honours `stdin`, `chdir` and `repeatable`',
    params: { cmd: 'cat > x', stdin: 'text', chdir: '/srv', repeatable: true },
    hosts: { node001: { answers: { '/bin/sh -c cat > x (in /srv) <<< text\n': '' } } },
    expect: { repeat: 'safe', runs: ['node001: /bin/sh -c cat > x (in /srv) <<< text\n'] },
  },
  {
    name: 'is skipped if the path in `creates` exists',
    params: { cmd: 'x > /a', creates: '/a' },
    hosts: { node001: { answers: { 'test -e /a': '' } } },
    expect: { result: { stdout: 'skipped, since /a exists', cmd: 'x > /a' } },
  },
  {
    name: 'fails on a non-zero exit code',
    params: { cmd: 'exit 3' },
    hosts: { node001: { answers: { '/bin/sh -c exit 3': { code: 3 } } } },
    expect: {
      runs: ['node001: /bin/sh -c exit 3'],
      failure: { code: 'command-failed', message: /status 3/ },
      result: { cmd: 'exit 3' },
    },
  },
  { name: 'nothing', params: { cmd: ' ' }, expect: { lint: [{ at: ['cmd'] }] } },
];
