import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  { name: 'asks for a job', params: { jid: 'j1' }, expect: { effects: [{ kind: 'job', id: 'j1', forget: false }] } },
  {
    name: 'forgets a job',
    params: { jid: 'j1', mode: 'cleanup' },
    expect: { effects: [{ kind: 'job', id: 'j1', forget: true }] },
  },
];
