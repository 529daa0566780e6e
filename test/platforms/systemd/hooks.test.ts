import { expect, test } from 'vitest';
import { describeHarmfulHook } from '../../../src/platforms/systemd/hooks.ts';

const settings = { program: '/usr/bin/etcd', dataDir: '/data/etcd', walDir: '/data/etcd/member/wal' };

/** Returns the output of `systemctl show` for these directives, which drops the quotes of their commands. */
const shown = (...directives: string[]) =>
  directives.map(line => line.replace(/=((\S+).*)/, '={ path=$2 ; argv[]=$1 ; ignore_errors=no ; pid=0 }')).join('\n');

const REMOVE = 'ExecStop=/usr/bin/etcdctl --user=root:secret member remove 8e9e05c52164694d';

test.each([
  [REMOVE, 'ExecStop in its unit removes a member from the cluster'],
  [
    'ExecStopPost=/bin/sh -c etcdctl member remove $(etcdctl member list | grep %H | cut -d, -f1)',
    'ExecStopPost in its unit removes a member from the cluster',
  ],
  ['ExecStartPre=/bin/rm -rf /data/etcd', 'ExecStartPre in its unit deletes /data/etcd'],
  ['ExecStartPre=/bin/bash -c rm -rf /data/etcd/*', 'ExecStartPre in its unit deletes /data/etcd'],
  ['ExecStopPost=/bin/rm -r /data/etcd/member/', 'ExecStopPost in its unit deletes /data/etcd/member'],
])('the unit hook %s is recognized as harmful', (directive, description) => {
  expect(describeHarmfulHook(shown('ExecStartPre=/bin/mkdir -p /data/etcd', directive), settings)).toBe(description);
});

test.each([
  [['ExecStartPre=/bin/rm -f /data/etcd/member/snap/db.tmp']],
  [['ExecStartPre=/bin/rm -rf /var/lib/etcd']],
  [['ExecStartPre=/bin/sh -c test -e /run/reset && rm -rf /data/etcd']],
  [['ExecStop=/bin/sh -c if [ -e /run/leave ]; then etcdctl member remove 1; fi']],
  [['ExecStop=/usr/bin/etcdctl move-leader 8e9e05c52164694d']],
  [[REMOVE, 'ExecStartPre=/usr/bin/etcdctl member add etcd1 --peer-urls=https://etcd1:2380']],
  [[REMOVE, 'ExecStartPre=/usr/local/bin/join-cluster']],
])('the unit hook %j is not reported as harmful', directives => {
  expect(describeHarmfulHook(shown(...directives), settings)).toBeUndefined();
});

test('a hook that removes the member is not reported if a wrapper script, which may add it again, starts etcd', () => {
  expect(describeHarmfulHook(shown(REMOVE), { ...settings, program: '/usr/local/bin/run-etcd' })).toBeUndefined();
});
