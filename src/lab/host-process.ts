import { existsSync } from 'node:fs';
import { readFile, readlink } from 'node:fs/promises';
import { etcdBinDirectory, NODE_IMAGE } from './image/files.ts';
import type { Image } from './image/image.ts';
import { CONTAINERD_ROOT, IMAGES_IN_HOST, type KubeadmInstallation, PROGRAMS_IN_HOST } from './kubeadm/layout.ts';
import type { Machine } from './machine.ts';
import { hostNamespace, isHeadNode, machineName } from './names.ts';
import { namespaceDirectory } from './network.ts';
import type { HostPaths } from './paths.ts';

/** A process that cannot be mistaken for a later one with the same pid. */
export interface ProcessIdentity {
  readonly pid: number;
  /** The process's start time in clock ticks since boot, from /proc/PID/stat. */
  readonly startTime: string;
}

/**
 * Returns the hierarchies in which to create control groups: systemd's cgroup v1 hierarchy and the v2 hierarchy,
 * whichever the machine has.
 */
export function cgroupRoots(): string[] {
  const hybrid = ['/sys/fs/cgroup/systemd', '/sys/fs/cgroup/unified'].filter(path => existsSync(path));
  return hybrid.length > 0 ? hybrid : ['/sys/fs/cgroup'];
}

export const cgroupName = (lab: string): string => `quorate.${lab}`;

/** The path of the real kube-apiserver inside a host. */
export const API_SERVER_PROGRAM = '/opt/kube-apiserver';

export interface BootPlan {
  readonly lab: string;
  readonly host: string;
  readonly image: Image;
  readonly paths: HostPaths;
  /** Directories of this machine, keyed by their mount point in the host. */
  readonly common: ReadonlyMap<string, string>;
  readonly packageRoot: string;
  readonly nodeBinary: string;
  /** Set if the host runs an API server as a static pod. It is a real one if `program` is given. */
  readonly controlPlane?: { readonly program: string | undefined } | undefined;
  /** Set if BCM synchronizes the host with the image. */
  readonly seesImage?: boolean;
  /** Set if the host can run a real kubelet. */
  readonly kubernetes?: KubeadmInstallation | undefined;
}

/**
 * Returns the command that boots the host as a container, with its own processes, mounts, host name and network
 * namespace.
 */
export function nspawnArgv(plan: BootPlan): string[] {
  const { host, image, lab, paths } = plan;
  const programs = image.etcdPrograms;
  const bin = etcdBinDirectory(image.etcdVersion);
  const software = [
    `--bind-ro=${escaped(plan.packageRoot)}:/opt/quorate`,
    `--bind-ro=${escaped(plan.nodeBinary)}:/opt/quorate-node`,
  ];
  return [
    'systemd-nspawn',
    '--quiet',
    '--register=no',
    '--keep-unit',
    '--boot',
    `--directory=${paths.root}`,
    `--machine=${machineName(lab, host)}`,
    `--hostname=${host}`,
    `--network-namespace-path=${namespaceDirectory}/${hostNamespace(lab, host)}`,
    // As on a real server, root may read and change the routes and the firewall. They are those of this host alone.
    '--capability=CAP_NET_ADMIN',
    '--resolv-conf=off',
    '--timezone=off',
    '--link-journal=no',
    '--console=pipe',
    ...[...plan.common].map(([there, here]) => `--bind=${escaped(here)}:${there}`),
    ...(programs === undefined ? [] : [`--bind-ro=${escaped(`${programs}/bin`)}:${escaped(bin)}`]),
    ...(isHeadNode({ name: host }) || plan.controlPlane || plan.kubernetes ? software : []),
    ...(plan.seesImage ? [`--bind-ro=${escaped(image.root)}:${NODE_IMAGE}`] : []),
    ...(plan.kubernetes ? kubernetesBinds(plan.kubernetes, paths) : []),
    ...(plan.controlPlane?.program ? [`--bind-ro=${escaped(plan.controlPlane.program)}:${API_SERVER_PROGRAM}`] : []),
  ];
}

const kubernetesBinds = ({ programs, images }: KubeadmInstallation, { containerd }: HostPaths): string[] => [
  `--bind-ro=${escaped(programs)}:${PROGRAMS_IN_HOST}`,
  `--bind-ro=${escaped(images)}:${IMAGES_IN_HOST}`,
  `--bind=${escaped(containerd)}:${CONTAINERD_ROOT}`,
];

// Escapes colons, which separate the two paths of --bind.
const escaped = (path: string): string => path.replace(/[\\:]/g, '\\$&');

/**
 * The shell script that supervises a host. It mounts the overlay in its own namespace, so that the mount disappears
 * with the processes. It restarts nspawn after exit status 133, which means that the host is rebooting.
 */
const supervisor = `set -e
lower=$1 paths=$2 cgroup=$3 roots=$4
shift 4
mount -t overlay overlay -o "lowerdir=$lower,upperdir=$paths/upper,workdir=$paths/work" "$paths/root"
join() { for root in $roots; do mkdir -p "$root/$cgroup/$1"; echo $2 > "$root/$cgroup/$1/cgroup.procs"; done; }
join supervisor $$
while :; do
  set +e
  sh -ec 'cgroup=$1 roots=$2; shift 2
    for root in $roots; do mkdir -p "$root/$cgroup"; echo $$ > "$root/$cgroup/cgroup.procs"; done
    exec "$@"' sh "$cgroup/host" "$roots" "$@"
  status=$?
  set -e
  [ "$status" -eq 133 ] || exit "$status"
done
`;

/** Switches a host on. Its network namespace must already exist. */
export async function boot(machine: Machine, plan: BootPlan): Promise<ProcessIdentity> {
  const pid = machine.detach(
    [
      'unshare',
      '--mount',
      '--propagation=slave',
      '--',
      'sh',
      '-c',
      supervisor,
      'quorate-host',
      plan.image.root,
      plan.paths.directory,
      `${cgroupName(plan.lab)}/${plan.host}`,
      cgroupRoots().join(' '),
      ...nspawnArgv(plan),
    ],
    { lab: plan.lab, outputFile: plan.paths.console },
  );
  const startTime = await processStartTime(pid);
  return { pid, startTime: startTime ?? '' };
}

export async function isAlive(one: ProcessIdentity): Promise<boolean> {
  return (await processStartTime(one.pid)) === one.startTime;
}

/**
 * Returns the pid of the host's init process (systemd) as seen from this machine, or undefined if it is not running.
 */
export async function findLeader(supervisor: ProcessIdentity): Promise<number | undefined> {
  if (!(await isAlive(supervisor))) return undefined;
  const ours = await readlink('/proc/self/ns/pid');
  for (const nspawn of await children(supervisor.pid)) {
    for (const child of await children(nspawn)) {
      const theirs = await readlink(`/proc/${child}/ns/pid`).catch(() => ours);
      if (theirs !== ours) return child;
    }
  }
  return undefined;
}

async function children(pid: number): Promise<number[]> {
  const text = await readFile(`/proc/${pid}/task/${pid}/children`, 'utf8').catch(() => '');
  return text.trim().split(' ').filter(Boolean).map(Number);
}

/** Identifies the process that has this pid now. Undefined if there is none, or only a zombie. */
export async function identityOf(pid: number): Promise<ProcessIdentity | undefined> {
  const startTime = await processStartTime(pid);
  return startTime === undefined ? undefined : { pid, startTime };
}

/** True if the process is running, or is waiting for a processor or the disk. */
export async function isWorking({ pid }: ProcessIdentity): Promise<boolean> {
  const [state] = await statFields(pid);
  return state === 'R' || state === 'D';
}

async function processStartTime(pid: number): Promise<string | undefined> {
  const fields = await statFields(pid);
  return fields[0] === 'Z' ? undefined : fields[19];
}

/** Returns the fields of /proc/PID/stat from the third one on, which is the state. Empty if the process is gone. */
async function statFields(pid: number): Promise<readonly string[]> {
  const stat = await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => undefined);
  // The second field may hold spaces and parentheses, so the third one begins after the last parenthesis.
  return stat?.slice(stat.lastIndexOf(')') + 2).split(' ') ?? [];
}
