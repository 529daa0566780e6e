// Finds the prefixes below which API servers keep their objects. They can be set with `--etcd-prefix`, and one etcd may
// serve several clusters. Every cluster has namespaces, so the keys of those reveal the prefix.
import { KUBERNETES_PREFIX } from './key-names.ts';

const NAMESPACES = Buffer.from('/namespaces/');
/** The beginning of a Namespace in protobuf, which is how Kubernetes stores it by default. */
const IN_PROTOBUF = 'k8s\0\n\x0f\n\x02v1\x12\tNamespace';
/** An encrypted value or one in JSON proves less, so it counts only under the name of a namespace that always exists. */
const IN_OTHER_FORM = /^(k8s:enc:|\{"kind":"Namespace")/;
/** The first bytes of these forms. They spare the search in nearly all keys of other programs. */
const FIRST_BYTES = Buffer.from('k{');

export class KubernetesPrefixes {
  readonly #found = new Set([KUBERNETES_PREFIX]);

  notice({ key, value }: { readonly key: Buffer; readonly value: Buffer }): void {
    if (value[0] !== FIRST_BYTES[0] && value[0] !== FIRST_BYTES[1]) return;
    const at = key.lastIndexOf(NAMESPACES);
    if (at < 0) return;
    const start = value.toString('latin1', 0, 32);
    const isSystem = key.toString('latin1', at + NAMESPACES.length) === 'kube-system';
    if (start.startsWith(IN_PROTOBUF) || (isSystem && IN_OTHER_FORM.test(start)))
      this.#found.add(key.toString('latin1', 0, at + 1));
  }

  /** Lists them, and the default prefix in any case. The longest comes first, because it may lie within another. */
  list(): readonly string[] {
    return [...this.#found].sort((a, b) => b.length - a.length);
  }
}
