// A resume must notice that a value has changed, although the journal does not have the value. A plain hash would let
// the reader of a journal try millions of passwords a second, so such values get a salted digest that is slow to compute.

import { digest } from '../../core/digest.ts';

/** With this cost, scrypt takes 1 MiB and about a millisecond. A run may need a digest for each task on each host. */
const COST = 2 ** 10;
const BYTES = 9;
const PREFIX = 'scrypt:';

/** Most tasks have the same parameters on all hosts, and each pass of a run computes them again. */
const computed = new Map<string, string>();

/** The salt is the ID of the run, unless the digests of several runs must be comparable. */
export function saltedDigest(data: string, salt: string): string {
  const hash = plainDigest(data);
  const key = `${salt} ${hash}`;
  const { scryptSync } = process.getBuiltinModule('node:crypto');
  const salted = computed.get(key) ?? PREFIX + scryptSync(hash, salt, BYTES, { N: COST }).toString('base64url');
  computed.set(key, salted);
  return salted;
}

/** Use this only for data that the journal has anyway. */
export const plainDigest = (data: string | Uint8Array): string => digest('sha256', data).toString('hex');

/** Compares data with a salted digest, or with the beginning of a plain one. */
export function isDigestOf(recorded: string, data: string, salt: string): boolean {
  return recorded.startsWith(PREFIX) ? recorded === saltedDigest(data, salt) : plainDigest(data).startsWith(recorded);
}
