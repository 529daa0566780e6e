// Decides which objects are not exported, because creating them again would fail or do harm.
import { listAt } from '../manifest.ts';
import { type KubernetesObject, textAt, typeOf, valueAt } from './objects.ts';

/** No controller can create what these contain a second time. */
const IRREPLACEABLE = ['Secret', 'PersistentVolumeClaim'];

const MADE_BY_KUBERNETES = 'Kubernetes creates it by itself';

export const controllerOf = ({ body }: KubernetesObject): unknown =>
  listAt(valueAt(body, 'metadata'), 'ownerReferences').find(owner => valueAt(owner, 'controller') === true);

type Rule = (object: KubernetesObject, all: readonly KubernetesObject[]) => string | false;

const RULES: Readonly<Record<string, Rule>> = {
  'Lease.coordination.k8s.io': () => 'its holder takes it again',
  'Job.batch': () => 'it would run again',
  Pod: ({ body }) =>
    ['Succeeded', 'Failed'].includes(textAt(body, 'status', 'phase')) && 'it had ended, and would run again',
  ConfigMap: ({ name }) => name === 'kube-root-ca.crt' && MADE_BY_KUBERNETES,
  ServiceAccount: ({ name }) => name === 'default' && MADE_BY_KUBERNETES,
  Secret: ({ body }) =>
    textAt(body, 'type') === 'kubernetes.io/service-account-token' &&
    'the token is bound to the UID of the old account',
  Endpoints: (object, all) => {
    const service = all.find(one => typeOf(one) === 'Service' && isNamesake(one, object));
    const isManaged = service
      ? valueAt(service.body, 'spec', 'selector')
      : labelsOf(object)['endpoints.kubernetes.io/managed-by'];
    return isManaged !== undefined && MADE_BY_KUBERNETES;
  },
};

const isNamesake = (a: KubernetesObject, b: KubernetesObject): boolean =>
  a.name === b.name && a.namespace === b.namespace;

const labelsOf = ({ body }: KubernetesObject): Readonly<Record<string, unknown>> =>
  Object.fromEntries(Object.entries(valueAt(body, 'metadata', 'labels') ?? {}));

/** Returns why an object is left out, or undefined if it is exported. */
export function whyLeftOut(object: KubernetesObject, all: readonly KubernetesObject[]): string | undefined {
  const controller = controllerOf(object);
  if (controller && !IRREPLACEABLE.includes(typeOf(object))) return `it is made by its ${textAt(controller, 'kind')}`;
  return RULES[typeOf(object)]?.(object, all) || undefined;
}
