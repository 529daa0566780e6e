// A practice cluster without BCM, seen by plain etcdctl.
import { expect } from 'vitest';
import { clientUrlOf, tlsOptions } from '../../src/lab/client.ts';
import { hostOf, mustReadRecord } from '../../src/lab/record.ts';
import { succeeded, type TestLab } from './lab.ts';
import { type LabRun, runPlaybook } from './runs.ts';

/** The options with which etcdctl on the head node reaches the member on `node`. */
export async function accessTo(lab: TestLab, node: string): Promise<readonly string[]> {
  const record = await mustReadRecord(lab.paths, lab.name);
  return [
    `--endpoints=${clientUrlOf(record, hostOf(record, node))}`,
    ...tlsOptions(record, hostOf(record, 'headnode')),
  ];
}

/** Runs etcdctl on the head node against the member on `node`, and returns its output. */
export async function etcdctlAt(lab: TestLab, node: string, ...words: string[]): Promise<string> {
  return await lab.must('headnode', ['etcdctl', ...(await accessTo(lab, node)), ...words]);
}

/** The nodes of the started voters, by their addresses. Any other member is its whole line. */
export async function votersAt(lab: TestLab, node: string): Promise<readonly string[]> {
  const lines = (await etcdctlAt(lab, node, 'member', 'list')).trim().split('\n');
  return lines.map(line => line.replace(/^\w+, started, .*10\.141\.0\.(\d):2379, false$/, 'node00$1')).sort();
}

/** Runs a playbook that must succeed. */
export async function mustRun(lab: TestLab, ...words: string[]): Promise<LabRun> {
  const run = await runPlaybook(lab, words);
  expect(run.exitCode, run.said).toBe(0);
  return run;
}

/** Runs `work` while a client writes, none of whose acknowledged writes may be lost. */
export async function whileWriting(lab: TestLab, work: () => Promise<unknown>): Promise<void> {
  succeeded(await lab.lab('writer', 'start'));
  try {
    await work();
  } finally {
    await lab.lab('writer', 'stop');
  }
  const report = JSON.parse(succeeded(await lab.lab('writer', 'check', '--json')).stdout);
  expect(report).toMatchObject({ lost: 0, hashesEqual: true });
  expect(report.acknowledged).toBeGreaterThan(0);
}

export async function newestSnapshot(lab: TestLab, node: string): Promise<string> {
  return (await lab.must(node, ['sh', '-c', 'ls -t /var/backups/etcd/etcd-*[0-9] | head -n 1'])).trim();
}
