// Turns the objects of a snapshot into files for `kubectl create`, which reads a folder in the order of the names.
import { Document, visit } from 'yaml';
import { compareTexts } from '../../../core/value.ts';
import { cleaned } from './clean.ts';
import { whyLeftOut } from './left-out.ts';
import { type KubernetesObject, labelOf, type ReadObjects, textAt, typeOf } from './objects.ts';
import { toDoFor, toDoForLeftOut, VOLUMES_FOLDER, volumeOf } from './to-do.ts';

export interface Export {
  /** The text of each file, by its relative path. */
  readonly files: ReadonlyMap<string, string>;
  readonly objectCount: number;
  /** For each reason, a line with the objects. */
  readonly leftOut: readonly string[];
  readonly toDo: readonly string[];
}

const DEFINITIONS_FOLDER = 'definitions';

/** What others refer to comes first. All further types, including custom resources, stand at `*`. */
const ORDER = [
  'Namespace',
  'CustomResourceDefinition.apiextensions.k8s.io',
  'LimitRange',
  'ResourceQuota',
  'NetworkPolicy.networking.k8s.io',
  'ServiceAccount',
  'Secret',
  'ConfigMap',
  'PersistentVolume',
  'PersistentVolumeClaim',
  'Role.rbac.authorization.k8s.io',
  'RoleBinding.rbac.authorization.k8s.io',
  'Service',
  '*',
  'Pod',
  'DaemonSet.apps',
  'Deployment.apps',
  'StatefulSet.apps',
  'CronJob.batch',
  'Job.batch',
];

const MOST_NAMED = 10;

/** An object that is asked for by one of `names` is exported even if it would otherwise be left out. */
export function exportOf({ objects, definitions, volumes }: ReadObjects, names: readonly string[]): Export {
  const judged = objects
    .filter(({ name }) => names.length === 0 || names.includes(name))
    .map(object => ({ object, reason: names.length > 0 ? undefined : whyLeftOut(object, objects) }));
  const exported = judged.flatMap(({ object, reason }) => (reason === undefined ? [object] : []));
  const skipped = judged.filter(({ reason }) => reason !== undefined);
  const types = new Set(exported.map(typeOf));
  const needed = definitions.filter(({ body }) =>
    types.has(`${textAt(body, 'spec', 'names', 'kind')}.${textAt(body, 'spec', 'group')}`),
  );
  const claimed = exported.flatMap(object => volumeOf(object, volumes) ?? []);
  const files = new Map([
    ...[...Map.groupBy(exported, fileNameOf)].map(([name, group]) => [name, toYaml(group)] as const),
    ...needed.map(one => [`${DEFINITIONS_FOLDER}/${safe(one.name)}.yaml`, toYaml([one])] as const),
    ...claimed.map(one => [`${VOLUMES_FOLDER}/${safe(one.name)}.yaml`, toYaml([one])] as const),
  ]);
  return {
    files: new Map([...files].sort(([a], [b]) => compareTexts(a, b))),
    objectCount: exported.length,
    leftOut: [...Map.groupBy(skipped, ({ reason }) => reason)].map(
      ([reason, group]) => `${listOf(group.map(({ object }) => labelOf(object)))}: ${reason}`,
    ),
    toDo: [
      ...needed.map(
        ({ name }) => `if the definition ${name} is gone too, first create it from the folder ${DEFINITIONS_FOLDER}`,
      ),
      ...exported.flatMap(object => toDoFor(object, volumes)),
      ...skipped.flatMap(({ object }) => toDoForLeftOut(object)),
    ],
  };
}

const listOf = (labels: readonly string[]): string =>
  labels.slice(0, MOST_NAMED).join(', ') +
  (labels.length > MOST_NAMED ? ` and ${labels.length - MOST_NAMED} more` : '');

/** The snapshot may be forged, so its names decide no more than a part of a file's name. */
const safe = (name: string): string =>
  name
    .toLowerCase()
    .replace(/[^a-z0-9.-]/g, '_')
    .slice(0, 240);

function fileNameOf(object: KubernetesObject): string {
  const type = typeOf(object);
  const position = ORDER.indexOf(ORDER.includes(type) ? type : '*') + 1;
  return `${String(position).padStart(2, '0')}-${safe(type)}.yaml`;
}

const toYaml = (objects: readonly KubernetesObject[]): string => objects.map(one => yamlOf(cleaned(one))).join('---\n');

/** Characters that YAML 1.1 forbids, or takes for line breaks. */
const NEEDS_ESCAPE = /[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]/g;

/** kubectl reads a mixture of YAML 1.1 and 1.2, so a string is quoted if either would take it for something else. */
function yamlOf(body: unknown): string {
  const document = new Document(body, { compat: 'yaml-1.1', aliasDuplicateObjects: false });
  visit(document, {
    Scalar(_key, node) {
      if (typeof node.value === 'string' && node.value.search(NEEDS_ESCAPE) >= 0) node.type = 'QUOTE_DOUBLE';
    },
  });
  const escaped = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return document.toString({ lineWidth: 0 }).replace(NEEDS_ESCAPE, escaped);
}
