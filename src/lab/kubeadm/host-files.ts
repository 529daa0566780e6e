// The files that the packages of containerd, the kubelet and kubeadm would install, adapted to hosts that are
// containers themselves.

import { loadScript } from '../../host/scripts/load.ts';
import { CURRENT_ETCD } from '../image/files.ts';
import type { HostName } from '../names.ts';
import { enabledUnit, type HostFile, inventoryFiles } from '../site/host-file.ts';
import { IMAGES_IN_HOST, PROGRAMS_IN_HOST, REGISTRY, type StackName, stackOf } from './layout.ts';

const RUNC = '/usr/local/bin/runc-without-cgroups';

const linked = (names: readonly string[]): HostFile[] =>
  names.map(name => ({ path: `/usr/local/bin/${name}`, linkTo: `${PROGRAMS_IN_HOST}/${name}` }));

/**
 * Returns the head node's files in a kubeadm lab. As the administrator's machine, it has kubectl, etcdctl and an
 * inventory.
 */
export function kubeadmHeadFiles(hosts: readonly HostName[]): HostFile[] {
  return [
    ...linked(['kubectl']),
    { path: '/usr/bin/etcdctl', linkTo: `${CURRENT_ETCD}/bin/etcdctl` },
    ...inventoryFiles('kube_control_plane', hosts),
  ];
}

/** Returns the files of a kubeadm node. Like a real one, it has neither etcd nor etcdctl. */
export function kubeadmNodeFiles(stack: StackName | undefined): HostFile[] {
  return [
    ...linked(['kubeadm', 'kubectl']),
    ...(stackOf(stack).needsTools ? olderTools() : []),
    ...kubeletFiles(
      // The kubelet 1.30 does not accept `none` in its configuration, so a flag empties that list.
      '$KUBELET_KUBEADM_ARGS --enforce-node-allocatable= --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf',
      stack,
    ),
  ];
}

/**
 * Neither Debian nor conda-forge has crictl, so a script passes kubeadm's requests on to containerd. Only kube-proxy
 * would use the other two programs, and it does not run.
 */
const olderTools = (): HostFile[] => [
  { path: '/usr/local/bin/crictl', text: `#!/bin/sh\n${loadScript('lab-crictl')}`, mode: 0o755 },
  ...['conntrack', 'iptables'].map(name => ({ path: `/usr/sbin/${name}`, linkTo: '/bin/false' })),
];

/** Returns the files of a real kubelet that is started with `options`, and of its container runtime. */
export function kubeletFiles(options: string, stack?: StackName): HostFile[] {
  return [
    ...linked(['kubelet', 'containerd', 'containerd-shim-runc-v2', 'ctr', 'runc']),
    { path: RUNC, text: `#!/bin/sh\n${loadScript('lab-runc')}`, mode: 0o755 },
    { path: '/etc/containerd/config.toml', text: containerdConfig(stackOf(stack).pauseImage) },
    ...enabledUnit('containerd.service', CONTAINERD_UNIT),
    { path: '/etc/kubelet-sysctl/1', text: '1\n' },
    { path: '/etc/kubelet-sysctl/10', text: '10\n' },
    ...enabledUnit('kubelet.service', kubeletUnit(options)),
  ];
}

const containerdConfig = (pauseImage: string): string => `version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "${REGISTRY}/${pauseImage}"
disable_cgroup = true
disable_apparmor = true
restrict_oom_score_adj = true
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
BinaryName = "${RUNC}"
NoNewKeyring = true
`;

/** This file exists once a node has imported its images. */
export const IMPORTED = '/var/lib/containerd/imported';

const CONTAINERD_UNIT = `[Service]
Type=notify
ExecStart=/usr/local/bin/containerd
ExecStartPost=/bin/sh -ec 'test ! -e ${IMPORTED} || exit 0; ls ${IMAGES_IN_HOST}/*.tar | xargs -n 1 ctr -n k8s.io images import; touch ${IMPORTED}'
TimeoutStartSec=600
Delegate=yes
KillMode=process
Restart=always
`;

/**
 * Returns the kubelet's unit. The kubelet tries to change machine-wide kernel settings, so plain files are mounted over
 * them, and /proc/sys stays read-only.
 */
const kubeletUnit = (options: string): string => `[Unit]
After=containerd.service
StartLimitIntervalSec=0

[Service]
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
BindReadOnlyPaths=/etc/kubelet-sysctl/1:/proc/sys/kernel/panic_on_oops /etc/kubelet-sysctl/1:/proc/sys/vm/overcommit_memory /etc/kubelet-sysctl/10:/proc/sys/kernel/panic
ExecStartPre=+/bin/ln -sf /dev/null /dev/kmsg
ExecStart=/usr/local/bin/kubelet --config=/var/lib/kubelet/config.yaml ${options}
Restart=always
RestartSec=10
`;

/** The settings with which a kubelet runs on a host that has no control groups of its own. */
export const KUBELET_CONFIGURATION = {
  apiVersion: 'kubelet.config.k8s.io/v1beta1',
  kind: 'KubeletConfiguration',
  cgroupDriver: 'cgroupfs',
  cgroupsPerQOS: false,
  // Use `none`, because kubeadm would drop an empty list.
  enforceNodeAllocatable: ['none'],
  failSwapOn: false,
  makeIPTablesUtilChains: false,
  localStorageCapacityIsolation: false,
  imageGCHighThresholdPercent: 100,
  evictionHard: { 'nodefs.available': '0%' },
  oomScoreAdj: 0,
  resolvConf: '',
  featureGates: { KubeletInUserNamespace: true },
} as const;
