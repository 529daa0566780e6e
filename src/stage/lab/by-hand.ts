import { mustReadRecord } from '../../lab/record.ts';
import { etcdClusterOf } from '../../lab/site/traits.ts';
import { until } from '../by-hand.ts';
import { etcdctlArgv, type LabDriver, succeeded } from './driver.ts';

/** Runs commands of cmsh in batch mode, and returns its output whatever the exit status is. */
export async function cmsh(lab: LabDriver, commands: string): Promise<string> {
  const { stdout } = await lab.exec('headnode', ['cmsh', '-n', '-q', '--hide-events', '-c', commands]);
  return stdout;
}

/** The name of the overlay of the members. */
export async function overlayOf(lab: LabDriver): Promise<string> {
  return `${etcdClusterOf((await mustReadRecord(lab.paths, lab.name)).site)}-etcd`;
}

export const addressOf = (node: string): string => `10.141.0.${Number(node.slice(4))}`;

export async function isActive(lab: LabDriver, node: string): Promise<boolean> {
  return (await lab.exec(node, ['systemctl', 'is-active', 'etcd'])).stdout.trim() === 'active';
}

/** Waits until each of these members answers a linearizable read itself. */
export async function waitUntilServing(lab: LabDriver, nodes: readonly string[]): Promise<void> {
  const answers = async (node: string) => (await lab.exec(node, etcdctlArgv('endpoint health'))).exitCode === 0;
  for (const node of nodes) await until(lab, `${node} serves`, () => answers(node));
}

/**
 * Runs the commands of section 6.3 of the vendor's article. BCM then starts a learner called `name`, and restarts all
 * voters.
 */
export async function startLearnerByHand(
  lab: LabDriver,
  node: string,
  voters: readonly string[],
  name = '$hostname',
): Promise<void> {
  const overlay = await overlayOf(lab);
  const settings = `set priority 510; set allheadnodes no; set nodes ${node}; clear categories`;
  await cmsh(
    lab,
    `configurationoverlay; clone ${overlay} ${overlay}-learners; ${settings}; roles; use etcd::host;` +
      ` append options "--initial-cluster-state=existing"; set membername ${name}; commit`,
  );
  await until(lab, `${node} runs`, () => isActive(lab, node));
  await waitUntilServing(lab, voters);
}

/** Switches a node off, empties its disk and switches it on again, so that BCM starts etcd without data. */
export async function replaceDisk(lab: LabDriver, node: string): Promise<void> {
  for (const fault of ['power-off', 'wipe', 'power-on']) succeeded(await lab.lab('fault', fault, node));
}
