import type { ModuleCase } from '../../../src/testing.ts';

const params = { key: '/site/mode', value: 'on' };
const get = 'etcdctl get /site/mode --print-value-only';
const put = 'etcdctl put /site/mode <<< on';

export const cases: readonly ModuleCase[] = [
  {
    name: 'leaves the right value alone',
    params,
    hosts: { node001: { answers: { [get]: 'on\n' } } },
    expect: { changes: [], result: { value: 'on' } },
  },
  {
    name: 'replaces another value',
    params,
    hosts: { node001: { answers: { [get]: { stdout: 'off\n', later: [{ stdout: 'on\n' }] }, [put]: 'OK\n' } } },
    expect: { changes: [{ what: '/site/mode', before: 'off', after: 'on' }], runs: [`node001: ${put}`] },
  },
  {
    name: 'fails without a quorum',
    params,
    hosts: { node001: { answers: { [get]: { code: 1, stderr: 'Error: context deadline exceeded\n' } } } },
    expect: { failure: { code: 'command-failed', message: /deadline exceeded/ } },
  },
];
