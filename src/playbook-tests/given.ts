// Brings a healthy cluster into the state that a test describes.
import type { Json } from '../core/value.ts';
import { bootOf, leaderNode, must, serves, statusAt } from '../stage/by-hand.ts';
import type { Inputs, Stage } from '../stage/stage.ts';
import { faultsOf, type TestCase } from './cases.ts';
import { TestFailure } from './problem.ts';

/** Matches an input such as `{{ given.leader }}`, which is replaced by a value from the prepared cluster. */
export const PLACEHOLDER = /^\{\{ *given\.([\w.]+) *\}\}$/;

export const GIVEN_VALUES: Readonly<Record<string, (stage: Stage, host: string) => Promise<Json>>> = {
  leader: async stage => (await leaderNode(stage, await servingNode(stage))) ?? '',
  revision: async stage => (await statusAt(stage, await servingNode(stage))).header.revision,
  snapshot: async stage => `${stage.backupDirectory}/etcd-by-hand`,
  boot_id: bootOf,
};

/** Sets up the test's files, services and faults, and returns the inputs of the run. */
export async function prepareCluster(stage: Stage, { test, nodes }: TestCase): Promise<Inputs> {
  const { files = {}, services = [] } = test.given ?? {};
  for (const node of nodes) {
    for (const [path, text] of Object.entries(files)) await putFile(stage, node, path, text);
    for (const service of services) await startService(stage, node, service);
  }
  for (const { name, fault, node } of faultsOf(test))
    await explained(`the fault ${name} cannot be caused`, fault.strike(stage, node));
  const inputs = Object.entries(test.run.inputs ?? {}).map(async ([name, value]) => [
    name,
    await explained(`the input ${name} cannot be determined`, filledIn(stage, value)),
  ]);
  return Object.fromEntries(await Promise.all(inputs));
}

async function putFile(stage: Stage, node: string, path: string, text: string): Promise<void> {
  if (path.endsWith('/')) {
    await must(stage, node, 'mkdir', '-p', '--', path);
    return;
  }
  await stage.writeFile(node, path, text);
  if (text.startsWith('#!') || /\/s?bin\/[^/]+$/.test(path)) await must(stage, node, 'chmod', '0755', '--', path);
}

async function startService(stage: Stage, node: string, name: string): Promise<void> {
  const unit = '[Service]\nExecStart=/bin/sleep infinity\n\n[Install]\nWantedBy=multi-user.target\n';
  await stage.writeFile(node, `${stage.unitFolder(node)}/${name}.service`, unit);
  await must(stage, node, 'systemctl', 'daemon-reload');
  await must(stage, node, 'systemctl', 'enable', '--now', name);
}

async function filledIn(stage: Stage, value: Json): Promise<Json> {
  if (typeof value !== 'string') return value;
  const [name = '', host = ''] = PLACEHOLDER.exec(value)?.[1]?.split('.') ?? [];
  return (await GIVEN_VALUES[name]?.(stage, host)) ?? value;
}

async function servingNode(stage: Stage): Promise<string> {
  for (const node of stage.members) if (await serves(stage, node)) return node;
  throw new Error('no member serves');
}

async function explained<T>(what: string, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    const hint = 'faults strike in their order, so put those first that need a quorum or a running host';
    throw new TestFailure({ message: `${what}: ${error.message.trim()}`, hint });
  }
}
