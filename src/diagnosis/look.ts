// Runs one status check of a cluster, from gathering the evidence to updating the stored record.

import type { Probe } from '../core/host.ts';
import { revisionOf, votersOf } from '../etcd/model/cluster.ts';
import { healthyStateOf } from './checks/clues/changes.ts';
import { disputeAfter } from './checks/data.ts';
import { hasFoundersData } from './checks/started-empty.ts';
import type { SiteInputs } from './commands.ts';
import { type Diagnosis, diagnose } from './diagnose.ts';
import { lookCloser } from './evidence/closer-look.ts';
import type { Memory } from './evidence/memory.ts';
import { samplesToKeep } from './evidence/metrics.ts';
import { type Gathered, readSituation, type Surroundings } from './evidence/read-situation.ts';
import { isMalfunction } from './finding.ts';
import { reportOf, type StatusReport } from './report.ts';
import type { NodeState, PlacedCluster, Situation } from './situation.ts';

export interface Look extends Pick<Gathered, 'failure'> {
  readonly report: StatusReport;
  /** The record to store for the next status check. */
  readonly memory: Memory;
}

export async function lookAt(probe: Probe, surroundings: Surroundings, site: SiteInputs): Promise<Look> {
  const askedMs = probe.clock.now();
  const { situation, readings, bcmVersion, failure } = await readSituation(probe, surroundings);
  const otherClusters = probe.clusters.slice(1).map(({ name }) => name);
  const diagnosis = await diagnoseClosely(probe, situation, site);
  const report = reportOf(diagnosis, situation, site, { bcmVersion, otherClusters });
  const { memory } = await surroundings.records;
  const { cluster } = situation;
  // After a data loss, keep the record of the original data, however often the damaged cluster is checked.
  if (diagnosis.loss) return { report, failure, memory: { ...memory, loss: diagnosis.loss } };
  const isDoubted = report.causes.some(({ kind }) => DOUBTS.includes(kind));
  if (!cluster?.linearizable || isDoubted) return { report, failure, memory };
  const isHealthy = !diagnosis.findings.some(isMalfunction);
  const samples = readings.flatMap(reading => samplesToKeep(reading, memory.samples, isHealthy));
  const lastHealthy = isHealthy ? healthyStateOf(situation, askedMs) : memory.lastHealthy;
  return { report, memory: { ...soundMemory(memory, { ...situation, cluster }, askedMs), samples, lastHealthy } };
}

/** Looks for further clues if the first diagnosis finds a malfunction. A healthy cluster is spared that work. */
async function diagnoseClosely(probe: Probe, situation: Situation, site: SiteInputs): Promise<Diagnosis> {
  const nowMs = probe.clock.now();
  const first = diagnose(situation, site, nowMs);
  if (!first.findings.some(isMalfunction)) return first;
  return diagnose({ ...situation, closerLooks: await lookCloser(probe, situation) }, site, nowMs);
}

const DOUBTS: readonly string[] = ['started-empty', 'empty-members-run', 'cluster-undecided'];

/** Returns the record to store after checking a cluster that has a quorum and the correct data. */
function soundMemory(memory: Memory, situation: Situation & { readonly cluster: PlacedCluster }, atMs: number): Memory {
  const { cluster, nodes, hashes = [], identity, loss } = situation;
  const dispute = disputeAfter(situation);
  const voters = votersOf(cluster.members).length;
  const isVerified = dispute === undefined && (voters === 1 || hashes.length === voters);
  const hasMember = ({ name }: NodeState): boolean => cluster.members.some(({ node }) => node === name);
  return {
    seen: { clusterId: cluster.id, revision: revisionOf(cluster), atMs },
    memberIds: cluster.members.map(({ id }) => id),
    hosts: nodes.filter(hasMember).map(({ name, address }) => ({ name, address })),
    acceptedMs: memory.acceptedMs,
    verifiedMs: isVerified ? atMs : memory.verifiedMs,
    identity: identity && 'value' in identity.identity ? identity.identity.value : memory.identity,
    restore: memory.restore?.clusterId === cluster.id ? memory.restore : undefined,
    // Keep the record of a repaired data loss as long as any member still holds data from the accidentally founded
    // cluster.
    loss: nodes.some(node => hasFoundersData(node, loss)) ? loss : undefined,
    samples: memory.samples,
    dispute,
  };
}
