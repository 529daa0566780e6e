// Each shipped playbook has a budget of commands, because their number does not depend on the machine. It is about 5 %
// above what the usual scenario needs. Raise one only for a new check, and lower it when a playbook has learned to ask less.
import { expect, test } from 'vitest';
import { runOn } from '../support/memory-cluster/runs.ts';
import { onceEach, staged } from './staged.ts';

/** The procedures that wait for BCM spend most of their commands on polling. */
const BUDGETS = {
  'add-member': 515,
  'backup-member': 195,
  'cancel-add': 200,
  compact: 50,
  defragment: 165,
  'extend-to-three': 1070,
  'migrate-member': 825,
  'move-leader': 45,
  preflight: 80,
  'raise-quota': 520,
  'remove-member': 200,
  'renew-certificate': 285,
  'replace-failed-member': 530,
  'replace-online-member': 865,
  'restart-api-server': 50,
  'restore-cluster': 1155,
  'restore-keys': 70,
  'restore-member': 370,
  'rolling-restart': 280,
  'rotate-authority': 615,
  'schedule-snapshots': 80,
  'set-options': 530,
  snapshot: 55,
  'snapshot-without-quorum': 55,
  'start-api-servers': 45,
  'start-cluster': 250,
  'start-member': 120,
  'test-restore': 30,
  'update-api-servers': 40,
  'update-etcd': 270,
  'update-peer-url': 85,
  verify: 70,
};

for (const [scenario, platform] of onceEach)
  test(`on ${platform}, ${scenario.playbook} stays within its budget of commands`, async () => {
    const { playbook, allow = [] } = scenario;
    const { cluster, inputs } = await staged(scenario, platform);
    const { outcome, commands } = await runOn(cluster, playbook, inputs, { allow });
    expect(outcome).toBe('done');
    expect(commands.length).toBeLessThanOrEqual(BUDGETS[playbook]);
  });
