import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { etcdctl, etcdStubsOn, NODE1, NODE2, NODE3 } from '../../support/etcd-stubs.ts';

const groups = { etcd: ['node001'] };
const all = etcdStubsOn('node001', { members: [NODE1, NODE2, NODE3] });
const get = (revision: number): string => etcdctl(['node001'], `get health --rev=${revision} --write-out=json`, 5);
const compact = etcdctl(['node001'], 'compact 42 --physical', 900);
const compacted: Answer = { code: 1, stderr: 'Error: etcdserver: mvcc: required revision has been compacted\n' };
const host = (answers: Readonly<Record<string, string | Answer>>) => ({
  headnode: {},
  node001: { answers: { ...all, ...answers } },
});
const changes = [{ what: 'history of the keys', after: 'none before revision 42' }];

export const cases: readonly ModuleCase[] = [
  {
    name: 'compacts up to the newest revision',
    params: { history: 10 },
    groups,
    hosts: host({ [get(31)]: '{}', [compact]: '', [get(41)]: compacted }),
    expect: {
      changes,
      risks: [{ kind: 'compaction', revision: 42 }],
      byHand: [{ host: 'node001', command: 'module load etcd/kube-default; etcdctl compact 42 --physical' }],
      runs: [`node001: ${compact}`],
      result: { revision: 42 },
    },
  },
  {
    name: 'compacts up to the given revision',
    params: { revision: 20 },
    groups,
    hosts: host({ [get(19)]: { stdout: '{}', later: [compacted] }, [compact.replace('42', '20')]: '' }),
    expect: {
      changes: [{ what: 'history of the keys', after: 'none before revision 20' }],
      runs: [`node001: ${compact.replace('42', '20')}`],
      result: { revision: 20 },
    },
  },
  {
    name: 'changes nothing if the given revision is compacted already',
    params: { revision: 20 },
    groups,
    hosts: host({ [get(19)]: compacted }),
    expect: { changes: 'same', result: { revision: 20 } },
  },
  {
    name: 'changes nothing if the remaining history is within `history`',
    params: { history: 10 },
    groups,
    hosts: host({ [get(31)]: compacted }),
    expect: { changes: 'same', result: { revision: 42 } },
  },
  {
    name: 'changes nothing if there are fewer revisions than the default limit',
    params: {},
    groups,
    hosts: host({}),
    expect: { changes: 'same' },
  },
  {
    name: 'fails if etcd denies the compaction',
    params: { history: 0 },
    groups,
    hosts: host({ [get(41)]: '{}', [compact]: { code: 1, stderr: 'Error: etcdserver: permission denied\n' } }),
    expect: {
      changes,
      runs: [`node001: ${compact}`],
      failure: { code: 'command-failed', message: /permission denied/ },
    },
  },
];
