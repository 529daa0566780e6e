// Compares the objects that were read with the keys in the snapshot, so that none is missing in silence.
import { objectPlaceOf } from '../../../etcd/model/contents/key-names.ts';
import type { KubernetesObject, ReadObjects, Resource, Selection } from './objects.ts';

export interface Account {
  /** The keys that were asked for, and whose objects were not read. */
  readonly missing: readonly string[];
  /** The number of Events in the namespace, which are read only on request. */
  readonly eventCount: number;
}

/** Kubernetes has the group in the keys of custom resources, and in few others. */
const storedNamesOf = ({ name, group }: Resource): readonly string[] => [name, `${name}.${group}`];

const isResourceOf =
  ({ kind, group }: KubernetesObject) =>
  (resource: Resource) =>
    resource.kind === kind && resource.group === group;

export function accountFor({ objects, keys, resources }: ReadObjects, { namespace, kinds, names }: Selection): Account {
  const read = new Set(
    objects.flatMap(object =>
      resources
        .filter(isResourceOf(object))
        .flatMap(storedNamesOf)
        .map(resource => `${resource}/${object.namespace}/${object.name}`),
    ),
  );
  const wanted = new Set(resourcesMeantBy(kinds, resources, objects).flatMap(storedNamesOf));
  const missing: string[] = [];
  let eventCount = 0;
  for (const key of keys) {
    const place = objectPlaceOf(key, ['']);
    const name = key.slice(key.lastIndexOf('/') + 1);
    if (!place || (names.length > 0 && !names.includes(name))) continue;
    const isInScope = namespace === '' || place.namespace === namespace || (kinds.length > 0 && place.namespace === '');
    if (!isInScope || (kinds.length > 0 && !wanted.has(place.resource))) continue;
    if (read.has(`${place.resource}/${place.namespace}/${name}`)) continue;
    if (kinds.length === 0 && place.resource === 'events') eventCount += 1;
    else missing.push(key);
  }
  return { missing, eventCount };
}

/** If several resources have the same name, kubectl has chosen one. Its objects show which, unless none was read. */
function resourcesMeantBy(
  kinds: readonly string[],
  all: readonly Resource[],
  objects: readonly KubernetesObject[],
): readonly Resource[] {
  const answered = all.filter(resource => objects.some(object => isResourceOf(object)(resource)));
  const silent = kinds.flatMap(kind => {
    const matching = all.filter(resource => isCalled(resource, kind));
    return matching.some(resource => answered.includes(resource)) ? [] : matching;
  });
  return [...answered, ...silent];
}

/** kubectl accepts `NAME`, `NAME.GROUP` and `NAME.VERSION.GROUP`. */
function isCalled({ name, kind, shortNames, group }: Resource, typed: string): boolean {
  const [first = '', ...rest] = typed.toLowerCase().split('.');
  const isOfGroup = rest.length === 0 || rest.join('.') === group || rest.slice(1).join('.') === group;
  return isOfGroup && [name, kind.toLowerCase(), ...shortNames].includes(first);
}
