import { labProcesses } from '../cleanup.ts';
import { clientUrlOf, tlsOptions } from '../client.ts';
import { headOf } from '../head-nodes.ts';
import { isWorking } from '../host-process.ts';
import { type Lab, runIn } from '../hosts.ts';
import { etcdBinDirectory } from '../image/files.ts';
import { LabProblem } from '../problem.ts';
import { type HostRecord, hasBcm, nameOption } from '../record.ts';
import { STATE_FILE } from '../standin/state.ts';
import { waitWhileProgressing } from './patience.ts';

/** The time limit of a single check of a host, in seconds, unless a longer wait has raised it. */
const QUICK_S = 2;

/** Waits until the head node's root can run commands on all the hosts that are on and not cut off. */
export async function waitForSsh(lab: Lab, patienceMs: number): Promise<void> {
  const head = headOf(lab.record);
  const hosts = lab.record.hosts.filter(host => host.power === 'on' && !host.cut);
  const ssh = (limitS: number): string[] => ['ssh', '-o', 'BatchMode=yes', '-o', `ConnectTimeout=${limitS}`];
  await waitForAll(
    lab,
    hosts,
    patienceMs,
    'answer ssh',
    (host, limitS) => succeeds(lab, head, [...ssh(limitS), host.name, 'true'], limitS),
    host => `quorate lab shell ${host.name}${nameOption(lab.record.name)}`,
  );
}

/** Waits until etcd on each of these hosts answers a linearizable read, so that it is part of a quorum. */
export async function waitForEtcd(lab: Lab, hosts: readonly HostRecord[], patienceMs: number): Promise<void> {
  await waitForAll(lab, hosts, patienceMs, 'serve etcd', (host, limitS) => servesEtcd(lab, host, limitS));
}

/** Returns the host and the command that show why etcd does not start on a node. */
function logCommand(record: Lab['record'], node: string): string {
  if (hasBcm(record)) return 'headnode -- journalctl --no-pager -u cmd';
  return `${node} -- journalctl --no-pager -u ${record.kubeadm ? 'kubelet' : 'etcd'}`;
}

/** Waits until the CMDaemon stand-in has finished bootstrapping a new lab. Its last step is the API server. */
export async function waitForBcm(lab: Lab, patienceMs: number): Promise<void> {
  const argv = ['grep', '--quiet', '"bootstrapped": *true', STATE_FILE];
  await waitForAll(lab, [headOf(lab.record)], patienceMs, 'finish setting up etcd and the API server', (host, limitS) =>
    succeeds(lab, host, argv, limitS),
  );
}

/** Whether the etcd of this host answers a linearizable read. */
export function servesEtcd(lab: Lab, host: HostRecord, limitS = QUICK_S): Promise<boolean> {
  const { record } = lab;
  const argv = [
    `${etcdBinDirectory(record.etcdVersion)}/etcdctl`,
    `--endpoints=${clientUrlOf(record, host)}`,
    ...tlsOptions(record, host),
    `--dial-timeout=${limitS / 2}s`,
    `--command-timeout=${limitS}s`,
    'get',
    'quorate-lab',
  ];
  // The nodes of kubeadm have no etcdctl.
  return succeeds(lab, record.kubeadm ? headOf(record) : host, argv, limitS);
}

/** True if the host is a node of kubeadm whose API server is ready. */
export async function servesKubernetes(lab: Lab, host: HostRecord, limitS = QUICK_S): Promise<boolean> {
  if (lab.record.kubeadm === undefined) return false;
  const curl = ['curl', '--fail', '--max-time', `${limitS + 1}`, '--cacert', '/etc/kubernetes/pki/ca.crt'];
  return await succeeds(lab, host, [...curl, `https://${host.ip}:6443/readyz`], limitS);
}

export async function waitForKubernetes(lab: Lab, hosts: readonly HostRecord[], patienceMs: number): Promise<void> {
  await waitForAll(lab, hosts, patienceMs, 'serve Kubernetes', (host, limitS) => servesKubernetes(lab, host, limitS));
}

/** Runs a command that limits its own time to `limitS`. It is killed if it takes much longer than that. */
async function succeeds(lab: Lab, host: HostRecord, argv: readonly string[], limitS: number): Promise<boolean> {
  try {
    return (await runIn(lab, host, argv, { timeoutMs: limitS * 2500 })).exitCode === 0;
  } catch (error) {
    if (error instanceof LabProblem) return false;
    throw error;
  }
}

async function waitForAll(
  { machine, record }: Lab,
  hosts: readonly HostRecord[],
  patienceMs: number,
  what: string,
  isReady: (host: HostRecord, limitS: number) => Promise<boolean>,
  look = ({ name }: HostRecord): string => `quorate lab exec${nameOption(record.name)} ${logCommand(record, name)}`,
): Promise<void> {
  const startedMs = machine.nowMs();
  const seconds = (): number => Math.round((machine.nowMs() - startedMs) / 1000);
  const names = (some: readonly HostRecord[]): string => some.map(host => host.name).join(', ');
  const late = await waitWhileProgressing(machine, hosts, {
    patienceMs,
    // On a busy machine a login alone can take many seconds, so each check may take longer as the wait goes on.
    isReady: (host, waitedMs) => isReady(host, Math.min(QUICK_S + Math.floor(waitedMs / 3000), 30)),
    report: missing => machine.say(`waiting for ${names(missing)} to ${what} (${seconds()} s)`),
    async isWorking() {
      const processes = await labProcesses(machine, record.name);
      return (await Promise.all(processes.map(isWorking))).includes(true);
    },
  });
  const [first] = late;
  if (first === undefined) return;
  throw new LabProblem('failed', `after ${seconds()} s these do not ${what}: ${names(late)}`, look(first));
}
