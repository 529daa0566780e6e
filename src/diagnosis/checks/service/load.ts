// Describes who keeps a member and its host busy, as evidence for any kind of slowness.

import { type Advice, joinAdvice } from '../../../core/commands/advice.ts';
import { offer } from '../../../core/commands/choice.ts';
import { formatBytes } from '../../../core/units/bytes.ts';
import { type Traffic, totalOf } from '../../evidence/requests.ts';
import type { BusyClient, BusyProcess, Workload } from '../../evidence/workload.ts';
import type { PlacedMember } from '../../situation.ts';
import { ageOf } from '../../words.ts';
import { type ClusterEvidence, labelOf, nodeOfMember } from '../check.ts';

/** A process is named only if it uses at least this share of a core, or writes at least this much each second. */
const BUSY_PERCENT = 10;
const BUSY_BYTES = 1_000_000;

export function loadOn(member: PlacedMember, evidence: ClusterEvidence): readonly string[] {
  const workload = evidence.workloads?.get(member.id);
  if (!workload) return [];
  const name = labelOf(member);
  const { host, traffic } = workload;
  const slowRequest = traffic?.slow ? nodeOfMember(evidence, member)?.report?.slowRequest : undefined;
  return [
    ...(host && isStarved(member, evidence)
      ? [`etcd on ${name} waited ${host.waitingMs} ms for a processor, and ran for ${host.runningMs} ms`]
      : []),
    ...(traffic ? [`${name} ${describeTraffic(traffic)}`] : []),
    ...describeClients(`etcd on ${name}`, host?.clients, evidence),
    ...describeClients(`the API server on ${name}`, host?.apiClients, evidence),
    ...busyProcesses(workload).map(text => `on ${name}, ${text}`),
    ...(slowRequest === undefined ? [] : [`${name} logs: ${slowRequest}`]),
  ];
}

/** Describes the write that has held up the members. All of them apply it, so only the slowest one is quoted. */
export function describeBlockingRequest({ nodes }: ClusterEvidence): readonly string[] {
  return nodes
    .flatMap(({ name, report }) => (report?.blockingRequest ? [{ name, ...report.blockingRequest }] : []))
    .toSorted((a, b) => b.tookMs - a.tookMs)
    .slice(0, 1)
    .map(
      ({ name, request, tookMs }) =>
        `etcd on ${name} has just needed ${ageOf(tookMs)} to apply one request, for which all later ones waited: ${request}`,
    );
}

function describeTraffic({ answers, receivedBytes, sentBytes, durationMs }: Traffic): string {
  const [commonest] = answers.toSorted((a, b) => b.count - a.count);
  const requests = `${totalOf(answers)} requests${commonest ? ` (mostly ${commonest.method})` : ''}`;
  const bytes = `received ${formatBytes(receivedBytes, ' ')} and sent ${formatBytes(sentBytes, ' ')}`;
  return `answered ${requests} in ${ageOf(durationMs)}, ${bytes}`;
}

function describeClients(
  server: string,
  clients: readonly BusyClient[] | undefined,
  { nodes }: ClusterEvidence,
): readonly string[] {
  const parts = (clients ?? []).map(({ address, program, connections, bytes }) => {
    const place = nodes.find(({ report }) => report?.addresses.includes(address))?.name ?? address;
    const count = connections === 1 ? '1 connection' : `${connections} connections`;
    return `${program === undefined ? place : `${program} on the same host`} (${formatBytes(bytes, ' ')}, ${count})`;
  });
  return parts.length > 0 ? [`the busiest clients of ${server}: ${parts.join(', ')}`] : [];
}

function busyProcesses({ host }: Workload): readonly string[] {
  const named = ({ name, pid }: BusyProcess): string => `${name} (process ${pid})`;
  const computing = host?.processor.filter(({ amount }) => amount >= BUSY_PERCENT) ?? [];
  const writing = host?.disk.filter(({ amount }) => amount >= BUSY_BYTES) ?? [];
  return [
    ...computing.map(one => `${named(one)} uses ${one.amount} % of a core`),
    ...writing.map(one => `${named(one)} writes ${formatBytes(one.amount, ' ')} a second`),
  ];
}

/**
 * True if etcd has waited for a processor for at least half a second, and five times as long as it had one. A thread that
 * waits for a processor also lengthens the write that it makes, so the disk is to blame only for the time beyond that.
 */
export function isStarved({ id }: PlacedMember, { workloads }: ClusterEvidence): boolean {
  const { host, traffic } = workloads?.get(id) ?? {};
  const { waitingMs = 0, runningMs = 0 } = host ?? {};
  return waitingMs >= Math.max(500, 5 * runningMs) && waitingMs >= (traffic?.diskMs ?? 0) - waitingMs;
}

export const FREE_PROCESSOR: Advice = {
  note: 'Stop or move the busy processes there, and give etcd no lower priority than theirs',
  choices: [offer('To see the unit of a process', 'systemctl status PID')],
};

/** Returns advice if a member gets too little processor time, which makes its disk and its network look slow too. */
export function starvation(member: PlacedMember, evidence: ClusterEvidence): Advice | undefined {
  if (!isStarved(member, evidence)) return undefined;
  return joinAdvice(
    `etcd on ${labelOf(member)} gets too little processor time, which slows all that it does`,
    FREE_PROCESSOR,
  );
}

export const FIND_CLIENT: Advice = {
  note: 'An API server only passes on the requests of its own clients, so leave it running',
  choices: [offer("To find a client's program, on its host", 'ss -tnp')],
};

export const REDUCE_LOAD = joinAdvice(
  'If a client is busy, have it send fewer or smaller requests, or stop it',
  FIND_CLIENT,
  'If an unrelated process is busy, move it away from etcd',
);
