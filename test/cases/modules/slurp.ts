import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'returns the content of a file in base64',
    params: { path: '/etc/hostname' },
    hosts: { node001: { files: { '/etc/hostname': 'vm\n' } } },
    expect: { result: { content: 'dm0K', encoding: 'base64', source: '/etc/hostname' } },
  },
  {
    name: 'fails for a missing file',
    params: { src: '/a' },
    hosts: { node001: {} },
    expect: { failure: { code: 'task-failed', message: /^file not found: \/a$/ } },
  },
];
