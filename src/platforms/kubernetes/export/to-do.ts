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

/** The account is created by Kubernetes, so its settings cannot be created with it. */
export function toDoForLeftOut(object: KubernetesObject): readonly string[] {
  const secrets = typeOf(object) === 'ServiceAccount' ? listAt(object.body, 'imagePullSecrets') : [];
  if (secrets.length === 0) return [];
  const patch = JSON.stringify({ imagePullSecrets: secrets });
  const command = ['kubectl', 'patch', 'serviceaccount', object.name, '-n', object.namespace, '-p', patch];
  return [`${labelOf(object)}: give it its secrets for images again: ${shellCommand(command)}`];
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
