// With --yes, the real run does not ask the hosts again what its dry run has just checked, unless something has changed.
import { describe, expect, test } from 'vitest';
import { leadingServer, peerUrlOf } from '../../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { withKey } from '../../../src/memory-cluster/database.ts';
import { idOf } from '../../../src/memory-cluster/etcd.ts';
import type { Moment } from '../../../src/memory-cluster/process.ts';
import { type MemoryRun, type ProcessOptions, runOn } from '../../support/memory-cluster/runs.ts';

const check = (node: string): string =>
  `{ etcd_node_check: { peer_url: "https://10.141.0.${node.at(-1)}:2380" }, delegate_to: ${node} }`;

/** A playbook that runs `first`, checks node003, and then makes a guarded change. */
const playbook = (cluster: MemoryCluster, first = 'ping: {}'): string =>
  `- hosts: node001
  lowers_fault_tolerance: true
  tasks: [${first}, ${check('node003')}, etcdctl_member: { peer_url: "${peerUrlOf(cluster, 'node003')}", state: absent }]
`;

/** Only the check of a node measures its free space. */
const checksIn = ({ commands }: MemoryRun): number => commands.filter(one => one.startsWith('node003: df ')).length;

const atConfirmation =
  (action: () => void): ProcessOptions['at'] =>
  (moment: Moment) => {
    if ('event' in moment && moment.event.type === 'confirmed') action();
    return undefined;
  };

describe.each(['bcm', 'systemd', 'kubeadm'] as const)('on %s', platform => {
  const threeVoters = () => memoryCluster({ platform, voters: 3 });

  async function checksOf(cluster: MemoryCluster, first?: string, options?: ProcessOptions): Promise<number> {
    const run = await runOn(cluster, playbook(cluster, first), {}, options);
    expect(run.error).toBeUndefined();
    return checksIn(run);
  }

  test('a check of the dry run is not repeated in the real run with --yes', async () => {
    expect(await checksOf(await threeVoters())).toBe(1);
  });

  test.each([
    ['a change', 'copy: { dest: /var/lib/note, content: text }'],
    ['a pause', 'pause: { seconds: 1 }'],
    ['a wait', 'etcd_health: { stable_for: 1 }'],
  ])('a check of the dry run is repeated after %s', async (_, first) => {
    expect(await checksOf(await threeVoters(), first)).toBe(2);
  });

  test('a check of the dry run is repeated after a prompt', async () => {
    expect(await checksOf(await threeVoters(), undefined, { prompts: { ask: async () => true } })).toBe(2);
  });

  test('a check of the dry run is repeated if the cluster has changed since', async () => {
    const cluster = await threeVoters();
    const elect = () => {
      const leader = leadingServer(cluster);
      cluster.etcd.moveLeader(leader, idOf(cluster.healthyVoters.find(one => one !== leader)));
    };
    expect(await checksOf(cluster, undefined, { at: atConfirmation(elect) })).toBe(2);
  });

  test('a check of the dry run is repeated if another run held the lock when it began', async () => {
    const cluster = await threeVoters();
    // The lock of another cluster, as from a snapshot, does not block the run.
    const holder = { run: 'other', who: 'root', sinceMs: cluster.clock.now(), process: '1', cluster: 'abc' };
    cluster.etcd.write(leadingServer(cluster), old => withKey(old, 'quorate/lock', JSON.stringify(holder)));
    expect(await checksOf(cluster)).toBe(2);
  });

  test('a check of the dry run is repeated by a resume', async () => {
    const cluster = await threeVoters();
    const at = (moment: Moment) => ('event' in moment && moment.event.type === 'confirmed' ? 'kill' : undefined);
    const resumed = await (await runOn(cluster, playbook(cluster), {}, { at })).resume();
    expect([resumed.outcome, checksIn(resumed)]).toEqual(['done', 2]);
  });

  test('a dry run makes each check only once', async () => {
    const text = `- hosts: node001\n  tasks: [${check('node002')}, ${check('node003')}]\n`;
    const order: string[] = [];
    const at = (moment: Moment) => {
      if ('event' in moment && moment.event.type === 'ended') order.push('ended');
      if ('job' in moment && moment.job.argv[0] === 'df') order.push(moment.host);
      return undefined;
    };
    await runOn(await threeVoters(), text, {}, { at, check: true });
    expect(order).toEqual(['node002', 'ended', 'node003', 'ended']);
  });
});
