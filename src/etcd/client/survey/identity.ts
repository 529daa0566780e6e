// The key `quorate/identity` distinguishes two data histories, even if both have the same cluster ID and revision.

import type { ClusterAccess } from '../../../core/cluster.ts';
import type { Host, Probe } from '../../../core/host.ts';
import { valuesWithin } from '../../../core/limits/within.ts';
import type { DataIdentity } from '../../../core/survey/cluster-memory.ts';
import type { IdentityWriter } from '../../../core/survey/identity-writer.ts';
import { mapIn } from '../../../core/value.ts';
import { type ValueOrReason, valueIfRead } from '../../model/value-or-reason.ts';
import { type Client, lastLine, readEtcdctl, runEtcdctl } from '../client.ts';
import { listIn, numberIn, parseEtcdJson, textIn } from '../json.ts';
import { readCluster } from '../read-cluster.ts';
import { attempt } from '../reads.ts';
import { memoryOf, readKnownCluster } from './evidence.ts';

export const IDENTITY_KEY = 'quorate/identity';

/** Any client of etcd can write the key, so only this much of its value is kept. */
const MAX_VALUE_LENGTH = 64;

/** Reads the identity key, optionally at a past `revision`. The value is undefined if the key does not exist. */
export function readIdentity(client: Client, revision?: number): Promise<ValueOrReason<DataIdentity | undefined>> {
  return attempt(async () => {
    const out = await readEtcdctl(client, ['get', IDENTITY_KEY, ...(revision ? [`--rev=${revision}`] : [])]);
    const answer = out.code === 0 ? parseEtcdJson(out.stdout) : undefined;
    if (answer === undefined) return { why: lastLine(out.stderr) };
    const [entry] = listIn(mapIn(answer).kvs).map(mapIn);
    if (!entry) return { value: undefined };
    const value = Buffer.from(textIn(entry.value), 'base64').toString().slice(0, MAX_VALUE_LENGTH);
    return { value: { value, revision: numberIn(entry.mod_revision) } };
  });
}

/** Whether a cluster still holds the data history whose identity was recorded earlier. */
export type Continuity = 'same' | 'other' | 'unknown';

export interface IdentityReading {
  readonly identity: ValueOrReason<DataIdentity | undefined>;
  readonly continuity: Continuity;
}

/**
 * Compares the cluster's identity key with the recorded one. A missing or different key proves nothing by itself,
 * because a client may have deleted it. So the key is also read at the revision at which it was written, unless that
 * revision has been compacted.
 */
export async function compareIdentity(client: Client, known: DataIdentity | undefined): Promise<IdentityReading> {
  const identity = await readIdentity(client);
  if (!known || 'why' in identity) return { identity, continuity: 'unknown' };
  const present = identity.value;
  if (present?.value === known.value) return { identity, continuity: 'same' };
  if (present && present.revision <= known.revision) return { identity, continuity: 'other' };
  const historical = await readIdentity(client, known.revision);
  if ('why' in historical) return { identity, continuity: 'unknown' };
  return { identity, continuity: historical.value?.value === known.value ? 'same' : 'other' };
}

/**
 * The time limit for writing the identity key. A write normally takes milliseconds, and a slow one must not delay a
 * repair.
 */
const WRITE_MS = 1000;

/** Creates a writer that sets a cluster's identity key to `value` if the key is missing. `value` must be random. */
export function identityWriter(value: string): IdentityWriter {
  return {
    isMissing: async (probe, access) => valueIfRead(await attempt(() => lacksIdentity(probe, access))) === true,
    write: async (host, access) => {
      const writing = attempt(() => writeIdentity(host, access, value));
      await valuesWithin(host, WRITE_MS, new Map([[IDENTITY_KEY, writing]]));
    },
  };
}

/**
 * Checks whether the cluster needs an identity key. A cluster that has lost a recorded identity gets no new one until
 * `status` has found the cause.
 */
async function lacksIdentity(probe: Probe, access: ClusterAccess): Promise<ValueOrReason<boolean>> {
  const [{ client, cluster }, known] = await Promise.all([readCluster(probe, access), readKnownCluster(probe, access)]);
  if (!cluster.linearizable || cluster.alarms.length > 0 || known.identity || known.loss) return { value: false };
  const present = await readIdentity(client);
  return 'value' in present ? { value: present.value === undefined } : present;
}

async function writeIdentity(host: Host, access: ClusterAccess, value: string): Promise<ValueOrReason<unknown>> {
  const { client } = await readCluster(host, access);
  const onlyIfAbsent = `mod("${IDENTITY_KEY}") = "0"\n\nput ${IDENTITY_KEY} "${value}"\n\n\n`;
  await runEtcdctl(host, client, ['txn', '--write-out=json'], { input: onlyIfAbsent });
  const written = await readIdentity(client);
  if ('value' in written) await memoryOf(host, access)?.update({ identity: written.value });
  return written;
}
