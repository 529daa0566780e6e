// The format in which the record of a cluster is kept in the state directory.

import type { ClusterMemory, KnownCluster, ProtectedHost, Shutdown } from '../../core/survey/cluster-memory.ts';
import { type Json, mapIn, parseJson } from '../../core/value.ts';
import { listIn, numberIn, textIn, textsIn } from '../../etcd/client/json.ts';
import { shownValue } from '../../facts/host/secrets.ts';
import type { FirstSeen, HealthyState, Latency, MismatchRecord } from '../situation.ts';
import { keyOfFormerLabel } from './former-labels.ts';
import type { Sample } from './metrics.ts';

/**
 * The version of the record's format. Version 1 lacks `dispute`; version 2 lacks `verifiedMs`, `identity`,
 * `restore` and `loss`; version 3 lacks `lastHealthy`; version 4 lacks the `pastTroubles` of the samples;
 * version 5 lacks the `surroundings` of the hosts and the `delays` of the samples; version 6 lacks their `pastKeys`;
 * version 7 lacks `inventory`, `onset` and `firstSeen`, and has labels instead of the keys of properties; version 8
 * lacks `listedMs`; version 9 lacks `emptyStart`; version 10 lacks `givenUpIds` and `splitHosts`; version 11
 * lacks `unsavedHosts`; and version 12 lacks `keptHosts`, `survivorHosts`, `learnerHosts`, `protectedHosts`
 * and `shutdowns`.
 */
const FORMAT = 13;
const READABLE_FORMATS: readonly unknown[] = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, FORMAT];

/** A cluster that `status` has found to have begun empty while older data lay outside it. */
export interface EmptyStart {
  readonly clusterId: string;
  readonly foundedMs: number;
  /** The revision of the older data. */
  readonly olderRevision: number;
}

export interface Memory extends KnownCluster {
  readonly samples: readonly Sample[];
  /** A data mismatch between voters. It is kept until all voters hold the same data again. */
  readonly dispute?: MismatchRecord | undefined;
  /** It is kept until a cluster with the right data is recorded. */
  readonly emptyStart?: EmptyStart | undefined;
  readonly lastHealthy?: HealthyState | undefined;
  readonly onset?: HealthyState | undefined;
  readonly firstSeen?: readonly FirstSeen[] | undefined;
  /** The absolute path of the inventory, by which the record is found again after that file has moved. */
  readonly inventory?: string | undefined;
}

/** Returns an empty record of a cluster that was accepted at the given time. */
export const acceptedAt = (acceptedMs: number): Memory => ({ ...parseMemory(''), acceptedMs });

/**
 * Wraps the stored cluster record so that updates are ignored, for read-only commands. `status` saves its own record
 * after all its checks.
 */
export const readOnly = (read: ClusterMemory['read']): ClusterMemory => ({ read, update: async () => undefined });

export const memoryText = (memory: Memory): string => `${JSON.stringify({ format: FORMAT, ...memory })}\n`;

/**
 * Parses the stored record of a cluster. The record is only extra evidence, so it counts as empty if it is missing,
 * damaged or in a newer format.
 */
export function parseMemory(text: string): Memory {
  const read = mapIn(parseJson(text));
  const fields = READABLE_FORMATS.includes(read.format) ? read : {};
  const seen = mapIn(fields.seen);
  const { memberIds, soundIds } = mapIn(fields.dispute);
  return {
    seen: { clusterId: textIn(seen.clusterId), revision: numberIn(seen.revision), atMs: numberIn(seen.atMs) },
    memberIds: textsIn(fields.memberIds),
    acceptedMs: numberIn(fields.acceptedMs),
    givenUpIds: optionalTextsIn(fields.givenUpIds),
    keptHosts: optionalTextsIn(fields.keptHosts),
    splitHosts: optionalTextsIn(fields.splitHosts),
    unsavedHosts: optionalTextsIn(fields.unsavedHosts),
    survivorHosts: optionalTextsIn(fields.survivorHosts),
    learnerHosts: optionalTextsIn(fields.learnerHosts),
    protectedHosts:
      fields.protectedHosts === undefined ? undefined : listIn(fields.protectedHosts).map(protectedHostIn),
    shutdowns: fields.shutdowns === undefined ? undefined : listIn(fields.shutdowns).map(shutdownIn),
    hosts: listIn(fields.hosts).map(host => ({ name: textIn(mapIn(host).name), address: textIn(mapIn(host).address) })),
    samples: listIn(fields.samples).map(sampleIn),
    dispute: memberIds === undefined ? undefined : { memberIds: textsIn(memberIds), soundIds: textsIn(soundIds) },
    verifiedMs: numberIn(fields.verifiedMs) || undefined,
    identity: identityIn(fields.identity),
    restore: restoreIn(fields.restore),
    loss: lossIn(fields.loss),
    emptyStart: emptyStartIn(fields.emptyStart),
    lastHealthy: healthyStateIn(fields.lastHealthy),
    onset: healthyStateIn(fields.onset),
    firstSeen: fields.firstSeen === undefined ? undefined : listIn(fields.firstSeen).map(firstSeenIn),
    inventory: textIn(fields.inventory) || undefined,
  };
}

const optionalTextsIn = (stored: Json | undefined) => (stored === undefined ? undefined : textsIn(stored));

function protectedHostIn(stored: Json): ProtectedHost {
  const { name, installMode, dataNode } = mapIn(stored);
  return { name: textIn(name), installMode: textIn(installMode), dataNode: dataNode === true };
}

function shutdownIn(stored: Json): Shutdown {
  const { node, atMs, user, note } = mapIn(stored);
  return { node: textIn(node), atMs: numberIn(atMs), user: textIn(user), note: textIn(note) };
}

function firstSeenIn(stored: Json): FirstSeen {
  const { kind, node, atMs } = mapIn(stored);
  return { kind: textIn(kind), node: textIn(node) || undefined, atMs: numberIn(atMs) };
}

function identityIn(stored: Json | undefined): Memory['identity'] {
  const { value, revision } = mapIn(stored);
  return value === undefined ? undefined : { value: textIn(value), revision: numberIn(revision) };
}

function restoreIn(stored: Json | undefined): Memory['restore'] {
  const { clusterId, atMs } = mapIn(stored);
  return clusterId === undefined ? undefined : { clusterId: textIn(clusterId), atMs: numberIn(atMs) };
}

function emptyStartIn(stored: Json | undefined): EmptyStart | undefined {
  const { clusterId, foundedMs, olderRevision } = mapIn(stored);
  if (clusterId === undefined) return undefined;
  return { clusterId: textIn(clusterId), foundedMs: numberIn(foundedMs), olderRevision: numberIn(olderRevision) };
}

function lossIn(stored: Json | undefined): Memory['loss'] {
  const { kind, text, atMs, foundedMs } = mapIn(stored);
  if (kind !== 'replaced' && kind !== 'rolled-back') return undefined;
  return { kind, text: textIn(text), atMs: numberIn(atMs), foundedMs: numberIn(foundedMs) || undefined };
}

/** Formats 4 and 5 have these among the traits, where they would seem to have been removed. */
const NOW_SURROUNDINGS = ['the MTU of the peer network', 'the address of localhost'];

function healthyStateIn(stored: Json | undefined): HealthyState | undefined {
  const { atMs, listedMs, hosts } = mapIn(stored);
  if (hosts === undefined) return undefined;
  const pairsIn = (list: Json | undefined): readonly [string, string][] =>
    listIn(list)
      .map(textsIn)
      .map(([name = '', value = '']) => [name, value]);
  return {
    atMs: numberIn(atMs),
    listedMs: numberIn(listedMs) || undefined,
    hosts: listIn(hosts)
      .map(mapIn)
      .map(({ name, traits, surroundings }) => ({
        name: textIn(name),
        traits: pairsIn(traits)
          .filter(([trait]) => !NOW_SURROUNDINGS.includes(trait))
          .map(([trait, value]) => [keyOfFormerLabel(trait), shownValue(trait, value)]),
        surroundings: listsIn(surroundings),
      })),
  };
}

const listsIn = (stored: Json | undefined): Record<string, readonly string[]> =>
  Object.fromEntries(Object.entries(mapIn(stored)).map(([name, list]) => [name, textsIn(list)]));

function sampleIn(value: Json): Sample {
  const { memberId, startedMs, atMs, latencies, pastTroubles, pastKeys, delays } = mapIn(value);
  const { present, deletions } = mapIn(pastKeys);
  const { count, seenMs } = mapIn(delays);
  const latency = (kind: string): Latency => {
    const stored = mapIn(mapIn(latencies)[kind]);
    return { count: numberIn(stored.count), slow: numberIn(stored.slow) };
  };
  return {
    memberId: textIn(memberId),
    startedMs: numberIn(startedMs),
    atMs: numberIn(atMs),
    latencies: { fsync: latency('fsync'), commit: latency('commit'), peer: latency('peer') },
    pastTroubles: numberIn(pastTroubles) || undefined,
    pastKeys: present === undefined ? undefined : { present: numberIn(present), deletions: numberIn(deletions) },
    delays: seenMs === undefined ? undefined : { count: numberIn(count), seenMs: numberIn(seenMs) },
  };
}
