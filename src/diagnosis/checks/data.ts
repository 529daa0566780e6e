// Checks whether all voters hold the same data and, if not, which of them hold the correct data.

import { offer } from '../../core/commands/choice.ts';
import { formatCommand } from '../../core/commands/next-command.ts';
import { type MemberHash, votersOf } from '../../etcd/model/cluster.ts';
import type { Finding } from '../finding.ts';
import type { MismatchRecord, PlacedMember } from '../situation.ts';
import { type Check, type ClusterEvidence, labelOf, memberReference, WITHOUT_QUORUM } from './check.ts';
import { deletedKeys } from './service/deleted-keys.ts';

type Comparison = Pick<ClusterEvidence, 'cluster' | 'hashes' | 'dispute' | 'metrics'>;

export const checkData: Check = evidence => {
  const isAlone = votersOf(evidence.cluster.members).length === 1;
  return {
    gaps: isAlone ? [] : uncompared(evidence),
    news: deletedKeys(evidence).remarks ?? [],
    proof: isAlone ? 'there is no other voter to compare with' : 'the voters hold the same data',
  };
};

function uncompared({ cluster, hashes, site }: ClusterEvidence): readonly string[] {
  if (!cluster.linearizable) return [WITHOUT_QUORUM];
  if (!hashes) return [`the voters were not compared: ${formatCommand({ playbook: 'verify' }, site)}`];
  const isCompared = ({ id }: PlacedMember): boolean => hashes.some(({ memberId }) => memberId === id);
  return votersOf(cluster.members).every(isCompared) ? [] : ['only the healthy voters were compared'];
}

export function differingData(evidence: ClusterEvidence): readonly Finding[] {
  const voters = votersOf(evidence.cluster.members);
  const groups = groupsOf(evidence.hashes ?? []);
  if (voters.length === 1 || groups.length < 2) return [];
  const compared = voters.filter(({ id }) => groups.flat().includes(id));
  const sound = soundGroup(evidence);
  if (!sound) return [undecided(compared, groups, evidence)];
  return compared
    .filter(({ id }) => !sound.includes(id))
    .map(member => ({
      kind: 'data-differ',
      ...memberReference(member),
      text: `the data of ${labelOf(member)} differ from those of the majority`,
    }));
}

/**
 * Returns the record of a data mismatch to keep for later checks, because members of today's majority may be gone by
 * then.
 */
export function nextMismatchRecord(comparison: Comparison): MismatchRecord | undefined {
  const { cluster, hashes = [], dispute } = comparison;
  const voters = votersOf(cluster.members).length;
  if (groupsOf(hashes).length < 2) return voters === 1 || hashes.length === voters ? undefined : dispute;
  return {
    memberIds: dispute?.memberIds ?? hashes.map(({ memberId }) => memberId),
    soundIds: soundGroup(comparison) ?? [],
  };
}

/** Groups the member IDs by the hash of the members' data. */
const groupsOf = (hashes: readonly MemberHash[]): readonly (readonly string[])[] =>
  [...Map.groupBy(hashes, ({ hash }) => hash).values()].map(group => group.map(({ memberId }) => memberId));

/** Returns the members with trusted data: the data that a majority of the voters holds, or held at an earlier check. */
function soundGroup({ cluster, hashes = [], dispute, metrics }: Comparison): readonly string[] | undefined {
  const groups = groupsOf(hashes);
  const proven = groups.filter(group => group.some(id => dispute?.soundIds.includes(id)));
  if (proven.length === 1) return proven[0];
  // A member that came back far behind has copied the leader's data, so it is not independent evidence that they are
  // correct.
  const isWitness = (id: string): boolean => !dispute || dispute.memberIds.includes(id) || !metrics?.get(id)?.hasCopied;
  return groups.find(group => group.filter(isWitness).length * 2 > votersOf(cluster.members).length);
}

function undecided(
  compared: readonly PlacedMember[],
  groups: readonly (readonly string[])[],
  { dumpCommands }: ClusterEvidence,
): Finding {
  const [first, ...others] = groups.flatMap(([id = '']) => dumpCommands?.get(id) ?? []);
  const comparisons = others.map(other => offer('To see where the data differ', `diff -a <(${first}) <(${other})`));
  return {
    kind: 'data-differ',
    text: `the data of ${compared.map(labelOf).toSorted().join(', ')} differ, and no majority proves which are right`,
    note: 'Add no member, and find out which members have the wrong data',
    choices: [
      offer('First keep a snapshot of each', { playbook: 'snapshot' }),
      ...comparisons,
      offer('Then remove that member', { playbook: 'remove-member', inputs: { node: 'NODE' } }),
    ],
  };
}
