// Interprets the names of keys. A key is any sequence of bytes, held in a string with one byte to a character (Latin-1).
import { isUtf8 } from 'node:buffer';
import { withEscapes } from '../../../core/visible.ts';

/** The default of the API server's `--etcd-prefix`. */
export const KUBERNETES_PREFIX = '/registry/';
export const OWN_PREFIX = 'quorate/';

/** Converts a key that a user has typed. */
export const keyOfText = (text: string): string => Buffer.from(text).toString('latin1');

/** Returns a key as one line of text. Backslashes, control characters and bytes that are not UTF-8 are escaped. */
export function keyText(key: string): string {
  const bytes = Buffer.from(key, 'latin1');
  if (!isUtf8(bytes)) return key.replace(/[^ -[\]-~]/g, escapeByte);
  return withEscapes(bytes.toString().replace(/[^ -[\]-~\x80-\uffff]/g, escapeByte));
}

export const escapeByte = (byte: string): string => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`;

export interface ObjectPlace {
  /** The name for kubectl, such as `pods` or `certificates.cert-manager.io`. */
  readonly resource: string;
  /** Empty for an object that belongs to no namespace. */
  readonly namespace: string;
}

/** The resources that Kubernetes stores under another name than kubectl uses. */
const RENAMED: ReadonlyMap<string, string> = new Map([
  ['minions', 'nodes'],
  ['controllers', 'replicationcontrollers'],
  ['ingress', 'ingresses'],
  ['services/specs', 'services'],
  ['services/endpoints', 'endpoints'],
]);

/** Parses `PREFIX[GROUP/]RESOURCE/[NAMESPACE/]NAME`. Returns undefined for any other key. */
export function objectPlaceOf(key: string, prefixes: readonly string[] = [KUBERNETES_PREFIX]): ObjectPlace | undefined {
  const prefix = prefixes.find(one => key.startsWith(one));
  if (prefix === undefined) return undefined;
  // This runs for every key of a database, and `split` would take several times as long.
  let slash = key.indexOf('/', prefix.length);
  if (slash < 0) return undefined;
  let stored = key.slice(prefix.length, slash);
  if (stored === 'services' || stored.includes('.')) {
    const start = slash + 1;
    slash = key.indexOf('/', start);
    if (slash < 0) return undefined;
    const second = key.slice(start, slash);
    stored = stored === 'services' ? `${stored}/${second}` : `${second}.${stored}`;
  }
  const next = key.indexOf('/', slash + 1);
  return { resource: RENAMED.get(stored) ?? stored, namespace: next < 0 ? '' : key.slice(slash + 1, next) };
}
