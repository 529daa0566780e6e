import { SNAPSHOT_SCHEDULE } from '../../../src/host/scripts/snapshot-schedule.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { answersOn, NODE1 } from '../../support/etcd-answers.ts';

const READ = `sh -c ${SNAPSHOT_SCHEDULE} sh kube-default`;
const STOPPED = 'calendar=*-*-* 00/1:00:00\nActiveState=inactive\ndirectory=/srv/etcd\nkeep=200\n';

const site = (printed: string) => ({
  groups: { etcd: ['node001'] },
  hosts: { node001: { answers: { ...answersOn('node001', { members: [NODE1] }), [READ]: printed } } },
});
const hosts = ['node001'];

export const cases: readonly ModuleCase[] = [
  {
    name: 'a new schedule gets the defaults',
    params: { hosts },
    ...site(''),
    expect: { result: { every: '6', keep: 28, backup_dir: '/cm/shared/backup/etcd', keeps_fewer: true } },
  },
  {
    name: 'inputs that are not given stay, even if the timer is stopped',
    params: { hosts, every: '12' },
    ...site(STOPPED),
    expect: { result: { every: '12', keep: 200, backup_dir: '/srv/etcd', keeps_fewer: false } },
  },
  {
    name: 'a lower keep is pointed out',
    params: { hosts, keep: 5 },
    ...site(STOPPED),
    expect: { result: { every: '1', keep: 5, keeps_fewer: true } },
  },
];
