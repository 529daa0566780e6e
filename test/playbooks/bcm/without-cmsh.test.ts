// A machine without cmsh sees only hosts with a unit `etcd`, but must not treat BCM's nodes as plain systemd.
import { expect, test } from 'vitest';
import type { EtcdCluster } from '../../../src/core/cluster.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { CMSH_PATH } from '../../../src/platforms/bcm/cluster.ts';
import { RELEASE_FILE } from '../../../src/platforms/bcm/version.ts';
import { detectPlatform } from '../../../src/platforms/detect.ts';
import { run } from '../../../src/runner/run.ts';
import { checkOn } from '../../support/memory-cluster/runs.ts';

/** Plans a playbook for units on nodes of BCM, and returns how that ends. */
async function plan(playbook: string, change: (cluster: MemoryCluster) => void = () => {}, isPlatformNamed = false) {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
  for (const { disk } of cluster.nodes) disk.writeText(RELEASE_FILE, 'Cluster Manager 10.0\n');
  change(cluster);
  const { plan, deps } = await checkOn(cluster, playbook);
  const [{ isPlatformAssumed: _, ...named }] = deps.clusters;
  const assumed: EtcdCluster = { ...named, isPlatformAssumed: true };
  let ending = '';
  const emit: typeof deps.emit = event => {
    if (event.type === 'run-ended') ending = `${event.outcome}: ${event.error?.hint ?? ''}`;
  };
  await run(plan, { ...deps, emit, detectPlatform, clusters: [isPlatformNamed ? named : assumed] });
  return ending;
}

const onNode = (task: string): string => `- hosts: node002\n  tasks:\n    - ${task}\n`;
const RESTART = 'systemd_service: { name: etcd, state: restarted }';

test.each([
  RESTART,
  'command: systemctl stop etcd',
  'reboot:',
  'etcd_unit: { options: { max-wals: 9 } }',
  'copy: { dest: /etc/systemd/system/etcd.service, content: x }',
])('on BCM nodes without access to cmsh, %s is refused with a pointer to the head node', async task => {
  expect(await plan(onNode(task))).toMatch(/^refused: run quorate on the active head node/);
});

test('on BCM nodes without access to cmsh, a shipped playbook ends before its first change', async () => {
  expect(await plan('rolling-restart')).toContain('run quorate on the active head node');
});

test('on BCM nodes without access to cmsh, tasks that leave etcd alone still run', async () => {
  expect(await plan(onNode('copy: { dest: /tmp/note, content: x }'))).toBe('done: ');
});

test('etcd_platform overrides the detection of BCM nodes', async () => {
  expect(await plan(onNode(RESTART), undefined, true)).toBe('done: ');
});

test("a play on a host with cmsh may restart etcd's unit, even if the inventory does not call the host a head node", async () => {
  const installCmsh = (cluster: MemoryCluster): void => cluster.machine('node005').disk.writeText(CMSH_PATH, '');
  const playbook = `- hosts: node005\n  tasks:\n    - { ${RESTART}, delegate_to: node002 }\n`;
  expect(await plan(playbook, installCmsh)).toBe('done: ');
});
