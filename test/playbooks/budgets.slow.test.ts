// Each shipped playbook has a budget of commands, because their number does not depend on the machine. It is about 5 %
// above what the usual scenario needs. Raise one only for a new check, and lower it when a playbook has learned to ask less.
import { expect, test } from 'vitest';
import { runOn } from '../support/memory-cluster/runs.ts';
import { onceEach, staged } from './staged.ts';

/** The procedures that wait for BCM spend most of their commands on polling. */
const BUDGETS = {
  'add-member': 540,
  'backup-member': 205,
  'cancel-add': 215,
  compact: 60,
  defragment: 175,
  'extend-to-three': 1080,
  'migrate-member': 830,
  'move-leader': 55,
  preflight: 90,
  'raise-quota': 535,
  'remove-member': 210,
  'renew-certificate': 295,
  'replace-failed-member': 535,
  'replace-online-member': 875,
  'restart-api-server': 60,
  'restore-cluster': 1155,
  'restore-keys': 70,
  'restore-member': 380,
  'rolling-restart': 290,
  'rotate-authority': 620,
  'schedule-snapshots': 80,
  'set-options': 540,
  snapshot: 55,
  'snapshot-without-quorum': 55,
  'start-api-servers': 60,
  'start-cluster': 250,
  'start-member': 140,
  'test-restore': 30,
  'update-api-servers': 40,
  'update-etcd': 295,
  'update-peer-url': 100,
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
