// Parses the responses of etcd's JSON gateway. A value with an unexpected shape becomes undefined.

import { mapIn } from '../../core/value.ts';

const list = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const text = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);

/** Returns the revision in a response's header. */
export function revisionOf(body: unknown): string | undefined {
  return text(mapIn(mapIn(body).header).revision);
}

export interface Voter {
  readonly name: string;
  readonly endpoint: string;
}

/** Extracts the started voters from a member list response. */
export function votersOf(body: unknown): Voter[] {
  return list(mapIn(body).members).flatMap(entry => {
    const member = mapIn(entry);
    const name = text(member.name);
    const endpoint = text(list(member.clientURLs)[0]);
    return member.isLearner === true || name === undefined || endpoint === undefined ? [] : [{ name, endpoint }];
  });
}

export interface StoredKey {
  /** The key in base64, as the gateway sends it. */
  readonly base64Key: string;
  readonly revision: string;
}

export function keysOf(body: unknown): { readonly keys: readonly StoredKey[]; readonly more: boolean } {
  const keys = list(mapIn(body).kvs).flatMap(entry => {
    const stored = mapIn(entry);
    const base64Key = text(stored.key);
    const revision = text(stored.mod_revision);
    return base64Key === undefined || revision === undefined ? [] : [{ base64Key, revision }];
  });
  return { keys, more: mapIn(body).more === true };
}

/** Extracts the hash and the compaction revision from the output of `etcdctl endpoint hashkv`. */
export function hashOf(body: unknown): string | undefined {
  const { hash, compact_revision: compacted } = mapIn(mapIn(list(body)[0]).HashKV);
  return typeof hash === 'number' ? `${hash} since ${typeof compacted === 'number' ? compacted : 0}` : undefined;
}
