// The one place that decides whether an earlier answer from the hosts still stands. The run's `ClusterCache` owns all
// answers, and each probe has one `ReadPolicy`. A read only names its topic, and a command how far it can reach. A dry run
// reads everything once, and with `--yes` leaves its answers to the real run (`runner/safety/hand-over.ts`).
import type { ReadPolicy } from '../core/survey/cluster-cache.ts';

/**
 * The subject of an answer.
 * - `members`: the state of etcd, which changes by itself.
 * - `setup`: files and settings, which change only if somebody changes them.
 * - `launch`: the settings with which a running member was started.
 * - `data`: a member's data. Only simultaneous callers share this.
 * - `hashes`: a comparison of the members' data, which reads their whole databases. It is shared like `setup`.
 * - `silence`: the fact that a host has not answered a login.
 * - `series`: a reading that consecutive tasks share on purpose, as when reads are sent ahead.
 */
export type Topic = 'members' | 'setup' | 'launch' | 'data' | 'hashes' | 'silence' | 'series';

/**
 * The subject of an answer that outlasts waits, and that every probe takes.
 * - `constant`: an answer that follows from its question, as when that has the checksum of a file.
 * - `layout`: names, addresses and paths, which procedures leave as they are. A prompt ends such an answer.
 * - `installation`: the programs on a host, and their configuration. A change of that host ends it too.
 */
export type LastingTopic = 'constant' | 'layout' | 'installation';

type AgeingTopic = Topic | Exclude<LastingTopic, 'constant'>;

/** Others can change a cluster too, so even an answer that the run has not outdated is used only for this long. */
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

/** The circumstances of an answer, which decide whether it may be used again. */
export interface Provenance {
  readonly topic: Topic;
  /** The host that the answer is about, or undefined if it is about several. */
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

/** True if a command on `changedHost` ends the validity of an answer. A wait or a prompt ends that of all answers. */
export function isOutdatedBy({ topic, host }: Provenance, changedHost: string, reach: Reach): boolean {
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

/** True if an answer stands for the whole run, whatever happens. */
export function isConstant({ topic, host }: Pick<Provenance, 'topic' | 'host'>, policy: ReadPolicy): boolean {
  return policy === 'frozen' && host === undefined && topic !== 'data';
}

/** True if a probe with this policy may take an answer that has not been outdated. */
export function mayTake(answer: Provenance, policy: ReadPolicy, nowMs: number): boolean {
  const { topic, startedMs, endedMs } = answer;
  const ageMs = nowMs - (endedMs ?? startedMs);
  if (endedMs === undefined && ageMs < SIMULTANEOUS_MS) return true;
  const isLikeSetup = topic === 'setup' || topic === 'hashes';
  // A dry run changes nothing, so one reading serves all of it, however slow the site is.
  const lasts = policy === 'dry-run' && topic !== 'data';
  if (!isFresh(lasts ? 'layout' : topic, ageMs)) return false;
  if (!isLikeSetup) return includes(policy, 'recent');
  return includes(policy, includes(answer.readPolicy, 'dry-run') ? 'planned-setup' : 'setup');
}

/** A moment of a run, as it concerns one host. */
export interface RunMoment {
  readonly atMs: number;
  /** The number of prompts so far. */
  readonly prompts: number;
  /** Grows with each change of the host. */
  readonly writes: number;
}

/** True if a lasting answer that was asked for `then` may still be used `now`. */
export function stillStands(topic: LastingTopic, then: RunMoment, now: RunMoment, policy: ReadPolicy): boolean {
  if (topic === 'constant' || policy === 'frozen') return true;
  if (topic === 'installation' && now.writes !== then.writes) return false;
  return now.prompts === then.prompts && isFresh(topic, now.atMs - then.atMs);
}

/** True if later callers may take an answer that was read with this policy. A guard leaves no reading of the members. */
export function mayLeave(topic: Topic, policy: ReadPolicy): boolean {
  return topic !== 'members' || policy !== 'anew';
}
