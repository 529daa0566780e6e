import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const path = '/cm/shared/note.json';
const on = (files: Record<string, string | Uint8Array>) => ({ hosts: { node001: { files } } });

export const cases: readonly ModuleCase[] = [
  {
    name: 'returns the text of a file',
    params: { path },
    ...on({ [path]: '{"a": 1}\n' }),
    expect: { result: { path, exists: true, text: '{"a": 1}\n' } },
  },
  {
    name: 'returns `exists: false` for a missing file',
    params: { path },
    ...on({}),
    expect: { result: { path, exists: false, text: '' } },
  },
  {
    name: 'fails for a binary file',
    params: { path },
    ...on({ [path]: Uint8Array.from([0xff, 0xfe, 0x00]) }),
    expect: { failure: { code: 'task-failed', message: /note\.json on node001 is not a text file$/ } },
  },
  {
    name: 'rejects a path with ..',
    params: { path: '/cm/../etc/shadow' },
    expect: { failure: { code: 'invalid-value' } },
  },
];
