// Changes the record that `status` keeps of an in-memory cluster.
import { acceptCluster } from '../../../src/diagnosis/evidence/accept.ts';
import { memoryText } from '../../../src/diagnosis/evidence/memory.ts';
import type { StatusReport } from '../../../src/diagnosis/report.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { probeOn, statusOn } from './status.ts';

/** Replaces the record that `status` keeps of the cluster with the given file contents. */
export function rememberFor(cluster: MemoryCluster, text: string): void {
  cluster.storedRecord = text;
}

/** Discards all records, as if quorate now ran on a machine that has never seen the cluster. */
export function forgetCluster(cluster: MemoryCluster): void {
  cluster.storedRecord = '';
  cluster.journals.clear();
}

/** Simulates `quorate status --accept [HOST]`. */
export async function acceptOn(cluster: MemoryCluster, host?: string): Promise<StatusReport> {
  const { probe, running } = probeOn(cluster);
  const accepting = acceptCluster(probe, host);
  await running.until(accepting);
  cluster.storedRecord = memoryText(await accepting);
  return await statusOn(cluster);
}
