import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const hosts = { node001: { answers: { true: '' } } };

export const cases: readonly ModuleCase[] = [
  { name: 'returns pong', params: {}, hosts, expect: { result: { ping: 'pong' } } },
  { name: 'returns the value of `data`', params: { data: 3 }, hosts, expect: { result: { ping: '3' } } },
  {
    name: 'fails with `data: crash`',
    params: { data: 'crash' },
    hosts,
    expect: { failure: { code: 'task-failed', message: /^boom$/ } },
  },
];
