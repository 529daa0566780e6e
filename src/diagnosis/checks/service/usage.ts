// Compares what the members use. They hold the same data, so one that needs far more has a burden of its own.

import { offer } from '../../../core/commands/choice.ts';
import { formatBytes } from '../../../core/units/bytes.ts';
import { onNode } from '../../commands.ts';
import type { Finding } from '../../finding.ts';
import type { PlacedMember } from '../../situation.ts';
import { type ClusterEvidence, labelOf, memberReference, nodeOfMember } from '../check.ts';

/** A member stands out if it uses this many times as much as any other. A defragmentation alone can halve a database. */
export const OUTLIER_FACTOR = 3;

interface Measure {
  readonly read: (member: PlacedMember, evidence: ClusterEvidence) => number | undefined;
  /** A smaller difference is no burden. */
  readonly leastExcess: number;
  readonly format: (amount: number) => string;
}

const inBytes = (bytes: number): string => formatBytes(bytes, ' ');

const PAGES: Measure = { read: ({ status }) => status?.dbInUseBytes, leastExcess: 50e6, format: inBytes };

const OF_PROCESS: Readonly<Record<string, Measure>> = {
  'of memory': {
    read: ({ id }, { metrics }) => metrics?.get(id)?.usage?.memoryBytes,
    leastExcess: 250e6,
    format: inBytes,
  },
  'open files and connections': {
    read: ({ id }, { metrics }) => metrics?.get(id)?.usage?.openFiles,
    leastExcess: 2000,
    format: String,
  },
};

const servingVoters = ({ cluster }: ClusterEvidence): readonly PlacedMember[] =>
  cluster.members.filter(({ role, health }) => role === 'voter' && health === 'healthy');

/** Returns the amounts of the member and of the next largest one, if the member stands out. */
function excessOf(
  member: PlacedMember,
  { read, leastExcess, format }: Measure,
  evidence: ClusterEvidence,
): { readonly own: string; readonly usual: string } | undefined {
  const own = read(member, evidence) ?? 0;
  const usual = Math.max(0, ...servingVoters(evidence).map(one => (one === member ? 0 : (read(one, evidence) ?? 0))));
  const standsOut = usual > 0 && own >= OUTLIER_FACTOR * usual && own - usual >= leastExcess;
  return standsOut ? { own: format(own), usual: format(usual) } : undefined;
}

function listClients(member: PlacedMember, evidence: ClusterEvidence): string {
  const port = URL.parse(member.clientUrls[0] ?? '')?.port || '2379';
  const command = `ss -tnp sport = :${port}`;
  const node = nodeOfMember(evidence, member);
  return node ? onNode(node, command) : command;
}

/** Reports members that cannot reuse the pages of compacted revisions, because a snapshot of their database is still being read. */
export function heldPages(evidence: ClusterEvidence): readonly Finding[] {
  return servingVoters(evidence).flatMap((member): readonly Finding[] => {
    const excess = excessOf(member, PAGES, evidence);
    if (!excess || !evidence.metrics?.get(member.id)?.usage?.openSnapshots) return [];
    return [
      {
        kind: 'pages-held',
        ...memberReference(member),
        text: `etcd on ${labelOf(member)} needs ${excess.own} of its database for data that take at most ${excess.usual} on the others, while it sends a snapshot to a client`,
        note: 'It cannot reuse its old pages until that ends, and a defragmentation would wait too. End that client if it has stalled, such as the etcdctl of a backup job',
        choices: [offer('To see its clients', listClients(member, evidence))],
        isLast: true,
      },
    ];
  });
}

/** Describes the processes that stand out. That may be as intended, for example if all clients use one member. */
export function describeOutlierProcesses(evidence: ClusterEvidence): readonly string[] {
  return servingVoters(evidence).flatMap(member => {
    const parts = Object.entries(OF_PROCESS).flatMap(([what, measure]) => {
      const excess = excessOf(member, measure, evidence);
      return excess ? [`${excess.own} ${what} (the others have at most ${excess.usual})`] : [];
    });
    if (parts.length === 0) return [];
    return [
      `etcd on ${labelOf(member)} has ${parts.join(' and ')}. To see its clients: ${listClients(member, evidence)}`,
    ];
  });
}
