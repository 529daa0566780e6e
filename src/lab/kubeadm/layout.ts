// The paths and names that the parts of a practice cluster with kubeadm agree on.

/** The directories of this machine that are mounted into the hosts of a kubeadm lab. */
export interface KubeadmInstallation {
  /** The programs of Kubernetes and of the container runtime. */
  readonly programs: string;
  /** The container images, as archives. */
  readonly images: string;
  /** The minor version of Kubernetes. If it is absent, the lab has the usual one. */
  readonly stack?: StackName | undefined;
}

/** A version of Kubernetes, and the container runtime that the lab combines it with. */
export interface Stack {
  readonly version: string;
  /** The version of kubeadm's configuration format. */
  readonly format: 'v1beta3' | 'v1beta4';
  /** The sandbox image that kubeadm expects. It warns if the container runtime uses a different one. */
  readonly pauseImage: string;
  /** The suite of Debian from which containerd comes, if it is not this machine's own. */
  readonly runtimeSuite?: string;
  /** True if kubeadm insists on crictl, conntrack and iptables. */
  readonly needsTools?: true;
}

export const STACK_NAMES = ['1.34', '1.30'] as const;
export type StackName = (typeof STACK_NAMES)[number];

const STACKS: Readonly<Record<StackName, Stack>> = {
  '1.34': { version: '1.34.3', format: 'v1beta4', pauseImage: 'pause:3.10.1' },
  '1.30': { version: '1.30.3', format: 'v1beta3', pauseImage: 'pause:3.9', runtimeSuite: 'sid', needsTools: true },
};

export const USUAL_STACK: StackName = '1.34';

export const stackOf = (name: StackName = USUAL_STACK): Stack => STACKS[name];

/** No image is ever pulled from this registry: each node imports them all when it first boots. */
export const REGISTRY = 'localhost';

export const PROGRAMS_IN_HOST = '/opt/kubernetes/bin';
export const IMAGES_IN_HOST = '/opt/kubernetes/images';
export const CONTAINERD_ROOT = '/var/lib/containerd';

/** This name resolves to all nodes, and clients try one after the other. It takes the place of a load balancer. */
export const CONTROL_PLANE_NAME = 'kubernetes.cm.cluster';

const PKI = '/etc/kubernetes/pki/etcd';

/** The head node gets a copy of these files, so that the lab's own clients can reach etcd from there. */
export const ETCD_CLIENT = {
  cacert: `${PKI}/ca.crt`,
  cert: `${PKI}/healthcheck-client.crt`,
  key: `${PKI}/healthcheck-client.key`,
} as const;
