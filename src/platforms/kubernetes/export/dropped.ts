// Names what an exported object has lost, unless Kubernetes gives it that again by itself.
import { listAt } from '../manifest.ts';
import { type KubernetesObject, textAt, typeOf, valueAt } from './objects.ts';

const OF_KUBERNETES = [
  'kubernetes.io/pvc-protection',
  'kubernetes.io/pv-protection',
  'batch.kubernetes.io/job-tracking',
  'service.kubernetes.io/load-balancer-cleanup',
];

/** Returns a phrase for each loss. `isCustom` is true for a custom resource, whose status only its operator can rebuild. */
export function lossesOf(object: KubernetesObject, isCustom: boolean): readonly string[] {
  const { body } = object;
  const metadata = valueAt(body, 'metadata');
  const finalizers = listAt(metadata, 'finalizers')
    .map(String)
    .filter(name => !OF_KUBERNETES.includes(name));
  const owners = listAt(metadata, 'ownerReferences').map(one => `${textAt(one, 'kind')} ${textAt(one, 'name')}`);
  const losses = [
    ...finalizers.map(name => `the finalizer ${name}`),
    ...owners.map(name => `the reference to the owner ${name}`),
  ];
  if (textAt(metadata, 'deletionTimestamp') !== '') losses.push('the deletion that had begun');
  if (isCustom && Object.keys(valueAt(body, 'status') ?? {}).length > 0) losses.push('the status');
  const node = nodeOf(object);
  if (node !== '') losses.push(`the place on the node ${node}`);
  if (typeOf(object) === 'Pod' && listAt(valueAt(body, 'spec'), 'ephemeralContainers').length > 0)
    losses.push('the ephemeral containers');
  if (typeOf(object) === 'Secret' && textAt(body, 'type') === 'kubernetes.io/service-account-token')
    losses.push('the old token');
  return losses;
}

function nodeOf(object: KubernetesObject): string {
  if (typeOf(object) === 'Pod') return textAt(object.body, 'spec', 'nodeName');
  if (typeOf(object) !== 'PersistentVolumeClaim') return '';
  return textAt(object.body, 'metadata', 'annotations', 'volume.kubernetes.io/selected-node');
}
