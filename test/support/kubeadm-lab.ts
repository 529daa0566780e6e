// A practice cluster with a real control plane, seen by kubectl and plain etcdctl.
import { describe, expect } from 'vitest';
import { hasKubernetes } from '../../scripts/kubernetes.ts';
import type { StatusReport } from '../../src/diagnosis/report.ts';
import { nodesUpTo } from '../../src/stage/stage.ts';
import { describeOnLab, type TestLab } from './lab.ts';
import { addressOf, runPlaybook, until } from './runs.ts';
import { etcdctlAt, votersAt } from './systemd-lab.ts';

/** A suite that needs the practice cluster and the programs of Kubernetes. */
export function describeWithKubernetes(title: string, suite: () => void): void {
  describe.runIf(hasKubernetes() || process.env.CI === 'true')('with Kubernetes', () => describeOnLab(title, suite));
}

/** Runs kubectl on the head node against the API server on `node`, and returns its output. */
export const kubectlAt = (lab: TestLab, node: string, ...words: string[]): Promise<string> =>
  lab.must('headnode', ['kubectl', `--server=https://${addressOf(node)}:6443`, ...words]);

export async function configMapsAt(lab: TestLab, node: string): Promise<readonly string[]> {
  return (await kubectlAt(lab, node, 'get', 'configmaps', '--output=jsonpath={.items[*].metadata.name}')).split(' ');
}

/** Lists the tokens, and the certificates that `kubeadm init` has uploaded, with the token that they belong to. */
export function secretsAt(lab: TestLab, node: string): Promise<string> {
  const columns = 'NAME:.metadata.name,OWNER:.metadata.ownerReferences[*].name,KEY:.data.sa\\.pub';
  return kubectlAt(lab, node, 'get', 'secrets', '--namespace=kube-system', `--output=custom-columns=${columns}`);
}

export async function untilApiServerIsReady(lab: TestLab, node: string): Promise<void> {
  const ask = ['kubectl', `--server=https://${addressOf(node)}:6443`, 'get', '--raw=/readyz'];
  await until(`the API server on ${node} is ready`, async () => (await lab.exec('headnode', ask)).exitCode === 0);
}

const CLIENT = ['/opt/quorate-node', '/opt/quorate/test/support/kubernetes-client.ts'];
const KEYS = '/registry/configmaps/default/';
/** This leaves time for an election, and for the client's timeouts at the API servers that are down. */
const LONGEST_PAUSE_MS = 15_000;

/**
 * Runs `work` while a client creates objects through the API servers. Kubernetes must keep serving it, and afterwards the members must
 * be exactly these `voters`, each of which has all objects.
 */
export async function whileCreating(
  lab: TestLab,
  voters: readonly string[],
  work: () => Promise<unknown>,
): Promise<void> {
  const created = await createDuring(lab, work);
  await expectObjects(lab, voters, created);
  const pauses = created.map(({ atMs }, i) => atMs - (created[i - 1]?.atMs ?? atMs));
  expect(Math.max(...pauses), 'the longest pause of Kubernetes').toBeLessThan(LONGEST_PAUSE_MS);
}

interface Created {
  readonly name: string;
  readonly atMs: number;
}

/** Returns the acknowledged objects. The first was created before `work` began, and the last after it ended. */
async function createDuring(lab: TestLab, work: () => Promise<unknown>): Promise<readonly Created[]> {
  const unit = `client-${Date.now()}`;
  const log = `/root/${unit}.log`;
  const read = async (): Promise<Created[]> => {
    const lines = (await lab.exec('headnode', ['cat', log])).stdout.matchAll(/^(\d+) (.+)$/gm);
    return [...lines].map(([, time, name = '']) => ({ name, atMs: Number(time) }));
  };
  const untilCreatedAfter = (ms: number) =>
    until('the client creates an object', async () => (await read()).some(({ atMs }) => atMs > ms));
  const start = ['systemd-run', `--unit=${unit}`, `--property=StandardOutput=file:${log}`];
  await lab.must('headnode', [...start, ...CLIENT, unit, ...nodesUpTo(5).map(addressOf)]);
  try {
    await untilCreatedAfter(0);
    await work();
    await untilCreatedAfter(Date.now());
  } finally {
    await lab.exec('headnode', ['systemctl', 'stop', unit]);
  }
  return await read();
}

async function expectObjects(lab: TestLab, voters: readonly string[], created: readonly Created[]): Promise<void> {
  const missingFrom = (names: readonly string[]) => created.filter(({ name }) => !names.includes(name));
  for (const node of voters) {
    expect(await votersAt(lab, node)).toEqual(voters);
    const keys = await etcdctlAt(lab, node, 'get', KEYS, '--prefix', '--keys-only');
    expect(missingFrom(keys.replaceAll(KEYS, '').split('\n')), `etcd on ${node}`).toEqual([]);
    expect(missingFrom(await configMapsAt(lab, node)), `the API server on ${node}`).toEqual([]);
  }
}

/** Runs a script of `test/support/kubeadm` on a host. */
export function runScript(lab: TestLab, host: string, name: string, ...words: string[]): Promise<string> {
  return lab.must(host, ['sh', '-e', `/opt/quorate/test/support/kubeadm/${name}.sh`, ...words]);
}

/** Returns the report of `quorate status` on the head node. */
export async function statusOf(lab: TestLab, ...words: string[]): Promise<StatusReport> {
  return JSON.parse((await lab.exec('headnode', ['quorate', 'status', '--json', ...words])).stdout);
}

/** Runs a playbook that must fail for this reason, without restarting etcd on any of the three nodes. */
export async function expectRefusal(lab: TestLab, words: readonly string[], reason: string | RegExp): Promise<void> {
  const pids = () =>
    Promise.all(nodesUpTo(3).map(async node => (await lab.exec(node, ['pgrep', '-x', 'etcd'])).stdout));
  const before = await pids();
  const { exitCode, said } = await runPlaybook(lab, words);
  expect(said).toMatch(reason);
  expect(exitCode).not.toBe(0);
  expect(await pids()).toEqual(before);
}
