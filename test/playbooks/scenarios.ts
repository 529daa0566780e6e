// For every shipped playbook that changes something, the states of the in-memory cluster in which it has work to do.
import type { PlatformName } from '../../src/core/cluster.ts';
import { API_SERVER_UNIT } from '../support/memory-cluster/api-server.ts';
import {
  addLearner,
  leadingServer,
  loseData,
  memberOn,
  removeNode,
  saveSnapshot,
  stopForGood,
} from '../support/memory-cluster/by-hand.ts';
import { type MemoryCluster, memoryCluster } from '../support/memory-cluster/cluster.ts';
import { withKey } from '../support/memory-cluster/database.ts';
import { emptyDisk, expireCertificateSoon, takeAway } from '../support/memory-cluster/events.ts';
import { updateMember } from '../support/memory-cluster/membership.ts';
import { type Inputs, runOn } from '../support/memory-cluster/runs.ts';

export interface Scenario {
  readonly playbook: string;
  /** Tells it from other scenarios of the playbook. */
  readonly variant?: string;
  /** The platforms that have the playbook and can be in this state; default `MANAGED`. */
  readonly platforms?: readonly PlatformName[];
  /** The platform on which it is staged; default `bcm`. */
  readonly platform?: PlatformName;
  /** Without BCM, there is an API server only if this is set. */
  readonly apiServer?: boolean;
  /** How many voters the cluster is made with; default 3. */
  readonly voters?: number;
  /** Of etcd, where it is not the default of the in-memory cluster. */
  readonly version?: string;
  /** Brings the healthy cluster into the state. */
  readonly prepare?: (cluster: MemoryCluster) => unknown;
  /** As a function, they are read before `prepare`. */
  readonly inputs?: Inputs | ((cluster: MemoryCluster) => Inputs);
  readonly allow?: readonly string[];
  /** The nodes of the healthy voters at the end. */
  readonly ends: readonly string[];
  /** The nodes whose members the command asks to stop, remove or replace although they are healthy. */
  readonly takes?: readonly string[];
}

/** Those that need no scenario. */
export const ONLY_LOOKING: readonly string[] = ['preflight', 'verify'];

/** The platforms on which quorate starts and stops members. */
const MANAGED: readonly PlatformName[] = ['bcm', 'systemd', 'local'];
const ALL: readonly PlatformName[] = [...MANAGED, 'external'];
/** Those whose hosts are machines, which can be off and have certificates. */
const MACHINES: readonly PlatformName[] = ['bcm', 'systemd'];

const nodes = (...numbers: readonly number[]): string[] => numbers.map(number => `node00${number}`);
const THREE = nodes(1, 2, 3);

const powerOff =
  (...numbers: readonly number[]) =>
  (cluster: MemoryCluster): void => {
    takeAway(cluster, ...nodes(...numbers));
  };

const cutOff =
  (...numbers: readonly number[]) =>
  (cluster: MemoryCluster): void => {
    for (const node of nodes(...numbers)) cluster.machine(node).setCut(true);
  };

function fillHistory(cluster: MemoryCluster): void {
  const value = 'x'.repeat(2 ** 20);
  for (let i = 0; i < 20; i += 1) cluster.etcd.write(leadingServer(cluster), old => withKey(old, 'filling', value));
}

export const scenarios: readonly Scenario[] = [
  {
    playbook: 'add-member',
    prepare: cluster => removeNode(cluster, 'node003'),
    inputs: { node: 'node003' },
    ends: THREE,
  },
  { playbook: 'backup-member', inputs: { node: 'node003' }, ends: nodes(1, 2), takes: nodes(3) },
  {
    playbook: 'cancel-add',
    prepare: cluster => addLearner(cluster, 'node004'),
    inputs: { node: 'node004' },
    ends: THREE,
  },
  { playbook: 'compact', platforms: ALL, prepare: fillHistory, ends: THREE },
  { playbook: 'defragment', platforms: ALL, prepare: fillHistory, inputs: { full_at: 1 }, ends: THREE },
  {
    playbook: 'defragment',
    variant: 'under the alarm NOSPACE',
    prepare: async cluster => {
      await cluster.platform.configure(cluster, { 'quota-backend-bytes': String(20 * 2 ** 20) });
      await cluster.pass(30);
      fillHistory(cluster);
      cluster.write();
    },
    ends: THREE,
  },
  { playbook: 'extend-to-three', voters: 1, inputs: { nodes: THREE }, ends: THREE },
  { playbook: 'migrate-member', inputs: { from: 'node001', to: 'node004' }, ends: nodes(2, 3, 4), takes: nodes(1) },
  { playbook: 'move-leader', platforms: ALL, inputs: { away_from: 'node001' }, ends: THREE },
  { playbook: 'raise-quota', inputs: { gib: 4 }, ends: THREE },
  { playbook: 'remove-member', inputs: { node: 'node001' }, ends: nodes(2, 3), takes: nodes(1) },
  {
    playbook: 'remove-member',
    variant: 'of two',
    voters: 2,
    inputs: { node: 'node002' },
    ends: nodes(1),
    takes: nodes(2),
  },
  {
    playbook: 'renew-certificate',
    platforms: MACHINES,
    prepare: cluster => {
      for (const node of nodes(1, 3)) expireCertificateSoon(cluster, node);
    },
    ends: THREE,
  },
  {
    playbook: 'replace-failed-member',
    platforms: MACHINES,
    prepare: cutOff(3),
    inputs: { node: 'node003', replacement: 'node004' },
    ends: nodes(1, 2, 4),
  },
  {
    playbook: 'replace-failed-member',
    variant: 'on its own node, with etcd 3.5',
    version: '3.5.16',
    prepare: cluster => loseData(cluster, 'node003'),
    inputs: { node: 'node003' },
    ends: THREE,
  },
  ...['learner', 'rsync'].map(
    (way): Scenario => ({
      playbook: 'replace-online-member',
      variant: `by ${way}`,
      platforms: ['bcm'],
      inputs: cluster => ({ node: 'node003', boot: cluster.machine('node003').bootId, way }),
      allow: way === 'rsync' ? ['voters-down'] : [],
      ends: THREE,
      takes: nodes(3),
    }),
  ),
  {
    playbook: 'restart-api-server',
    platforms: MACHINES,
    apiServer: true,
    prepare: cluster => {
      cluster.hungApiServerPid = cluster.apiHost?.pids.get(API_SERVER_UNIT);
    },
    ends: THREE,
  },
  {
    playbook: 'restore-cluster',
    variant: 'with two nodes cut off',
    platforms: MACHINES,
    prepare: cutOff(2, 3),
    inputs: cluster => ({ nodes: nodes(1), lost: nodes(2, 3), snapshot: saveSnapshot(cluster) }),
    allow: ['quorum-lost', 'unseen'],
    ends: nodes(1),
  },
  {
    playbook: 'restore-cluster',
    variant: 'despite a quorum',
    inputs: cluster => ({ nodes: THREE, despite_quorum: true, snapshot: saveSnapshot(cluster) }),
    // Without BCM, the members are stopped one by one, and the first may be the leader.
    allow: ['quorum-lost', 'unseen', 'newer-data', 'leader'],
    ends: THREE,
    takes: THREE,
  },
  {
    playbook: 'restore-cluster',
    variant: 'onto new nodes, with etcd 3.6',
    version: '3.6.14',
    prepare: powerOff(2, 3),
    inputs: cluster => ({ nodes: nodes(1, 4, 5), lost: nodes(2, 3), snapshot: saveSnapshot(cluster) }),
    allow: ['quorum-lost', 'unseen'],
    ends: nodes(1, 4, 5),
  },
  {
    playbook: 'restore-member',
    prepare: async cluster => {
      await runOn(cluster, 'backup-member', { node: 'node003' });
      emptyDisk(cluster, 'node003');
    },
    inputs: { node: 'node003' },
    allow: ['voters-down'],
    ends: THREE,
  },
  { playbook: 'schedule-snapshots', platforms: ['bcm'], ends: THREE },
  { playbook: 'snapshot', platforms: ALL, ends: THREE },
  { playbook: 'snapshot-without-quorum', prepare: powerOff(2, 3), inputs: { node: 'node001' }, ends: [] },
  {
    playbook: 'start-api-servers',
    platforms: MACHINES,
    apiServer: true,
    prepare: cluster => cluster.apiHost?.stop(API_SERVER_UNIT),
    ends: THREE,
  },
  {
    playbook: 'start-cluster',
    prepare: async cluster => {
      if (cluster.platform.name !== 'bcm') {
        for (const node of THREE) await cluster.platform.retire(cluster, cluster.machine(node));
        return;
      }
      const overlays = '[{ name: kube-default-etcd, nodes: [] }]';
      const tasks = `[{ api_server: { state: stopped } }, { cmsh_overlay: { overlays: ${overlays} } }]`;
      await runOn(
        cluster,
        `- hosts: headnode\n  lowers_fault_tolerance: true\n  tasks: ${tasks}\n`,
        {},
        { allow: ['quorum-lost'] },
      );
    },
    inputs: { nodes: THREE },
    ends: THREE,
  },
  {
    playbook: 'start-member',
    prepare: cluster => stopForGood(cluster, 'node003'),
    inputs: { node: nodes(3) },
    ends: THREE,
  },
  { playbook: 'test-restore', platforms: ALL, inputs: cluster => ({ snapshot: saveSnapshot(cluster) }), ends: THREE },
  // With BCM 9, CMDaemon keeps the list, so this one finds nothing to change.
  { playbook: 'update-api-servers', platforms: ['bcm'], ends: THREE },
  {
    playbook: 'update-etcd',
    prepare: cluster => {
      for (const machine of cluster.machines) machine.installedVersion = '3.4.37';
    },
    ends: THREE,
  },
  {
    playbook: 'update-peer-url',
    prepare: cluster =>
      updateMember(cluster.etcd, leadingServer(cluster), memberOn(cluster, 'node003').id, ['https://wrong:2380']),
    inputs: { node: 'node003' },
    ends: THREE,
  },
];

export function scenariosOn(platform: PlatformName): readonly Scenario[] {
  return scenarios.filter(({ platforms = MANAGED }) => platforms.includes(platform)).map(one => ({ ...one, platform }));
}

export const titleOf = ({ playbook, variant }: Scenario): string => (variant ? `${playbook} ${variant}` : playbook);

/** A cluster in the state of a scenario, with a few keys, and the inputs of its run. */
export async function staged(
  scenario: Scenario,
  customize?: (cluster: MemoryCluster) => Promise<void>,
): Promise<{ cluster: MemoryCluster; inputs: Inputs }> {
  const cluster = await memoryCluster({ voters: 3, ...scenario });
  await customize?.(cluster);
  for (let i = 0; i < 3; i += 1) cluster.write();
  const inputs = typeof scenario.inputs === 'function' ? scenario.inputs(cluster) : (scenario.inputs ?? {});
  await scenario.prepare?.(cluster);
  await cluster.pass(10);
  return { cluster, inputs };
}
