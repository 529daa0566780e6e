// The usual run of each of the article's procedures that changes the members.
import { type ClusterOptions, type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { loseData } from '../../support/changes-by-hand.ts';
import { type Inputs, type MemoryRun, runOn } from '../../support/memory-cluster/runs.ts';

interface Procedure {
  readonly cluster: ClusterOptions;
  inputs(cluster: MemoryCluster): Inputs;
  /** Gives the procedure its work. */
  prepare?(cluster: MemoryCluster): Promise<unknown>;
}

// Their shared steps run under systemd, which costs half as much as BCM.
const PROCEDURES = {
  'extend-to-three': {
    cluster: { platform: 'systemd', voters: 2 },
    inputs: () => ({ nodes: ['node001', 'node002', 'node003'] }),
  },
  'add-member': { cluster: { platform: 'systemd', voters: 2 }, inputs: () => ({ node: 'node003' }) },
  'remove-member': { cluster: { platform: 'systemd', voters: 4 }, inputs: () => ({ node: 'node004' }) },
  'migrate-member': { cluster: { platform: 'systemd', voters: 3 }, inputs: () => ({ from: 'node003', to: 'node004' }) },
  'replace-failed-member': {
    cluster: { platform: 'systemd', voters: 3 },
    prepare: cluster => loseData(cluster, 'node003'),
    inputs: () => ({ node: 'node003', replacement: 'node004' }),
  },
  'replace-online-member': {
    cluster: { voters: 3 },
    inputs: cluster => ({ node: 'node003', boot: cluster.machine('node003').bootId }),
  },
  'backup-member': { cluster: { voters: 3 }, inputs: () => ({ node: 'node003' }) },
  'restore-member': {
    cluster: { voters: 3 },
    prepare: cluster => runOn(cluster, 'backup-member', { node: 'node003' }),
    inputs: () => ({ node: 'node003' }),
  },
} as const satisfies Readonly<Record<string, Procedure>>;

export type ProcedureName = keyof typeof PROCEDURES;

interface RunChoices {
  readonly at?: AtMoment;
  /** These replace the usual inputs. */
  readonly inputs?: Inputs;
  readonly allow?: readonly string[];
  /** True if an unfinished run has had the same inputs. */
  readonly repeated?: boolean;
}

export interface StagedProcedure {
  readonly cluster: MemoryCluster;
  run(choices?: RunChoices): Promise<MemoryRun>;
}

/** Makes a cluster with a key, in which the procedure has its usual work to do. */
export async function stage(name: ProcedureName, options: Partial<ClusterOptions> = {}): Promise<StagedProcedure> {
  const procedure: Procedure = PROCEDURES[name];
  const cluster = await memoryCluster({ ...procedure.cluster, ...options });
  cluster.write();
  await procedure.prepare?.(cluster);
  // BCM restarts the other voters before the restored one is back.
  const usualRisks = name === 'restore-member' ? ['voters-down'] : [];
  return {
    cluster,
    run: ({ at, inputs, allow = usualRisks, repeated } = {}) =>
      runOn(cluster, name, { ...procedure.inputs(cluster), ...inputs }, { at, allow, repeated }),
  };
}
