// Finds the prefixes below which API servers keep their objects. They can be set with `--etcd-prefix`, and one etcd may
// serve several clusters. Every cluster has namespaces, so the keys of those reveal the prefix.
import { KUBERNETES_PREFIX } from './key-names.ts';
import { keyIn, type StoredPair, valueIn } from './stored-pair.ts';

const NAMESPACES = '/namespaces/';
const SYSTEM_NAMESPACE = `${NAMESPACES}kube-system`;
/** The beginning of a Namespace in protobuf, which is how Kubernetes stores it by default. */
const IN_PROTOBUF = 'k8s\0\n\x0f\n\x02v1\x12\tNamespace';
/** An encrypted value or one in JSON proves less, so it counts only under the name of a namespace that always exists. */
const IN_OTHER_FORM = /^(k8s:enc:|\{"kind":"Namespace")/;

/** Compares in place, because nearly all keys differ within a few bytes. */
function holdsAt(page: Buffer, at: number, text: string): boolean {
  for (let i = 0; i < text.length; i += 1) if (page[at + i] !== text.charCodeAt(i)) return false;
  return true;
}

function isNamespace(pair: StoredPair): boolean {
  const { page, keyAt, keyBytes, valueAt, valueBytes } = pair;
  if (valueBytes >= IN_PROTOBUF.length && holdsAt(page, valueAt, IN_PROTOBUF)) return true;
  const prefixBytes = keyBytes - SYSTEM_NAMESPACE.length;
  if (prefixBytes < 0 || !holdsAt(page, keyAt + prefixBytes, SYSTEM_NAMESPACE)) return false;
  return IN_OTHER_FORM.test(valueIn(pair).toString('latin1', 0, 32));
}

export class KubernetesPrefixes {
  readonly #found = new Set([KUBERNETES_PREFIX]);

  notice(pair: StoredPair): void {
    if (!isNamespace(pair)) return;
    const key = keyIn(pair);
    const at = key.lastIndexOf(NAMESPACES);
    if (at >= 0) this.#found.add(key.slice(0, at + 1));
  }

  /** Lists them, and the default prefix in any case. The longest comes first, because it may lie within another. */
  list(): readonly string[] {
    return [...this.#found].sort((a, b) => b.length - a.length);
  }
}
