// BCM deletes at each boot what no exclude list covers. No run may lose the only copy of any data that way.

import { describe, expect, test } from 'vitest';
import { planView } from '../../../src/cli/output/plan.ts';
import { renderPlan } from '../../../src/cli/output/plan-text.ts';
import { CURRENT_ETCD } from '../../../src/lab/image/files.ts';
import { MODULE_DIRECTORY } from '../../../src/lab/standin/cmdaemon/environment-module.ts';
import { UNIT_PATH } from '../../../src/lab/standin/cmdaemon/etcd-unit.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { expireCertificateSoon } from '../../../src/memory-cluster/events.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { saveSnapshot } from '../../support/changes-by-hand.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { copiesIn, destroyedWrites, servingClusters } from '../../support/whereabouts.ts';
import { said } from '../maintenance/watch.ts';
import { exclude, reboot, refusalsIn, warningsOf } from './site.ts';

const nodes = ['node001', 'node002', 'node003'];
const REPLACED = '/cm/shared/backup/etcd/replaced';
const allow = ['quorum-lost', 'newer-data'];

/** Returns a cluster that has accepted a write since its snapshot, and the inputs that restore that snapshot. */
async function withOldSnapshot(platform = 'bcm') {
  const cluster = await memoryCluster({ voters: 3, platform });
  cluster.write();
  const inputs = { nodes, snapshot: saveSnapshot(cluster), despite_quorum: true };
  cluster.write();
  return { cluster, inputs };
}

const savedCopies = (cluster: MemoryCluster): readonly string[] =>
  copiesIn(cluster).flatMap(({ path }) => (path.includes('/replaced/') ? [path] : []));

const copiesAside = (cluster: MemoryCluster): readonly string[] =>
  copiesIn(cluster).flatMap(({ host, path }) => (path.includes('.aside/') ? [host] : []));

describe('after a restore from the wrong snapshot', () => {
  test('`keep` does not delete the saved data', async () => {
    const { cluster, inputs } = await withOldSnapshot();
    expect(said(await runOn(cluster, 'restore-cluster', inputs, { allow }))).toBe('');
    const saved = savedCopies(cluster);
    expect(saved).toHaveLength(1);

    expect(said(await runOn(cluster, 'snapshot', { keep: 1 }))).toBe('');

    expect(savedCopies(cluster)).toEqual(saved);
  });

  test.each(['reboot', 'imageupdate -w'])('the newer data survive `%s`, and can be restored', async command => {
    const { cluster, inputs } = await withOldSnapshot();
    const run = await runOn(cluster, 'restore-cluster', inputs, { allow });
    expect(said(run)).toBe('');
    expect(warningsOf(run).match(/may delete \/var\/lib\/etcd\.aside/g)).toHaveLength(nodes.length);
    expect(warningsOf(run)).toContain(`saved as ${REPLACED}/etcd-node001-TIME`);
    expect(copiesAside(cluster)).toEqual(nodes);

    await cluster.cmsh(`device; ${command} -n node001..node003`);
    await cluster.pass(90);
    expect(copiesAside(cluster)).toEqual([]);
    const [snapshot = '', ...others] = savedCopies(cluster);
    expect(others).toEqual([]);
    expect(said(await runOn(cluster, 'restore-cluster', { ...inputs, snapshot }, { allow }))).toBe('');
    expect(servingClusters(cluster)).toMatchObject([{ nodes, missing: [] }]);
  });

  test('a write that arrived just before the stop survives too', async () => {
    const { cluster, inputs } = await withOldSnapshot();
    const at: AtMoment = moment => {
      if ('event' in moment && moment.event.where.name.startsWith('Stop the API server')) cluster.write();
      return undefined;
    };
    expect(said(await runOn(cluster, 'restore-cluster', inputs, { allow, at }))).toBe('');
    await reboot(cluster, ...nodes);
    expect(destroyedWrites(cluster)).toEqual([]);
  });

  test.each(['Take all nodes out', 'Restore the snapshot', 'Put the nodes'])(
    'the newer data survive a kill after "%s" and a reboot of all nodes, and the restore can be run again',
    async task => {
      const { cluster, inputs } = await withOldSnapshot();
      const at: AtMoment = moment =>
        'event' in moment && moment.event.type === 'ended' && moment.event.where.name.startsWith(task)
          ? 'kill'
          : undefined;
      expect((await runOn(cluster, 'restore-cluster', inputs, { allow, at })).outcome).toBe('killed');
      await reboot(cluster, ...nodes);
      expect(destroyedWrites(cluster)).toEqual([]);
      expect(said(await runOn(cluster, 'restore-cluster', inputs, { allow: [...allow, 'unseen'] }))).toBe('');
      expect(cluster.healthyVoters).toHaveLength(3);
    },
  );
});

test('a restore can be run again after a reboot has taken the environment module and the settings from all nodes', async () => {
  const { cluster, inputs } = await withOldSnapshot();
  const at: AtMoment = moment =>
    'event' in moment && moment.event.type === 'ended' && moment.event.where.name.startsWith('Take all nodes out')
      ? 'kill'
      : undefined;
  await runOn(cluster, 'restore-cluster', inputs, { allow, at });
  await reboot(cluster, ...nodes);
  for (const machine of nodes.map(node => cluster.machine(node))) {
    machine.disk.remove(MODULE_DIRECTORY);
    machine.disk.writeText(UNIT_PATH, `[Service]\nExecStart=${CURRENT_ETCD}/bin/etcd\n`);
    machine.reloadUnits();
  }
  expect(said(await runOn(cluster, 'restore-cluster', inputs, { allow: [...allow, 'unseen'] }))).toBe('');
  expect(cluster.healthyVoters).toHaveLength(3);
});

describe('if no lasting copy can be made', () => {
  test('a restore needs --allow only-copy, and changes nothing without it', async () => {
    const { cluster, inputs } = await withOldSnapshot();
    const local = { ...inputs, backup_dir: '/var/backups/etcd' };
    const { commits } = cluster.bcm.state;
    expect(said(await runOn(cluster, 'restore-cluster', local, { allow }))).toContain('--allow only-copy');
    expect(cluster.bcm.state.commits).toBe(commits);

    const run = await runOn(cluster, 'restore-cluster', local, { allow: [...allow, 'only-copy'] });
    expect(said(run)).toBe('');
    expect(warningsOf(run)).toContain('no copy can be made');
  });

  test('a restore that discards no data needs no --allow only-copy', async () => {
    const { cluster, inputs } = await withOldSnapshot();
    const current = { ...inputs, snapshot: saveSnapshot(cluster), backup_dir: '/var/backups/etcd' };
    expect(said(await runOn(cluster, 'restore-cluster', current, { allow: ['quorum-lost'] }))).toBe('');
    expect(savedCopies(cluster)).toEqual([]);
  });
});

test('if the exclude lists cover the old data, a restore leaves them in place without a copy or a warning', async () => {
  const { cluster, inputs } = await withOldSnapshot();
  await exclude(cluster, '/var/lib/etcd*');
  const run = await runOn(cluster, 'restore-cluster', inputs, { allow });
  await reboot(cluster, ...nodes);
  expect(warningsOf(run)).not.toContain('may delete');
  expect([savedCopies(cluster), copiesAside(cluster)]).toEqual([[], nodes]);
});

test.each(['systemd', 'kubeadm'])(
  'under %s, a restore neither copies the old data nor warns about them',
  async platform => {
    const { cluster, inputs } = await withOldSnapshot(platform);
    const run = await runOn(cluster, 'restore-cluster', inputs, { allow });
    expect([said(run), savedCopies(cluster)]).toEqual(['', []]);
    expect(warningsOf(run)).not.toContain('may delete');
  },
);

test.each([
  ['the restore, run again', 'restore-cluster'],
  ['add-member', 'add-member'],
])('%s saves the newer data of a lost node before it moves them out of the exclude lists', async (_, playbook) => {
  const cluster = await memoryCluster({ voters: 1 });
  await exclude(cluster, '/var/lib/etcd/*');
  cluster.write();
  const restore = { nodes: ['node002'], snapshot: saveSnapshot(cluster), lost: ['node001'] };
  cluster.write();
  cluster.machine('node001').powerOff();
  const options = { allow: ['quorum-lost', 'unseen'] };
  expect(said(await runOn(cluster, 'restore-cluster', restore, options))).toBe('');
  cluster.machine('node001').powerOn();
  await cluster.pass(30);
  const inputs = playbook === 'add-member' ? { node: 'node001', even: true } : restore;
  expect(said(await runOn(cluster, playbook, inputs, options))).toBe('');
  await reboot(cluster, 'node001');
  expect([copiesAside(cluster), destroyedWrites(cluster)]).toEqual([[], []]);
});

test('a member comes back from its copy after a reboot has emptied its node', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  cluster.write();
  expect(said(await runOn(cluster, 'backup-member', { node: 'node003' }))).toBe('');
  await reboot(cluster, 'node003');
  expect(cluster.machine('node003').disk.names('/var/lib/etcd')).toEqual([]);
  expect(said(await runOn(cluster, 'restore-member', { node: 'node003' }, { allow: ['voters-down'] }))).toBe('');
  expect(servingClusters(cluster)).toMatchObject([{ nodes, missing: [] }]);
});

test.each([
  ['remove-member', { node: 'node003' }, '/var/lib/etcd.aside/'],
  ['backup-member', { node: 'node003', copies_dir: '/srv/copies' }, '/srv/copies/node003/etcd/'],
  ['renew-certificate', { node: 'node003' }, '/cm/local/apps/etcd/var/etc/member.pem.old'],
  ['rolling-restart', { backup_dir: '/var/backups' }, '/var/backups/'],
])('the plan of %s says that BCM may delete what it keeps', async (playbook, inputs, path) => {
  const cluster = await memoryCluster({ voters: 3 });
  expireCertificateSoon(cluster, 'node003');
  expect(warningsOf(await runOn(cluster, playbook, inputs))).toContain(`may delete ${path}, because no exclude list`);
});

test('`plan` shows the note that BCM may delete data once, and also lists it among the warnings of its JSON', async () => {
  const { events } = await runOn(
    await memoryCluster({ voters: 3 }),
    'remove-member',
    { node: 'node003' },
    { check: true },
  );
  const view = planView();
  for (const event of events) view.event(event);
  expect(view.report().warnings).toContainEqual(expect.stringContaining('may delete /var/lib/etcd.aside/'));
  expect(renderPlan(view.report()).match(/may delete/g)).toHaveLength(1);
});

describe('a reboot', () => {
  const play = (...tasks: readonly string[]): string =>
    `- hosts: headnode\n  tasks:\n${tasks.map(task => `    - ${task}\n`).join('')}`;
  const REBOOT = '{ reboot: {}, delegate_to: node003 }';

  test.each([
    ['device; use node003; set nextinstallmode FULL', 'waiting for a confirmation'],
    ['device; use node003; set installmode FULL; set datanode no', 'would wipe its disk'],
    ['category; use default; set installmode MAIN', 'maintenance shell'],
  ])('is refused after `%s`, until the printed command is typed', async (change, why) => {
    const cluster = await memoryCluster({ voters: 3 });
    await cluster.cmsh(`${change}; commit`);
    const inputs = { reboot: true, nodes: ['node003'] };
    const refused = await runOn(cluster, 'rolling-restart', inputs);
    expect(refusalsIn(refused)).toContain('cannot-start');
    expect(said(refused)).toContain(why);
    expect(refused.commands.join('\n')).not.toContain('systemctl reboot');

    await cluster.cmsh(/cmsh -c '([^']+)'/.exec(said(refused))?.[1] ?? '');
    expect(said(await runOn(cluster, 'rolling-restart', inputs))).toBe('');
  });

  test.each([
    REBOOT,
    '{ command: systemctl reboot, delegate_to: node003 }',
    '{ command: ssh node003 shutdown -r now }',
    `{ command: "cmsh -c 'device; reboot -n node003'" }`,
  ])('is refused in a task of the user: %s', async task => {
    const cluster = await memoryCluster({ voters: 3 });
    await cluster.cmsh('device; use node003; set nextinstallmode FULL; commit');
    expect(refusalsIn(await runOn(cluster, play(task)))).toContain('cannot-start');
  });

  test.each([
    ['', 'FULL', 'refused'],
    ['FULL', 'AUTO', 'done'],
  ])('is judged by the mode that an earlier task sets: from "%s" to %s', async (before, after, outcome) => {
    const cluster = await memoryCluster({ voters: 3 });
    if (before !== '') await cluster.cmsh(`device; use node003; set nextinstallmode ${before}; commit`);
    const tasks = [
      `cmsh_device: { node: node003, next_install_mode: ${after} }`,
      REBOOT,
      'wait_for_member: { name: node003 }',
    ];
    const run = await runOn(cluster, play(...tasks));
    expect(run.outcome, said(run)).toBe(outcome);
    expect(cluster.bcm.state.objects.device.find(({ name }) => name === 'node003')?.values.nextinstallmode).toBe('');
  });

  test('is refused if the exclude list of the boot does not cover the data', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    await cluster.cmsh('device; use node003; set excludelistsyncinstall "+ /var/lib/etcd/"; commit');
    const run = await runOn(cluster, play(REBOOT));
    expect(refusalsIn(run)).toContain('cannot-start');
    expect(said(run)).toContain('BCM would delete /var/lib/etcd');
  });

  test('is refused if the install mode cannot be read', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    cluster.bcm.state.faults.notConnected = true;
    expect(refusalsIn(await runOn(cluster, play(REBOOT)))).toContain('unseen');
  });
});
