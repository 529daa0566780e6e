import { SNAPSHOT_SCHEDULE } from '../../../src/host/scripts/snapshots.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const READ = `sh -c ${SNAPSHOT_SCHEDULE} sh kube-default`;
const hostWith = (directory: string, state = 'active') => ({
  node001: {
    answers: { [READ]: `calendar=*-*-* 00/12:00:00\nActiveState=${state}\ndirectory=${directory}\nkeep=14\n` },
  },
});
const params = { hosts: ['node001'] };

export const cases: readonly ModuleCase[] = [
  {
    name: 'returns the settings of an active schedule',
    params,
    hosts: hostWith('/srv/etcd'),
    expect: { result: { hosts: ['node001'], every: '12', keep: 14, backup_dir: '/srv/etcd', command: 'none' } },
  },
  {
    name: 'reports a stopped timer as no schedule',
    params,
    hosts: hostWith('/srv/etcd', 'inactive'),
    expect: { result: { hosts: [], every: 'never' } },
  },
  {
    name: 'fails for a directory with characters that are special in a unit file',
    params,
    hosts: hostWith('/srv/%H;x'),
    expect: { failure: { code: 'task-failed', message: /on node001 has settings that quorate does not write/ } },
  },
];
