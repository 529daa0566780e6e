// What a person must still do, or know, about an exported object.
import { shellCommand } from '../../../core/manual-steps.ts';
import { listAt } from '../manifest.ts';
import { hasClusterIp } from './clean.ts';
import { controllerOf } from './left-out.ts';
import { type KubernetesObject, labelOf, textAt, typeOf, valueAt } from './objects.ts';

export const VOLUMES_FOLDER = 'volumes';

export const volumeOf = (
  claim: KubernetesObject,
  volumes: readonly KubernetesObject[],
): KubernetesObject | undefined =>
  typeOf(claim) === 'PersistentVolumeClaim'
    ? volumes.find(({ name }) => name === textAt(claim.body, 'spec', 'volumeName'))
    : undefined;

export function toDoFor(object: KubernetesObject, volumes: readonly KubernetesObject[]): readonly string[] {
  const volume = volumeOf(object, volumes);
  const controller = controllerOf(object);
  const notes = [
    ...(volume ? [aboutVolume(volume)] : []),
    ...(typeOf(object) === 'Service' ? aboutService(object.body) : []),
  ];
  if (controller)
    notes.push(
      `it belonged to the ${textAt(controller, 'kind')} ${textAt(controller, 'name')}, and now has no owner. Check that its controller accepts it`,
    );
  return notes.map(note => `${labelOf(object)}: ${note}`);
}

/** The fields that people set on the objects which Kubernetes creates in every namespace, without those of its own. */
const SETTINGS: Readonly<Record<string, (body: unknown) => Readonly<Record<string, unknown>>>> = {
  ServiceAccount: body => ({
    imagePullSecrets: valueAt(body, 'imagePullSecrets'),
    secrets: valueAt(body, 'secrets'),
    automountServiceAccountToken: valueAt(body, 'automountServiceAccountToken'),
    metadata: marksOf(body),
  }),
  ConfigMap: body => ({ metadata: marksOf(body, 'kubernetes.io/description') }),
};

function marksOf(body: unknown, ...ofKubernetes: readonly string[]): object | undefined {
  const marks = ['labels', 'annotations'].flatMap(field => {
    const entries = Object.entries(valueAt(body, 'metadata', field) ?? {}).filter(
      ([key]) => !ofKubernetes.includes(key),
    );
    return entries.length > 0 ? [[field, Object.fromEntries(entries)]] : [];
  });
  return marks.length > 0 ? Object.fromEntries(marks) : undefined;
}

/** Kubernetes creates such an object by itself, so its settings cannot be created with it. */
export function toDoForLeftOut(object: KubernetesObject): readonly string[] {
  const patch = controllerOf(object) ? '{}' : JSON.stringify(SETTINGS[typeOf(object)]?.(object.body) ?? {});
  if (patch === '{}') return [];
  const command = ['kubectl', 'patch', object.kind.toLowerCase(), object.name, '-n', object.namespace, '-p', patch];
  return [`${labelOf(object)}: give it its settings again: ${shellCommand(command)}`];
}

function aboutVolume({ name, body }: KubernetesObject): string {
  const patch = '{"spec":{"claimRef":{"uid":null,"resourceVersion":null}}}';
  const free = `If the volume ${name} is Released, let the claim bind it again: ${shellCommand(['kubectl', 'patch', 'pv', name, '-p', patch])}`;
  return textAt(body, 'spec', 'persistentVolumeReclaimPolicy') === 'Delete'
    ? `its volume had the policy Delete, so the data may be gone, and no snapshot of etcd has them. For an empty volume, remove volumeName from the claim. ${free}`
    : `${free}. If the volume is gone but its data are not, create it from the folder ${VOLUMES_FOLDER}`;
}

function aboutService(body: unknown): readonly string[] {
  const ports = listAt(valueAt(body, 'spec'), 'ports').flatMap(port => valueAt(port, 'nodePort') ?? []);
  return [
    ...(hasClusterIp(body)
      ? [`it gets a new cluster IP. To keep ${textAt(body, 'spec', 'clusterIP')}, add it as clusterIP`]
      : []),
    ...(ports.length > 0
      ? [`it keeps the node port ${ports.join(', ')}. If that is taken by now, remove nodePort`]
      : []),
  ];
}
