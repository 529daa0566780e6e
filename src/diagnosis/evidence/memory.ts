// What status keeps of a cluster from one look to the next, in the state directory.
import type { Json } from '../../core/value.ts';
import { listIn, mapIn, numberIn, textIn, textsIn } from '../../etcd/client/json.ts';
import type { Dispute, Latency } from '../situation.ts';
import type { Sample } from './metrics.ts';

/** Format 1 has no `dispute`. */
const FORMAT = 2;

export interface Memory {
  /** The cluster when it last had a quorum and was the one that it should be. Its ID is empty if it was never seen. */
  readonly seen: { readonly clusterId: string; readonly revision: number; readonly atMs: number };
  readonly memberIds: readonly string[];
  /** What was recorded before this time is of a cluster that was given up on purpose. */
  readonly acceptedMs: number;
  /** The hosts of the members, for when the platform does not answer. */
  readonly hosts: readonly { readonly name: string; readonly address: string }[];
  readonly samples: readonly Sample[];
  /** Until all voters hold the same data again. */
  readonly dispute?: Dispute | undefined;
}

/** A memory that begins now. */
export const acceptedAt = (acceptedMs: number): Memory => ({ ...parseMemory(''), acceptedMs });

export const memoryText = (memory: Memory): string => `${JSON.stringify({ format: FORMAT, ...memory })}\n`;

/** It only adds evidence, so one that is missing, damaged or of a later format counts as empty. */
export function parseMemory(text: string): Memory {
  const read = mapIn(jsonIn(text));
  const fields = read.format === 1 || read.format === FORMAT ? read : {};
  const seen = mapIn(fields.seen);
  const { memberIds, soundIds } = mapIn(fields.dispute);
  return {
    seen: { clusterId: textIn(seen.clusterId), revision: numberIn(seen.revision), atMs: numberIn(seen.atMs) },
    memberIds: textsIn(fields.memberIds),
    acceptedMs: numberIn(fields.acceptedMs),
    hosts: listIn(fields.hosts).map(host => ({ name: textIn(mapIn(host).name), address: textIn(mapIn(host).address) })),
    samples: listIn(fields.samples).map(sampleIn),
    dispute: memberIds === undefined ? undefined : { memberIds: textsIn(memberIds), soundIds: textsIn(soundIds) },
  };
}

function sampleIn(value: Json): Sample {
  const { memberId, startedMs, atMs, latencies } = mapIn(value);
  const latency = (kind: string): Latency => {
    const { count, slow } = mapIn(mapIn(latencies)[kind]);
    return { count: numberIn(count), slow: numberIn(slow) };
  };
  return {
    ...{ memberId: textIn(memberId), startedMs: numberIn(startedMs), atMs: numberIn(atMs) },
    latencies: { fsync: latency('fsync'), commit: latency('commit'), peer: latency('peer') },
  };
}

function jsonIn(text: string): Json | undefined {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
