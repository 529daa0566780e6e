// The objects that a scratch API server has returned.

import { orUndefined } from '../../../core/limits/or-undefined.ts';
import { mapIn } from '../../../core/value.ts';
import { numberIn, parseEtcdJson } from '../../../etcd/client/json.ts';
import { fieldOf } from '../manifest.ts';

export interface KubernetesObject {
  readonly kind: string;
  /** The API group; empty for the core group. */
  readonly group: string;
  readonly name: string;
  readonly namespace: string;
  /** The whole object. */
  readonly body: unknown;
}

/** The objects that the user has asked for. An empty field does not narrow them. */
export interface Selection {
  readonly namespace: string;
  readonly kinds: readonly string[];
  readonly names: readonly string[];
}

/** A resource that the API server serves. */
export interface Resource {
  /** The plural, such as `deployments`. */
  readonly name: string;
  readonly shortNames: readonly string[];
  readonly group: string;
  readonly kind: string;
}

export interface ReadObjects {
  /** The revision and the number of keys of the whole snapshot. */
  readonly revision: number;
  readonly keyCount: number;
  /** At least the keys of the selected objects, without the prefix of Kubernetes. */
  readonly keys: readonly string[];
  readonly resources: readonly Resource[];
  /** The selected namespace, or else all that were being deleted. */
  readonly namespaces: readonly KubernetesObject[];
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

/** Parses the lines that export-objects.sh writes. */
export async function parseExport(lines: AsyncIterable<string> | Iterable<string>): Promise<ReadObjects> {
  const texts = new Map<string, string[]>(['range', 'key', 'resource', 'error'].map(word => [word, []]));
  const objects = new Map<string, KubernetesObject[]>(
    ['namespace', 'object', 'definition', 'volume'].map(word => [word, []]),
  );
  for await (const line of lines) {
    const [word = ''] = line.split(' ', 1);
    const rest = line.slice(word.length + 1);
    texts.get(word)?.push(rest);
    const object = objects.has(word) ? objectIn(rest) : undefined;
    if (object) objects.get(word)?.push(object);
    else if (objects.has(word)) texts.get('error')?.push('kubectl has printed only a part of an object');
  }
  const { header, count } = mapIn(parseEtcdJson(texts.get('range')?.[0] ?? '{}'));
  return {
    revision: numberIn(mapIn(header).revision),
    keyCount: numberIn(count),
    keys: texts.get('key') ?? [],
    resources: texts.get('resource')?.map(resourceIn) ?? [],
    namespaces: objects.get('namespace') ?? [],
    objects: objects.get('object') ?? [],
    definitions: objects.get('definition') ?? [],
    volumes: objects.get('volume') ?? [],
    errors: [...new Set(texts.get('error')?.filter(line => !line.startsWith('Warning:')))],
  };
}

const groupIn = (apiVersion: string): string => apiVersion.split('/').at(-2) ?? '';

/** Parses a row of `kubectl api-resources`, whose second column may be empty. */
function resourceIn(row: string): Resource {
  const [name = '', ...columns] = row.trim().split(/ +/);
  const [apiVersion = '', , kind = ''] = columns.slice(-3);
  return {
    name,
    shortNames: columns.slice(0, -3).flatMap(names => names.split(',')),
    group: groupIn(apiVersion),
    kind,
  };
}

/** Kubernetes has integers of 64 bits, which a number would round. */
const keepLargeIntegers = (_key: string, value: unknown, context?: { readonly source?: string }): unknown =>
  typeof value === 'number' && /^-?\d{16,}$/.test(context?.source ?? '') ? BigInt(context?.source ?? '') : value;

function objectIn(json: string): KubernetesObject | undefined {
  const body: unknown = orUndefined(() => JSON.parse(json, keepLargeIntegers));
  if (body === undefined) return undefined;
  return {
    kind: textAt(body, 'kind'),
    group: groupIn(textAt(body, 'apiVersion')),
    name: textAt(body, 'metadata', 'name'),
    namespace: textAt(body, 'metadata', 'namespace'),
    body,
  };
}
