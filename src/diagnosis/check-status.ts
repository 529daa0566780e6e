// Runs one status check of a cluster, from gathering the evidence to updating the stored record.

import { runIn } from '../core/commands/choice.ts';
import { Unreachable } from '../core/failure.ts';
import type { Probe } from '../core/host.ts';
import { UNKNOWN_CLUSTER } from '../core/survey/cluster-memory.ts';
import { revisionOf, votersOf } from '../etcd/model/cluster.ts';
import { runningLosers } from '../etcd/model/histories/decide.ts';
import {
  hostsToRecord,
  learnerHostsAfter,
  survivorsBeside,
  withoutUnsavedData,
} from '../etcd/model/histories/unsaved.ts';
import { lastingShutdowns } from '../etcd/model/shutdowns.ts';
import { SnapshotChecks } from '../facts/snapshots/snapshot-checks.ts';
import { supports } from '../platforms/registry.ts';
import { healthyStateOf, listedAt } from './checks/clues/changes.ts';
import { nextMismatchRecord } from './checks/data.ts';
import { isSplitOpen } from './checks/split/histories.ts';
import { hasFoundersData } from './checks/started-empty.ts';
import type { SiteInputs } from './commands.ts';
import { type Diagnosis, diagnose } from './diagnose.ts';
import { isUpdaterMissing } from './evidence/clients.ts';
import { readHostClues } from './evidence/host-clues.ts';
import type { EmptyStart, Memory } from './evidence/memory.ts';
import { samplesToKeep } from './evidence/metrics.ts';
import { type EvidenceSources, type GatheredEvidence, readSituation } from './evidence/read-situation.ts';
import { showsItsDisk } from './evidence/recovery/unsaved-data.ts';
import { isUnchanged, withSurroundings } from './evidence/survey-surroundings.ts';
import { isMalfunction } from './finding.ts';
import type { RepairStep } from './plan/planner.ts';
import { updatesApiServers } from './plan/updater.ts';
import type { Recording } from './recording/recording.ts';
import { reportOf, type StatusReport, statusReport } from './report.ts';
import type { HealthyState, NodeState, PlacedCluster, Situation } from './situation.ts';

export interface StatusCheck extends Pick<GatheredEvidence, 'failure'> {
  readonly recording: Recording;
  readonly report: StatusReport;
  /** The record to store for the next status check. */
  readonly memory: Memory;
  /** True if that record has the present state of the cluster, which needs a quorum and no doubt about the data. */
  readonly isSettled: boolean;
}

export interface StatusCheckOptions extends EvidenceSources {
  /** Called with the provisional report, before its plan waits for the checksum of a large snapshot. */
  readonly onVerifying?: ((report: StatusReport, path: string) => void) | undefined;
  /** Monitoring needs the verdict in time, and never waits for that checksum. */
  readonly isForMonitoring?: boolean;
}

/** `isThorough` also gathers the evidence that no check needs, although the cluster is healthy and unchanged. */
export async function checkStatus(
  probe: Probe,
  surroundings: StatusCheckOptions,
  site: SiteInputs,
  isThorough = false,
): Promise<StatusCheck> {
  const checks = new SnapshotChecks();
  for (;;) {
    const { steps, ...look } = await lookOnce(probe, surroundings, site, { isThorough, checks });
    const { report, recording } = look;
    const { backups } = recording.situation;
    const path = checks.postponedPath;
    if (!backups || path === undefined || surroundings.isForMonitoring || !mayRestoreSnapshot(steps, path, site))
      return look;
    surroundings.onVerifying?.(report, path);
    if (!(await checks.isPostponedIntact())) continue;
    const situation = { ...recording.situation, backups: { ...backups, isUnverified: undefined } };
    const verified = { ...recording, situation };
    return { ...look, recording: verified, report: statusReport(situation, site, recording.atMs) };
  }
}

/** True if a step restores the snapshot, offers to do so, or leaves the restore to the user. */
function mayRestoreSnapshot(steps: readonly RepairStep[], path: string, { cluster }: SiteInputs): boolean {
  const commands = steps.flatMap(step => [step, ...(step.choices ?? [])]).map(({ command }) => runIn(command));
  const isByHand = !supports(cluster, 'restore-cluster') && steps.some(({ isLast }) => isLast);
  return isByHand || commands.some(run => run?.inputs?.snapshot === path);
}

const allSteps = ({ steps, fallback }: Diagnosis): readonly RepairStep[] => [...steps, ...(fallback?.steps ?? [])];

async function lookOnce(
  probe: Probe,
  surroundings: StatusCheckOptions,
  site: SiteInputs,
  { isThorough, checks }: { readonly isThorough: boolean; readonly checks: SnapshotChecks },
): Promise<StatusCheck & { readonly steps: readonly RepairStep[] }> {
  const askedMs = probe.clock.now();
  const {
    situation: gathered,
    readings,
    failure,
    apiServers,
    examinedHosts,
  } = await readSituation(probe, surroundings, checks);
  const atMs = probe.clock.now();
  const first = diagnose(gathered, site, atMs);
  const isHealthy = !first.findings.some(isMalfunction);
  const isBrief = isHealthy && !isThorough && isUnchanged(gathered, askedMs);
  const needsUpdater = allSteps(first).some(({ command }) => updatesApiServers(runIn(command), gathered));
  const [nodes, closerLooks, lacksUpdater] = await Promise.all([
    isBrief ? gathered.nodes : withSurroundings(probe, gathered.nodes),
    isHealthy ? undefined : readHostClues(probe, gathered),
    needsUpdater ? isUpdaterMissing(probe, apiServers) : undefined,
  ]);
  const situation = { ...gathered, nodes, lacksUpdater, ...(closerLooks && { closerLooks }) };
  const diagnosis = isBrief && !lacksUpdater ? first : diagnose(situation, site, atMs);
  const why = failure && (failure instanceof Unreachable ? 'unreachable' : 'failed');
  const recording: Recording = { situation, site, atMs, failure: why };
  const looked = { recording, report: reportOf(diagnosis, situation, site), failure, steps: allSteps(diagnosis) };

  const { memory: stored } = await surroundings.records;
  // Monitoring must not use up the one report of lost data.
  const { emptiedHosts = [] } = situation;
  const unreported = surroundings.isForMonitoring ? emptiedHosts : [];
  const memory = { ...stored, ...withoutUnsavedData(stored, emptiedHosts) };
  const { cluster } = situation;
  const present = healthyStateOf(situation, askedMs);
  const course = {
    firstSeen: diagnosis.findings.map(({ kind, node, sinceMs = askedMs }) => ({ kind, node, atMs: sinceMs })),
    onset: isHealthy ? undefined : (memory.onset ?? present),
    splitHosts: hostsOfOpenSplit(situation, memory, examinedHosts),
    ...unsavedData(situation, memory, unreported),
  };
  const unsettled = { ...course, emptyStart: emptyStartIn(situation) ?? memory.emptyStart };
  // After a data loss, keep the record of the original data, however often the damaged cluster is checked.
  if (diagnosis.loss) return { ...looked, memory: { ...memory, ...unsettled, loss: diagnosis.loss }, isSettled: true };
  const isDoubted = isSplitOpen(situation) || diagnosis.findings.some(({ kind }) => DOUBTS.includes(kind));
  if (!cluster?.linearizable || isDoubted)
    return { ...looked, memory: { ...withoutNewCluster(memory, situation), ...unsettled }, isSettled: false };
  const samples = readings.flatMap(reading => samplesToKeep(reading, memory.samples, isHealthy));
  const isWhole = situation.nodes.every(({ unread = [] }) => unread.length === 0);
  const lastHealthy = isHealthy && isWhole ? renewed(memory.lastHealthy, present, isBrief) : memory.lastHealthy;
  const sound = soundMemory(memory, { ...situation, cluster }, askedMs);
  return { ...looked, memory: { ...sound, ...course, samples, lastHealthy }, isSettled: true };
}

/**
 * Until a split is over, a run must look at all its hosts before it trusts the cluster that answers. A host that was not
 * examined may still have its side.
 */
function hostsOfOpenSplit(situation: Situation, { splitHosts = [] }: Memory, examinedHosts: readonly string[]) {
  const { histories = [] } = situation;
  const isOpen = isSplitOpen(situation) || runningLosers(histories).length > 0;
  const found = isOpen ? histories.flatMap(({ cluster }) => cluster.hosts) : [];
  const hosts = [...new Set([...found, ...splitHosts.filter(name => !examinedHosts.includes(name))])];
  return hosts.length > 0 ? hosts : undefined;
}

function unsavedData(situation: Situation, record: Memory, unreported: readonly string[]) {
  const hosts = [...(situation.unsavedHosts ?? []), ...unreported];
  const cluster = isSplitOpen(situation) ? undefined : situation.cluster;
  return {
    unsavedHosts: hosts.length > 0 ? hosts : undefined,
    survivorHosts: survivorsBeside(hosts, { record, cluster }),
    learnerHosts: cluster?.linearizable ? learnerHostsAfter(cluster, record) : record.learnerHosts,
  };
}

function emptyStartIn({ cluster, olderData }: Situation): EmptyStart | undefined {
  const [newest] = olderData?.found ?? [];
  if (!cluster || !olderData || !newest) return undefined;
  return { clusterId: cluster.id, foundedMs: olderData.foundedMs, olderRevision: newest.revision };
}

/**
 * A run records the first cluster that it sees. If that has started empty in place of an older one, the record would make
 * the return to the older data look like a loss.
 */
function withoutNewCluster(memory: Memory, { olderData }: Situation): Memory {
  if (!olderData?.found.length || memory.seen.atMs < olderData.foundedMs) return memory;
  return { ...memory, ...UNKNOWN_CLUSTER, acceptedMs: memory.acceptedMs, identity: undefined };
}

/** After a brief check, the hosts are as they were stored, and only the time is new. */
const renewed = (stored: HealthyState | undefined, present: HealthyState, isBrief: boolean): HealthyState =>
  stored && isBrief ? { ...stored, atMs: present.atMs, listedMs: listedAt(stored) } : present;

const DOUBTS: readonly string[] = ['started-empty', 'empty-members-run', 'cluster-undecided'];

/** Returns the record to store after checking a cluster that has a quorum and the correct data. */
function soundMemory(memory: Memory, situation: Situation & { readonly cluster: PlacedCluster }, atMs: number): Memory {
  const { cluster, nodes, hashes = [], identity, loss } = situation;
  const dispute = nextMismatchRecord(situation);
  const voters = votersOf(cluster.members).length;
  const isVerified = dispute === undefined && (voters === 1 || hashes.length === voters);
  const hasMember = ({ name }: NodeState): boolean => cluster.members.some(({ node }) => node === name);
  const hosts = nodes.filter(hasMember).map(({ name, address }) => ({ name, address }));
  const mayHaveFoundersData = (node: NodeState): boolean => !showsItsDisk(node) || hasFoundersData(node, loss);
  return {
    seen: { clusterId: cluster.id, revision: revisionOf(cluster), atMs },
    memberIds: cluster.members.map(({ id }) => id),
    hosts: hostsToRecord(cluster, hosts, memory),
    acceptedMs: memory.acceptedMs,
    givenUpIds: memory.givenUpIds,
    keptHosts: memory.keptHosts,
    protectedHosts: memory.protectedHosts,
    shutdowns: lastingShutdowns(memory, cluster, atMs),
    verifiedMs: isVerified ? atMs : memory.verifiedMs,
    identity: identity && 'value' in identity.identity ? identity.identity.value : memory.identity,
    restore: memory.restore?.clusterId === cluster.id ? memory.restore : undefined,
    // Keep the record of a repaired data loss as long as any member may still hold data from the accidentally
    // founded cluster.
    loss: nodes.some(mayHaveFoundersData) ? loss : undefined,
    samples: memory.samples,
    dispute,
  };
}
