import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'runs a line in a shell, and keeps the final newline of its output',
    params: { cmd: 'uptime | cut -c 1-9', executable: '/bin/bash' },
    hosts: { node001: { answers: { '/bin/bash -c uptime | cut -c 1-9': 'up\n' } } },
    expect: {
      repeat: 'safe',
      runs: ['node001: /bin/bash -c uptime | cut -c 1-9'],
      result: { cmd: 'uptime | cut -c 1-9', stdout: 'up\n', stdout_lines: ['up'], rc: 0 },
    },
  },
  {
    name: 'fails on a non-zero exit code',
    params: { cmd: 'exit 2' },
    hosts: { node001: { answers: { '/bin/sh -c exit 2': { code: 2 } } } },
    expect: {
      runs: ['node001: /bin/sh -c exit 2'],
      failure: { code: 'command-failed' },
      result: { rc: 2, msg: 'non-zero return code' },
    },
  },
];
