// The objects that a scratch API server has returned.
import { gunzipSync } from 'node:zlib';
import { fieldOf, listAt } from '../manifest.ts';

export interface KubernetesObject {
  readonly kind: string;
  /** The API group; empty for the core group. */
  readonly group: string;
  readonly name: string;
  readonly namespace: string;
  /** The whole object. */
  readonly body: unknown;
}

export interface ReadObjects {
  readonly objects: readonly KubernetesObject[];
  /** The definitions of the custom resources in the same API groups. */
  readonly definitions: readonly KubernetesObject[];
  /** All volumes, if there is a claim among the objects. */
  readonly volumes: readonly KubernetesObject[];
  /** The errors that kubectl reported for resources that it could not read. */
  readonly errors: readonly string[];
}

export const valueAt = (value: unknown, ...path: readonly string[]): unknown => path.reduce(fieldOf, value);

export function textAt(value: unknown, ...path: readonly string[]): string {
  const text = valueAt(value, ...path);
  return typeof text === 'string' ? text : '';
}

/** The kind with its group, as in `Deployment.apps`. A custom resource may have the same kind as a built-in one. */
export const typeOf = ({ kind, group }: KubernetesObject): string => (group === '' ? kind : `${kind}.${group}`);

export const labelOf = ({ kind, name }: KubernetesObject): string => `${kind} ${name}`;

const MOST_BYTES = 500 * 2 ** 20;

/** Parses the output of export-objects.sh. */
export function parseExport(output: string): ReadObjects {
  const sections = new Map(
    output.split('\n').map(line => [line.split(' ', 1)[0], line.slice(line.indexOf(' ') + 1)] as const),
  );
  const textOf = (name: string): string => {
    const packed = sections.get(name);
    return packed ? gunzipSync(Buffer.from(packed, 'base64'), { maxOutputLength: MOST_BYTES }).toString() : '';
  };
  return {
    objects: [...objectsIn(textOf('namespace')), ...objectsIn(textOf('objects'))],
    definitions: objectsIn(textOf('definitions')),
    volumes: objectsIn(textOf('volumes')),
    errors: textOf('errors')
      .split('\n')
      .filter(line => /^error\b/i.test(line)),
  };
}

/** Kubernetes has integers of 64 bits, which a number would round. */
const keepLargeIntegers = (_key: string, value: unknown, context?: { readonly source?: string }): unknown =>
  typeof value === 'number' && /^-?\d{16,}$/.test(context?.source ?? '') ? BigInt(context?.source ?? '') : value;

function objectsIn(json: string): readonly KubernetesObject[] {
  if (json === '') return [];
  const parsed: unknown = JSON.parse(json, keepLargeIntegers);
  const bodies = textAt(parsed, 'kind') === 'List' ? listAt(parsed, 'items') : [parsed];
  return bodies.map(body => ({
    kind: textAt(body, 'kind'),
    group: textAt(body, 'apiVersion').split('/').at(-2) ?? '',
    name: textAt(body, 'metadata', 'name'),
    namespace: textAt(body, 'metadata', 'namespace'),
    body,
  }));
}
