import { SNAPSHOT_SCHEDULE } from '../../../src/host/scripts/snapshots.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { etcdStubsOn, NODE1 } from '../../support/etcd-stubs.ts';

const READ = `sh -c ${SNAPSHOT_SCHEDULE} sh kube-default`;
const SCRIPT = '/usr/local/sbin/etcd-snapshot-kube-default';
const STOPPED = 'calendar=*-*-* 00/1:00:00\nActiveState=inactive\ndirectory=/srv/etcd\nkeep=200\n';

const site = (printed: string) => ({
  groups: { etcd: ['node001'] },
  hosts: { node001: { answers: { ...etcdStubsOn('node001', { members: [NODE1] }), [READ]: printed } } },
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
  ...(
    [
      ['copies that were never deleted', 'remote_keep=0', { remote_keep: '9' }, true],
      ['another remote', 'remote_keep=9', { remote: 'other:etcd' }, true],
      ['more copies', 'remote_keep=9', { remote_keep: '10' }, false],
      ['no more copies', 'remote_keep=9', { remote: 'none' }, false],
    ] as const
  ).map(([what, line, options, keeps_fewer_copies]): ModuleCase => {
    const { groups, hosts: scripted } = site(STOPPED);
    const files = { [`${SCRIPT}.options`]: `remote=offsite:etcd\nrecipient=age1${'q'.repeat(58)}\n${line}\n` };
    const answers = { ...scripted.node001.answers, [`test -f ${SCRIPT}.rclone.conf`]: '' };
    return {
      name: `${what}: deletions on the remote are ${keeps_fewer_copies ? '' : 'not '}pointed out`,
      params: { hosts, options },
      groups,
      hosts: { node001: { answers, files } },
      expect: { result: { keeps_fewer_copies, rclone_config_on: 'node001' } },
    };
  }),
  {
    name: 'a private key is no recipient, and is not repeated',
    params: { hosts, options: { remote: 'offsite:etcd', recipient: 'AGE-SECRET-KEY-1ABC' } },
    ...site(''),
    expect: { failure: { code: 'invalid-value', message: /^recipient must be a public key of age, [^1]*$/ } },
  },
  {
    name: 'a lower keep is pointed out',
    params: { hosts, keep: 5 },
    ...site(STOPPED),
    expect: { result: { every: '1', keep: 5, keeps_fewer: true } },
  },
];
