// Removes the fields that tie an object to its former life, so that `kubectl create` accepts it and it is not collected.
import { type KubernetesObject, textAt, typeOf, valueAt } from './objects.ts';

type Path = readonly string[];

const metadata = (...names: readonly string[]): readonly Path[] => names.map(name => ['metadata', name]);
const annotations = (...names: readonly string[]): readonly Path[] =>
  names.map(name => ['metadata', 'annotations', name]);

const OF_ALL: readonly Path[] = [
  ['status'],
  ...metadata('uid', 'resourceVersion', 'generation', 'selfLink', 'managedFields', 'ownerReferences', 'finalizers'),
  ...metadata('creationTimestamp', 'deletionTimestamp', 'deletionGracePeriodSeconds'),
];

const JOB_LABELS = ['controller-uid', 'batch.kubernetes.io/controller-uid'];

const BY_TYPE: Readonly<Record<string, (body: unknown) => readonly Path[]>> = {
  'Deployment.apps': () => annotations('deployment.kubernetes.io/revision'),
  'Job.batch': body =>
    valueAt(body, 'spec', 'manualSelector') === true
      ? []
      : [
          ['spec', 'selector'],
          ...JOB_LABELS.map(label => ['metadata', 'labels', label]),
          ...JOB_LABELS.map(label => ['spec', 'template', 'metadata', 'labels', label]),
        ],
  Pod: () => [
    ['spec', 'nodeName'],
    ['spec', 'priority'],
    ['spec', 'ephemeralContainers'],
  ],
  // Another Service may have the address by now.
  Service: body =>
    hasClusterIp(body)
      ? [
          ['spec', 'clusterIP'],
          ['spec', 'clusterIPs'],
        ]
      : [],
  Secret: body =>
    textAt(body, 'type') === 'kubernetes.io/service-account-token'
      ? [['data'], ...annotations('kubernetes.io/service-account.uid')]
      : [],
  PersistentVolumeClaim: () =>
    annotations(
      'pv.kubernetes.io/bind-completed',
      'pv.kubernetes.io/bound-by-controller',
      'volume.kubernetes.io/selected-node',
    ),
  PersistentVolume: () => [
    ['spec', 'claimRef', 'uid'],
    ['spec', 'claimRef', 'resourceVersion'],
  ],
};

export const hasClusterIp = (service: unknown): boolean => !['', 'None'].includes(textAt(service, 'spec', 'clusterIP'));

/** Returns the object's body as it is to be created. */
export function cleanObject(object: KubernetesObject): unknown {
  const body = structuredClone(object.body);
  for (const path of [...OF_ALL, ...(BY_TYPE[typeOf(object)]?.(body) ?? [])]) {
    const parent = valueAt(body, ...path.slice(0, -1));
    if (typeof parent === 'object' && parent !== null) Reflect.deleteProperty(parent, path.at(-1) ?? '');
  }
  return body;
}
