// BCM starts a stopped etcd again, so work on its node that relies on the stop is refused before the run.
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';

const onNode = task => ({ ...task, delegate_to: 'node003' });
const unit = (name, state) => onNode({ systemd_service: { name, state } });
const [STOP, START] = [unit('etcd', 'stopped'), unit('etcd', 'started')];
const WORK = onNode({ copy: { dest: '/etc/note', content: 'done' } });
const WAIT = { wait_for_member: { name: 'node003' } };
const ssh = command => ({ command: `ssh node003 ${command}` });
const ARCHIVE = 'tar -cf /root/etcd.tar /var/lib/etcd';

const playOf = tasks => `${JSON.stringify([{ hosts: 'headnode', gather_facts: false, tasks }])}\n`;

async function refusalsOf(tasks, cluster) {
  const { events } = await runOn(cluster ?? (await memoryCluster({ voters: 3 })), playOf(tasks), {}, { check: true });
  const verdicts = events.flatMap(({ type, verdict }) => (type === 'judged' ? [verdict] : []));
  expect(verdicts).not.toEqual([]);
  return verdicts.flatMap(({ refusals = [] }) => refusals.map(({ name }) => name));
}

test.each([
  ['a module', [STOP, WORK, START]],
  ['a command', [onNode({ command: 'systemctl stop etcd' }), onNode({ command: ARCHIVE }), START]],
  ['a second stop', [STOP, STOP, WORK, START]],
  ['a stop through ssh', [ssh('systemctl stop etcd'), WORK, ssh('systemctl start etcd')]],
  ['work through ssh', [STOP, ssh(ARCHIVE), START]],
  ['one script', [onNode({ shell: `systemctl stop etcd; ${ARCHIVE}; systemctl start etcd` })]],
  ['work before a reload', [STOP, onNode({ shell: `${ARCHIVE}; systemctl daemon-reload` }), START]],
  ['a reload with a redirection', [STOP, onNode({ shell: 'systemctl daemon-reload > /var/lib/note' }), START]],
  ['a deletion of the data', [STOP, onNode({ command: 'rm -r /var/lib/etcd/member' }), START]],
])('work after a stop is refused before any change: %s', async (_, tasks) => {
  const { outcome, error, events } = await runOn(await memoryCluster({ voters: 3 }), playOf(tasks));
  expect([outcome, events.filter(({ type }) => type === 'changing')]).toEqual(['refused', []]);
  expect(error.message).toContain('reverted-stop');
  expect(error.hint).toMatch(/`cmsh_overlay`.*`state: restarted`/);
});

test.each([
  ['a stop and a start', [STOP, START, WAIT, WORK]],
  ['two stops and a start', [STOP, STOP, START]],
  ['a read in between', [STOP, onNode({ command: 'ls /var/lib/etcd' }), START]],
  ['a reload of systemd', [STOP, onNode({ command: 'systemctl daemon-reload' }), START]],
  ['a reload in a shell', [STOP, onNode({ shell: 'sudo systemctl daemon-reload && systemctl reset-failed\n' }), START]],
  ['a reload with options', [STOP, onNode({ command: 'sudo -n systemctl --no-pager daemon-reload' }), START]],
  [
    'a reload through ssh with options',
    [STOP, { command: 'ssh -o BatchMode=yes node003 sudo -n systemctl daemon-reload' }, START],
  ],
  ['a reload through ssh', [STOP, ssh('systemctl daemon-reload'), START]],
  ['a reload by the module', [STOP, onNode({ systemd_service: { daemon_reload: true } }), START]],
  ['a reload in one script', [onNode({ shell: 'systemctl stop etcd; systemctl daemon-reload; systemctl start etcd' })]],
  ['work before a restart', [WORK, unit('etcd', 'restarted')]],
  ['work on another host', [STOP, { command: '/opt/notify node003' }, START]],
  ['a reboot', [STOP, onNode({ reboot: {} }), WORK]],
  ['a stop while CMDaemon is stopped', [onNode({ command: 'systemctl stop cmd' }), STOP, WORK, START]],
  [
    'a stop by the overlay',
    [{ cmsh_overlay: { overlays: [{ name: 'kube-default-etcd', nodes_absent: ['node003'] }] } }, WORK],
  ],
])('%s is not refused', async (_, tasks) => {
  expect(await refusalsOf(tasks)).not.toContain('reverted-stop');
});

test('work after a stop is not refused under systemd, or on a dead member', async () => {
  const withDeadMember = await memoryCluster({ voters: 3 });
  withDeadMember.machine('node003').disk.remove('/var/lib/etcd/member/snap/db');
  withDeadMember.machine('node003').stop();
  const stop = onNode({ command: 'systemctl stop etcd' });
  for (const cluster of [withDeadMember, await memoryCluster({ platform: 'systemd', voters: 3 })])
    expect(await refusalsOf([stop, WORK], cluster)).toEqual([]);
});

describe('a playbook that is meant to leave a member stopped', () => {
  const leaving = tasks =>
    `${JSON.stringify([{ hosts: 'headnode', gather_facts: false, lowers_fault_tolerance: true, tasks }])}\n`;
  const SNAPSHOT = { etcd_snapshot: { directory: '/root/backups' } };
  const OUT_OF_OVERLAY = { cmsh_overlay: { overlays: [{ name: 'kube-default-etcd', nodes_absent: ['node003'] }] } };

  test.each([
    ['by a module', [STOP]],
    ['by a command', [onNode({ command: 'systemctl stop etcd' })]],
    ['before work elsewhere', [STOP, { copy: { dest: '/etc/note', content: 'done' } }]],
  ])('is refused before any change if it stops the unit %s', async (_, tasks) => {
    const { outcome, error, events } = await runOn(await memoryCluster({ voters: 3 }), leaving(tasks));
    expect([outcome, events.filter(({ type }) => type === 'changing')]).toEqual(['refused', []]);
    expect(error.message).toMatch(/stops etcd on node003, but BCM starts it again.*\(reverted-stop\)/);
    expect(error.hint).toContain('`cmsh_overlay`');
  });

  test('gets the same advice if it does not declare that', async () => {
    const { error } = await runOn(await memoryCluster({ voters: 3 }), playOf([STOP]));
    expect(error.hint).toContain('`cmsh_overlay`');
  });

  test('is not refused if it also stops CMDaemon', async () => {
    const tasks = [onNode({ command: 'systemctl stop cmd' }), STOP];
    const run = await runOn(await memoryCluster({ voters: 3 }), leaving(tasks), {}, { check: true });
    expect(run.error).toBeUndefined();
  });

  test.each([
    ['the node leaves its overlay', 'bcm', [STOP, OUT_OF_OVERLAY], []],
    ['the member is removed', 'bcm', [STOP, SNAPSHOT, { etcdctl_member: { name: 'node003', state: 'absent' } }], []],
    ['the risk is accepted', 'bcm', [STOP], ['reverted-stop']],
    ['nothing starts it again', 'systemd', [STOP], []],
  ])('succeeds if %s', async (_, platform, tasks, allow) => {
    const run = await runOn(await memoryCluster({ platform, voters: 3 }), leaving(tasks), {}, { allow });
    expect(run.error).toBeUndefined();
  });
});

test('--allow accepts the work', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  const run = await runOn(cluster, playOf([STOP, WORK, START, WAIT]), {}, { allow: ['reverted-stop'] });
  expect(run.error).toBeUndefined();
});
