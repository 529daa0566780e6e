// Turns the objects of a snapshot into files for `kubectl create`, which reads a folder in the order of the names.
import { compareTexts } from '../../../core/value.ts';
import { accountFor } from './account.ts';
import { cleanObject } from './clean.ts';
import { lossesOf } from './dropped.ts';
import { controllerOf, whyLeftOut } from './left-out.ts';
import { type KubernetesObject, labelOf, type ReadObjects, type Selection, textAt, typeOf } from './objects.ts';
import { toDoFor, toDoForLeftOut, VOLUMES_FOLDER, volumeOf } from './to-do.ts';
import { yamlOf } from './yaml.ts';

export interface Export {
  /** The text of each file, by its relative path. */
  readonly files: ReadonlyMap<string, string>;
  readonly objectCount: number;
  /** For each reason, a line with the objects or their fields. */
  readonly leftOut: readonly string[];
  readonly toDo: readonly string[];
  /** The reasons why the export lacks something that was asked for. */
  readonly errors: readonly string[];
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

/** A file is written in one piece, so further objects of a type go into further files. */
const LARGEST_FILE_CHARACTERS = 8 * 2 ** 20;

/** An object that is asked for by one of `names` is exported even if it would otherwise be left out. */
export function exportOf(read: ReadObjects, selection: Selection): Export {
  const { namespace, kinds, names } = selection;
  const { definitions, volumes } = read;
  const objects = [...(kinds.length === 0 ? read.namespaces : []), ...read.objects].filter(
    ({ name }) => names.length === 0 || names.includes(name),
  );
  const judged = objects.map(object => ({
    object,
    reason: names.length > 0 ? undefined : whyLeftOut(object, objects),
  }));
  const exported = judged.flatMap(({ object, reason }) => (reason === undefined ? [object] : []));
  const skipped = judged.flatMap(({ object, reason }) => (reason === undefined ? [] : { object, reason }));
  const types = new Set(exported.map(typeOf));
  const needed = definitions.filter(one => types.has(typeDefinedBy(one)));
  const claimed = exported.flatMap(object => volumeOf(object, volumes) ?? []);
  const files = [
    ...[...Map.groupBy(exported, stemOf)].flatMap(([stem, group]) => filesOf(stem, group)),
    ...needed.flatMap(one => filesOf(`${DEFINITIONS_FOLDER}/${safe(one.name)}`, [one])),
    ...claimed.flatMap(one => filesOf(`${VOLUMES_FOLDER}/${safe(one.name)}`, [one])),
  ];
  const customTypes = needed.map(typeDefinedBy);
  const losses = [...exported, ...claimed].flatMap(object =>
    lossesOf(object, customTypes.includes(typeOf(object))).map(reason => ({ object, reason })),
  );
  const { missing, eventCount } = accountFor(read, selection);
  const unknown = names.filter(name => !objects.some(object => object.name === name));
  const deletions = read.namespaces.flatMap(one => aboutDeletion(one) ?? []);
  // A deletion that has begun matters less if every object was named and found, or if no namespace was chosen.
  const isDeletionAnError = namespace !== '' && (names.length === 0 || unknown.length > 0);
  return {
    files: new Map(files.sort(([a], [b]) => compareTexts(a, b))),
    objectCount: exported.length,
    leftOut: [
      ...byReason(skipped, selection).map(([reason, list]) => `${list}: ${reason}`),
      ...byReason(losses, selection).map(([loss, list]) => `${loss}, of ${list}`),
      ...(eventCount > 0 ? [`${eventCount} Events: they only report what has happened`] : []),
    ],
    toDo: [
      ...(isDeletionAnError ? [] : deletions),
      ...needed.map(
        ({ name }) => `if the definition ${name} is gone too, first create it from the folder ${DEFINITIONS_FOLDER}`,
      ),
      ...exported.flatMap(object => toDoFor(object, volumes)),
      ...skipped.flatMap(({ object }) => toDoForLeftOut(object)),
    ],
    errors: [
      ...(isDeletionAnError ? deletions : []),
      ...read.errors,
      ...(missing.length > 0 ? [`the snapshot has keys whose objects were not read: ${shortList(missing)}`] : []),
      ...unknown.map(name => `the snapshot has no such object called ${name}`),
    ],
  };
}

const typeDefinedBy = ({ body }: KubernetesObject): string =>
  `${textAt(body, 'spec', 'names', 'kind')}.${textAt(body, 'spec', 'group')}`;

function aboutDeletion({ name, body }: KubernetesObject): string | undefined {
  const time = textAt(body, 'metadata', 'deletionTimestamp');
  if (time === '') return undefined;
  return `the namespace ${name} was already being deleted, so the snapshot may lack most of its objects. Name one from before ${time} with -e snapshot=NAME`;
}

/** Lists the objects for each reason. Those that a controller makes again can be thousands, so only some are named. */
function byReason(
  entries: readonly { object: KubernetesObject; reason: string }[],
  { namespace }: Selection,
): readonly [reason: string, list: string][] {
  return [...Map.groupBy(entries, ({ reason }) => reason)].map(([reason, group]) => {
    const labels = group.map(({ object }) =>
      object.namespace === namespace || object.namespace === ''
        ? labelOf(object)
        : `${labelOf(object)} in ${object.namespace}`,
    );
    return [reason, group.every(({ object }) => controllerOf(object)) ? shortList(labels) : labels.join(', ')];
  });
}

const MAX_NAMED = 10;

const shortList = (labels: readonly string[]): string =>
  labels.slice(0, MAX_NAMED).join(', ') + (labels.length > MAX_NAMED ? ` and ${labels.length - MAX_NAMED} more` : '');

/** The snapshot may be forged, so its names decide no more than a part of a file's name. */
const safe = (name: string): string =>
  name
    .toLowerCase()
    .replace(/[^a-z0-9.-]/g, '_')
    .slice(0, 240);

function stemOf(object: KubernetesObject): string {
  const type = typeOf(object);
  const position = ORDER.indexOf(ORDER.includes(type) ? type : '*') + 1;
  return `${String(position).padStart(2, '0')}-${safe(type)}`;
}

function filesOf(stem: string, objects: readonly KubernetesObject[]): (readonly [name: string, text: string])[] {
  const texts: string[] = [];
  for (const object of objects) {
    const document = yamlOf(cleanObject(object));
    const hasRoom = texts.length > 0 && (texts.at(-1)?.length ?? 0) + document.length <= LARGEST_FILE_CHARACTERS;
    texts.push(hasRoom ? `${texts.pop()}---\n${document}` : document);
  }
  return texts.map((text, i) => [i === 0 ? `${stem}.yaml` : `${stem}+${i + 1}.yaml`, text]);
}
