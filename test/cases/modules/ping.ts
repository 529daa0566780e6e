import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const hosts = { node001: { answers: { true: '' } } };

export const cases: readonly ModuleCase[] = [
  { name: 'a host that answers', params: {}, hosts, expect: { result: { ping: 'pong' } } },
  { name: 'a text of its own', params: { data: 3 }, hosts, expect: { result: { ping: '3' } } },
  {
    name: 'a crash',
    params: { data: 'crash' },
    hosts,
    expect: { failure: { code: 'task-failed', message: /^boom$/ } },
  },
];
