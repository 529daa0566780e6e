// Takes each script and each fact away from the hosts in turn. Less evidence must never look like good news.
import { describe, expect, test } from 'vitest';
import { nameOfScript } from '../../src/host/scripts/named-script.ts';
import { API_SERVER_UNIT } from '../../src/memory-cluster/api-server.ts';
import { type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { emptyDisk } from '../../src/memory-cluster/events.ts';
import type { MissingEvidence } from '../../src/memory-cluster/machine.ts';
import { setFlags } from '../../src/memory-cluster/platforms/installed.ts';
import { startEtcd } from '../support/cluster-events.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { checkStatusOn } from '../support/memory-cluster/status.ts';
import { errorsIn } from './operator.ts';

const FACTS: readonly MissingEvidence[] = [
  'creation-times',
  'lasting-journal',
  'first-segment',
  'module',
  'curl',
  'journalctl',
];

/** The words that name what a host lacks. The first are the in-memory cluster's own error. */
const REASON = /is not installed|etcdctl: not found|curl could not ask/;

const service = (state: string) => `systemd_service: { name: etcd, state: ${state}, no_block: true }`;

async function loseMajority(cluster: MemoryCluster): Promise<void> {
  await cluster.platform.stop(cluster, cluster.machine('node001'));
  await cluster.pass(10);
  for (const node of ['node002', 'node003']) emptyDisk(cluster, node);
  startEtcd(cluster, 'node002', 'node003');
}

/** In each scene, `status` finds something, and a guard refuses the task on node001. */
const SCENES = [
  { name: 'the last copy is started', platform: 'systemd', prepare: loseMajority, task: service('started') },
  {
    name: 'the last copy is wiped',
    platform: 'bcm',
    prepare: loseMajority,
    task: 'directory: { path: /var/lib/etcd, state: empty }',
  },
  {
    name: 'a member has lost its authority',
    platform: 'systemd',
    prepare: (_, { disk, etcdFlags }) => disk.remove(etcdFlags.get('trusted-ca-file')),
    task: service('restarted'),
  },
  {
    name: 'a member has a setting that etcd rejects',
    platform: 'systemd',
    prepare: (_, machine) => setFlags(machine, { 'heartbeat-interval': '5000' }),
    task: service('restarted'),
  },
  {
    name: 'another member has lost its data',
    platform: 'kubeadm',
    prepare: cluster => emptyDisk(cluster, 'node002'),
    task: 'etcdctl_member: { name: node001, state: absent }',
  },
  {
    name: 'an API server hangs',
    platform: 'bcm',
    prepare: cluster => {
      cluster.hungApiServerPid = cluster.apiHost.pids.get(API_SERVER_UNIT);
    },
  },
];

/** Returns the facts, and the scripts among the commands. */
function evidenceIn(commands: readonly string[]): readonly MissingEvidence[] {
  const scripts = commands.flatMap(command => nameOfScript(command.slice(command.indexOf('# quorate: '))) ?? []);
  return [...new Set([...FACTS, ...scripts])];
}

describe.each(SCENES)('$name', ({ platform, prepare, task }) => {
  async function clusterWithout(lack?: MissingEvidence): Promise<MemoryCluster> {
    const cluster = await memoryCluster({ voters: 3, platform });
    cluster.write();
    await cluster.pass(60);
    await prepare(cluster, cluster.machine('node001'));
    await cluster.pass(60);
    if (lack) for (const machine of cluster.machines) machine.lacks.add(lack);
    return cluster;
  }

  test('status keeps its finding, or says what could not be read and why', async () => {
    const whole = await checkStatusOn(await clusterWithout());
    const { kind } = errorsIn(whole.report)[0] ?? whole.report.causes[0];
    expect(kind).not.toBe('backup-missing');
    for (const lack of evidenceIn(whole.commands)) {
      const { causes, checks } = (await checkStatusOn(await clusterWithout(lack))).report;
      const said = [...causes, ...checks].map(({ text }) => text).join('\n');
      expect.soft(said, lack).not.toContain('too slow');
      if (!causes.some(cause => cause.kind === kind)) expect.soft(said, `${kind} without ${lack}`).toMatch(REASON);
    }
  });

  if (task === undefined) return;
  test('the guard lets no change through, whichever piece of evidence is missing', async () => {
    const playbook = `- hosts: node001\n  gather_facts: false\n  tasks:\n    - ${task}\n`;
    const whole = await runOn(await clusterWithout(), playbook);
    expect(whole.outcome, whole.error?.message).toBe('refused');
    for (const lack of evidenceIn(whole.commands)) {
      const { events, error } = await runOn(await clusterWithout(lack), playbook);
      expect
        .soft(
          events.map(({ type }) => type),
          lack,
        )
        .not.toContain('changing');
      if (error?.code !== whole.error?.code) expect.soft(error?.message, lack).toMatch(REASON);
    }
  });
});

test.each([
  ['snapshot', 3, {}],
  ['extend-to-three', 1, { nodes: 'node001,node002,node003' }],
  ['migrate-member', 3, { from: 'node003', to: 'node004' }],
])('%s works under BCM without a module for etcd', async (playbook, voters, inputs) => {
  const cluster = await memoryCluster({ voters });
  for (const machine of cluster.machines) machine.lacks.add('module');
  expect(await runOn(cluster, playbook, inputs)).toMatchObject({ outcome: 'done', error: undefined });
  expect(errorsIn((await checkStatusOn(cluster)).report)).toEqual([]);
});

test('the certificates do not pass their check on a host without openssl', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  cluster.machine('node002').lacks.add('openssl');
  expect((await checkStatusOn(cluster)).report.checks).toContainEqual({
    name: 'certificates',
    outcome: 'incomplete',
    text: 'the keys on node002 could not be read: openssl is not installed',
  });
});
