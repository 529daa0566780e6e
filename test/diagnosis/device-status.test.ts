import { expect, test } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { statusOn } from '../support/memory-cluster/status.ts';
import { facts, silenced, statusAfter, unexamined } from './edits.ts';

test.each([
  ['PENDING', 'node-starting', 'is waiting for BCM to switch it on'],
  ['BOOTING', 'node-starting', 'is booting'],
  ['INSTALLING', 'node-starting', 'being installed'],
  ['INSTALLER_CALLINGINIT', 'node-starting', 'is booting'],
  ['INSTALLER_REBOOTING', 'node-starting', 'is booting'],
  ['GOING_DOWN', 'node-starting', 'is shutting down or rebooting'],
  ['INSTALLER_FAILED', 'installation-failed', 'has failed'],
  ['INSTALLER_UNREACHABLE', 'installation-failed', 'its status is INSTALLER_UNREACHABLE'],
  ['DOWN', 'node-off', 'is off'],
  ['CLOSED', 'node-unreachable', 'is closed in BCM'],
  ['UP', 'node-unreachable', 'does not answer over ssh'],
])('status reports a silent node that BCM lists as %s as %s', (deviceStatus, kind, text) => {
  const { causes } = statusAfter(silenced('node003'), unexamined(['node003'], { deviceStatus }));
  expect(causes[0]).toMatchObject({ kind, text: expect.stringContaining(text) });
});

test('status offers both answers to an installer that waits, and the node boots after the one that keeps its disk', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  await cluster.cmsh('device; use node003; set datanode yes; set nextinstallmode FULL; commit; reboot');
  await cluster.pass(120);
  const [{ kind, hintParts }] = (await statusOn(cluster)).causes;
  expect(kind).toBe('installer-waits');
  expect(hintParts.map(({ text }) => text)).toEqual([
    expect.stringContaining('To keep its disk'),
    expect.stringContaining('wipes its disk'),
  ]);
  await cluster.cmsh(/cmsh -c '(.*)'/.exec(hintParts[0].commands[0])[1]);
  await cluster.pass(120);
  expect(cluster.healthyVoters).toHaveLength(3);
});

test.each([
  ['node-starting', undefined],
  ['installer-waits', true],
])('with %s, status advises resuming the run that has begun the installation', (kind, awaitsConfirmation) => {
  const inputs = new Map([['node', 'node003']]);
  const { causes, advice } = statusAfter(
    silenced('node003'),
    unexamined(['node003'], { deviceStatus: 'INSTALLING', awaitsConfirmation }),
    facts({ unfinishedRun: { run: 'r7', playbook: 'replace-online-member', nodes: ['node003'], inputs } }),
  );
  expect([causes[0].kind, advice.command]).toEqual([kind, 'quorate resume r7']);
});
