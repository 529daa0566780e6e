// The scenarios on the in-memory cluster.

import { PLATFORM_NAMES, type PlatformName } from '../../src/core/cluster.ts';
import { type ClusterOptions, type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { type Inputs, MANAGED } from '../../src/stage/stage.ts';
import { stageOn } from '../support/memory-cluster/runs.ts';
import { prepare, type Scenario } from './scenario.ts';
import { PLAYBOOKS, usualScenarios } from './scenarios.ts';

export const runsOn = ({ platforms = MANAGED }: Scenario, platform: PlatformName): boolean =>
  platforms.includes(platform);

/** The in-memory cluster has five nodes. */
export const fitsInMemory = ({ inputs }: Scenario): boolean => !JSON.stringify(inputs ?? {}).includes('node006');

/** The usual scenario of each playbook, with the first platform that has it. That is BCM for most of them. */
export const onceEach: ReadonlyMap<Scenario, PlatformName> = new Map(
  PLAYBOOKS.flatMap(playbook => {
    const scenario = usualScenarios.find(one => one.playbook === playbook && fitsInMemory(one));
    const platform = scenario && PLATFORM_NAMES.find(name => runsOn(scenario, name));
    return scenario && platform ? [[scenario, platform] as const] : [];
  }),
);

/** A healthy cluster for the scenario, with a few keys. */
export async function clusterFor(scenario: Scenario, options: Partial<ClusterOptions> = {}): Promise<MemoryCluster> {
  const { members: voters, version, apiServer } = scenario;
  const cluster = await memoryCluster({ voters, version, apiServer, ...options });
  for (let i = 0; i < 3; i += 1) cluster.write();
  return cluster;
}

/** A cluster in the state of the scenario, and the inputs of its run. */
export async function staged(
  scenario: Scenario,
  platform: PlatformName = 'bcm',
): Promise<{ cluster: MemoryCluster; inputs: Inputs }> {
  const cluster = await clusterFor(scenario, { platform });
  const inputs = await prepare(stageOn(cluster), scenario);
  await cluster.pass(10);
  return { cluster, inputs };
}
