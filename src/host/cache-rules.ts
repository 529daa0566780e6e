// The rules of the read cache (`read-cache.ts`). A read names its topic, and each probe has one `ReadPolicy`. The policies
// are ordered, and each reuses all that the weaker ones do: anew < recent < setup < planned-setup < dry-run < frozen.
//
// | topic        | what is cached                       | max. age | weakest policy | a command invalidates it        |
// |--------------|--------------------------------------|----------|----------------|---------------------------------|
// | members      | the state of etcd                    | 1 s      | recent         | always                          |
// | series       | a read that consecutive tasks share  | 5 s      | recent         | within its `Reach`              |
// | silence      | a login that has failed              | 10 s     | recent         | within its `Reach`              |
// | launch       | the settings of a running member     | 10 s     | recent         | on that host                    |
// | setup        | files and settings                   | 10 s     | setup (1)      | within its `Reach`              |
// | hashes       | a comparison of the members' data    | 1 min    | setup (1)      | within its `Reach`              |
// | data         | a member's data                      | 0        | none           | within its `Reach`              |
// | installation | programs and their configuration     | 10 min   | anew           | on that host                    |
// | layout       | names, addresses and paths           | 10 min   | anew           | never                           |
// | constant     | a result that follows from its key   | none     | anew           | never                           |
//
// (1) An entry from the dry run needs `planned-setup`, and is kept only with `--yes` (`runner/safety/hand-over.ts`).
//
// Simultaneous reads share one result under any policy. A wait invalidates all topics but the last three, and a prompt
// all but `constant`. Except for `data`, the policy `dry-run` raises the maximum age to ten minutes, and `frozen` lifts it
// for reads about the whole cluster and for the last three topics.
import type { ReadPolicy } from '../core/survey/cluster-cache.ts';

export type Topic = 'members' | 'setup' | 'launch' | 'data' | 'hashes' | 'silence' | 'series';

/** The topics whose entries outlast a wait. */
export type LongLivedTopic = 'constant' | 'layout' | 'installation';

type AgeingTopic = Topic | Exclude<LongLivedTopic, 'constant'>;

/** Others can change a cluster too, so even a result that the run has not outdated is used only for this long. */
const MAX_AGE_MS: Readonly<Record<AgeingTopic, number>> = {
  members: 1_000,
  setup: 10_000,
  launch: 10_000,
  data: 0,
  hashes: 60_000,
  silence: 10_000,
  series: 5_000,
  layout: 600_000,
  installation: 600_000,
};

/** Reads that begin within this time of each other count as simultaneous. */
const SIMULTANEOUS_MS = 20;

export const isFresh = (topic: AgeingTopic, ageMs: number): boolean => ageMs < MAX_AGE_MS[topic];

/** The circumstances of a result, which decide whether it may be used again. */
export interface Provenance {
  readonly topic: Topic;
  /** The host that the result is about, or undefined if it is about several. */
  readonly host: string | undefined;
  /** The policy of the probe that has read it. */
  readonly readPolicy: ReadPolicy;
  readonly startedMs: number;
  /** Undefined while the read is running. */
  endedMs: number | undefined;
}

/**
 * How far a command's effect can reach.
 * - `own-keys`: it changes nothing but quorate's own keys in etcd.
 * - `host`: it changes files on the host on which it runs.
 * - `site`: it may change any host, as through cmsh, ssh or shared storage.
 */
export type Reach = 'own-keys' | 'host' | 'site';

/** True if a command on `changedHost` invalidates an entry. */
export function isInvalidatedBy({ topic, host }: Provenance, changedHost: string, reach: Reach): boolean {
  if (topic === 'members') return true;
  if (reach === 'own-keys') return false;
  if (host === undefined || host === changedHost) return true;
  return reach === 'site' && topic !== 'launch';
}

const POLICIES: readonly ReadPolicy[] = ['anew', 'recent', 'setup', 'planned-setup', 'dry-run', 'frozen'];

const includes = (policy: ReadPolicy, other: ReadPolicy): boolean =>
  POLICIES.indexOf(policy) >= POLICIES.indexOf(other);

export const atLeast = (policy: ReadPolicy, least: ReadPolicy): ReadPolicy =>
  includes(policy, least) ? policy : least;

/** True if an entry is valid for the whole run, whatever happens. */
export function isConstant({ topic, host }: Pick<Provenance, 'topic' | 'host'>, policy: ReadPolicy): boolean {
  return policy === 'frozen' && host === undefined && topic !== 'data';
}

/** True if a probe with this policy may reuse a result that has not been outdated. */
export function canReuse(entry: Provenance, policy: ReadPolicy, nowMs: number): boolean {
  const { topic, startedMs, endedMs } = entry;
  const ageMs = nowMs - (endedMs ?? startedMs);
  if (endedMs === undefined && ageMs < SIMULTANEOUS_MS) return true;
  const isLikeSetup = topic === 'setup' || topic === 'hashes';
  // A dry run changes nothing, so one reading serves all of it, however slow the site is.
  const lasts = policy === 'dry-run' && topic !== 'data';
  if (!isFresh(lasts ? 'layout' : topic, ageMs)) return false;
  if (!isLikeSetup) return includes(policy, 'recent');
  return includes(policy, includes(entry.readPolicy, 'dry-run') ? 'planned-setup' : 'setup');
}

/** A moment of a run, as it concerns one host. */
export interface RunMoment {
  readonly atMs: number;
  /** The number of prompts so far. */
  readonly prompts: number;
  /** Grows with each change of the host. */
  readonly writes: number;
}

/** True if a long-lived entry that was read `then` may still be used `now`. */
export function isValid(topic: LongLivedTopic, then: RunMoment, now: RunMoment, policy: ReadPolicy): boolean {
  if (topic === 'constant' || policy === 'frozen') return true;
  if (topic === 'installation' && now.writes !== then.writes) return false;
  return now.prompts === then.prompts && isFresh(topic, now.atMs - then.atMs);
}

/** True if later callers may reuse a result that was read with this policy. A guard caches no member list. */
export function canStore(topic: Topic, policy: ReadPolicy): boolean {
  return topic !== 'members' || policy !== 'anew';
}
