import { Failure } from '../../core/failure.ts';
import { hostsAt } from '../../core/survey/placement.ts';
import { cachedRead } from '../../host/read-cache.ts';
import { pause } from '../../host/retry.ts';
import type { Cluster, Member, MemberHash, MemberStatus, ObservedMember } from '../model/cluster.ts';
import { displayName, votersOf } from '../model/cluster.ts';
import { type ValueOrReason, valueIfRead } from '../model/value-or-reason.ts';
import type { Client } from './client.ts';
import { readCommittedRevision, readHash, readStatus } from './reads.ts';

/**
 * A compaction can happen while the hashes are read. This many attempts are made to get them all at the same compact
 * revision.
 */
const ATTEMPTS = 5;
const PAUSE_MS = 1000;

/**
 * Returns the data hash that all voters share at one revision. Only this detects a lost acknowledged write, since term
 * and index can still match. Learners refuse the request. Returns undefined in check mode if the assumed changes leave
 * no voter to query. Throws Failure `task-failed` if the data differ or cannot be compared.
 */
export async function readEqualHash(
  client: Client,
  cluster: Cluster,
): Promise<{ readonly revision: number; readonly hash: number } | undefined> {
  const voters = votersOf(cluster.members).filter(answersAsVoter);
  if (voters.length === 0) return undefined;
  const { revision, hashes } = await comparableHashes(client, voters);
  const hash = hashes[0]?.hash ?? 0;
  if (hashes.some(other => other.hash !== hash)) throw hashMismatchFailure(hashes, revision);
  return { revision, hash };
}

/**
 * Reads each voter's data hash at a revision that all had reached when they were observed. Returns undefined if the
 * hashes cannot be compared right now.
 */
export async function readHashes(
  client: Client,
  voters: readonly ObservedMember[],
): Promise<readonly MemberHash[] | undefined> {
  const comparison = await cachedComparison(client, voters, compare);
  return 'why' in comparison ? undefined : comparison.hashes.map(({ memberId, hash }) => ({ memberId, hash }));
}

/** Retries until the hashes are comparable. Throws Failure `task-failed` if they never are. */
export async function comparableHashes(client: Client, voters: readonly ObservedMember[]): Promise<Hashes> {
  let why = '';
  for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
    if (attempt > 0) await pause(client.probe, PAUSE_MS);
    const comparison = await cachedComparison(client, voters, hashesOf);
    if (!('why' in comparison)) return comparison;
    why = comparison.why;
  }
  throw new Failure('task-failed', `the data of the voters cannot be compared: ${why}`, {
    note: 'run the playbook again',
  });
}

/**
 * True if the member can be queried as a voter. It is false only in check mode, for a member whose promotion or start
 * is merely assumed. A member that is healthy without a status has only been assumed to start.
 */
function answersAsVoter({ clientUrls, status, health }: ObservedMember): boolean {
  const wouldBeUp = health === 'healthy' && status === undefined;
  return clientUrls.length > 0 && status?.role !== 'learner' && !wouldBeUp;
}

interface NamedHash extends MemberHash {
  readonly name: string;
  readonly compactRevision: number;
}

interface Hashes {
  readonly revision: number;
  readonly hashes: readonly NamedHash[];
}

type HashesOrReason = Hashes | { readonly why: string };

/** Calls `read`, unless a cached comparison includes these voters. */
async function cachedComparison(
  client: Client,
  voters: readonly ObservedMember[],
  read: typeof hashesOf,
): Promise<HashesOrReason> {
  const key = `hashes of ${voters[0]?.status?.clusterId}`;
  const shared = await cachedRead(client.probe, { key, topic: 'hashes' }, async () => {
    return { voters, looked: await read(client, voters) };
  });
  const { looked: comparison } = shared;
  if ('why' in comparison) return shared.voters === voters ? comparison : await read(client, voters);
  const hashes = comparison.hashes.filter(({ memberId }) => voters.some(({ id }) => id === memberId));
  return hashes.length === voters.length ? { ...comparison, hashes } : await read(client, voters);
}

async function hashesOf(client: Client, voters: readonly ObservedMember[]): Promise<HashesOrReason> {
  const current = await withCurrentStatus(client, voters);
  return current.every(({ status }) => status) ? await compare(client, current) : { why: 'not all voters answer' };
}

type Voter = Member & {
  readonly status?: MemberStatus | undefined;
};

async function withCurrentStatus(client: Client, voters: readonly Voter[]): Promise<readonly Voter[]> {
  return await Promise.all(
    voters.map(async voter => ({ ...voter, status: valueIfRead(await readStatus(client, voter.clientUrls)) })),
  );
}

const revisionOf = ({ status }: Voter): number => status?.revision ?? 0;

/**
 * Finds the voters that have skipped committed writes. A linearizable read waits until the member has applied every
 * committed write, so a member that is still behind afterwards has skipped some.
 */
async function findLackingWrites(client: Client, voters: readonly Voter[]): Promise<ValueOrReason<readonly Voter[]>> {
  const newest = Math.max(...voters.map(revisionOf));
  const behind = voters.filter(voter => voter.status && revisionOf(voter) < newest);
  const lacking: Voter[] = [];
  for (const voter of behind) {
    const revision = await readCommittedRevision(client, voter.clientUrls);
    if ('why' in revision) return { why: `${displayName(voter)}: ${revision.why}` };
    if (revision.value < newest) lacking.push(voter);
  }
  return { value: lacking };
}

/**
 * Finds a voter whose client URL leads to another host, and not to that voter. This happens once a copy of its data has run
 * there. A request for the hash would then wait for as long as a large database may need.
 */
async function findMisdirected(client: Client, voters: readonly Voter[]): Promise<Voter | undefined> {
  const suspects = voters.filter(
    ({ peerUrls, clientUrls }) => hostsAt(client.probe, [...peerUrls, ...clientUrls]).length > 1,
  );
  return (await withCurrentStatus(client, suspects)).find(({ id, status }) => status?.memberId !== id);
}

/**
 * Hashes the data at the newest revision that all voters have. A voter that has skipped committed writes must not lower
 * that revision, or its loss would be hidden. It is hashed at its own revision instead, so that its hash differs.
 */
async function compare(client: Client, voters: readonly Voter[]): Promise<HashesOrReason> {
  const misdirected = await findMisdirected(client, voters);
  if (misdirected) return { why: `the member at ${misdirected.peerUrls[0]} does not answer at its client URL` };
  const lacking = await findLackingWrites(client, voters);
  if ('why' in lacking) return lacking;
  const revision = Math.min(...voters.filter(voter => !lacking.value.includes(voter)).map(revisionOf));
  const results = await Promise.all(voters.map(voter => hashAt(Math.min(revision, revisionOf(voter)), client, voter)));
  const hashes: NamedHash[] = [];
  for (const [i, voter] of voters.entries()) {
    const result = results[i];
    if (!result || 'why' in result) return { why: `${displayName(voter)}: ${result?.why ?? 'no answer'}` };
    hashes.push({ memberId: voter.id, name: displayName(voter), ...result.value });
  }
  // A voter that lacks writes also rejects each compaction beyond its own revision, so it never becomes comparable.
  const completeHashes = hashes.filter(({ memberId }) => !lacking.value.some(({ id }) => id === memberId));
  const compactions = new Set(completeHashes.map(({ compactRevision }) => compactRevision));
  return compactions.size > 1 ? { why: 'they were compacted at different revisions' } : { revision, hashes };
}

/** The value of `--rev` that stands for a member's newest revision. */
const NEWEST = 0;

/**
 * Reads a member's data hash at a revision. Up to 3.4.26 and 3.5.9, etcd refuses to hash at the compacted revision,
 * which is the newest revision of an idle cluster. Requesting the newest revision instead gives the same hash, provided
 * that nothing was written since.
 */
async function hashAt(revision: number, client: Client, { clientUrls }: Voter): ReturnType<typeof readHash> {
  const result = await readHash(client, clientUrls, revision);
  if (!('why' in result) || !result.why.includes('has been compacted')) return result;
  const newest = await readHash(client, clientUrls, NEWEST);
  const status = await readStatus(client, clientUrls);
  return 'value' in status && status.value.revision === revision ? newest : result;
}

function hashMismatchFailure(hashes: readonly NamedHash[], revision: number): Failure {
  const each = hashes.map(h => `${h.name} ${h.hash.toString(16)}`).join(', ');
  return new Failure('task-failed', `the data of the voters differs at revision ${revision}: ${each}`, {
    note: 'one of them has lost or corrupted data: find out which, remove that member and add it again with an empty directory',
  });
}
