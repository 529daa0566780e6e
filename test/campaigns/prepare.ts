import { healthyAtEnd, prepare, type Scenario } from '../playbooks/scenario.ts';
import { PLAYBOOKS, scenarioFor } from '../playbooks/scenarios.ts';
import { succeeded, type TestLab } from '../support/lab.ts';
import { labStage, wordsOf } from '../support/stage/lab-stage.ts';

export const MEMBERS = 3;

/** Which of a lab's states the scenarios begin with. */
export const BASE = 'base';

/** A campaign cannot judge these: they leave no quorum or a host off, begin with no member, or change the programs or the API server of the lab. */
const LEFT_OUT = [
  'snapshot-without-quorum',
  'shut-down-member',
  'start-cluster',
  'start-api-servers',
  'update-etcd',
  'test-restore',
  'rotate-authority',
];

export const campaignPlaybooks: readonly string[] = PLAYBOOKS.filter(playbook => !LEFT_OUT.includes(playbook));

export function scenarioOf(playbook: string): Scenario {
  const scenario = campaignPlaybooks.includes(playbook) ? scenarioFor(playbook, MEMBERS) : undefined;
  if (!scenario) throw new Error(`there is no scenario ${playbook}; there are ${campaignPlaybooks.join(', ')}`);
  return scenario;
}

/** False if a playbook begins with a majority lost, so that nothing can be written until it has reached its goal. */
export const beginsWithQuorum = (playbook: string): boolean => !scenarioOf(playbook).withoutClient;

/** True if a client's writes can be checked at the end: not after a return to a snapshot, nor if a member is left stopped. */
export const keepsWrites = (playbook: string): boolean =>
  beginsWithQuorum(playbook) && scenarioOf(playbook).running === undefined;

/**
 * Brings the cluster into a scenario's initial state. Returns the arguments of its run, and a node that can be queried
 * afterwards.
 */
export async function prepared(
  lab: TestLab,
  playbook: string,
): Promise<{ readonly words: readonly string[]; readonly asked: string }> {
  const scenario = scenarioOf(playbook);
  succeeded(await lab.lab('restore', BASE));
  const inputs = await prepare(await labStage(lab), scenario);
  return { words: wordsOf(playbook, inputs, scenario.allow), asked: healthyAtEnd(scenario)[0] ?? 'node001' };
}
