import { checkpointNames } from './checkpoint.ts';
import { isOn, type Lab, runIn } from './hosts.ts';
import { type HostRecord, mayRunEtcd } from './record.ts';
import { servesEtcd } from './waiting/readiness.ts';

interface HostStatus {
  readonly name: string;
  readonly ip: string;
  readonly power: 'on' | 'off';
  readonly cut: boolean;
  /**
   * `serving` if etcd answers a linearizable read, or else the state of its systemd unit. Absent if the host is off.
   */
  readonly etcd?: string;
}

export interface LabStatus {
  readonly name: string;
  readonly state: 'up' | 'partly up' | 'not running' | 'unfinished';
  /** The version of etcd. Absent while the lab is unfinished. */
  readonly etcdVersion?: string;
  readonly scale?: number;
  readonly hosts: readonly HostStatus[];
  readonly checkpoints: readonly string[];
}

export async function labStatus(lab: Lab): Promise<LabStatus> {
  const { record, paths } = lab;
  const hosts = await Promise.all(record.hosts.map(host => hostStatus(lab, host)));
  const on = hosts.filter(host => host.power === 'on').length;
  const runningState = on === hosts.length ? 'up' : 'partly up';
  return {
    name: record.name,
    state: on === 0 ? 'not running' : runningState,
    etcdVersion: record.etcdVersion,
    scale: record.scale,
    hosts,
    checkpoints: await checkpointNames(paths),
  };
}

/** Returns the status of a lab whose `up` is in progress or was interrupted. */
export function unfinishedStatus(name: string): LabStatus {
  return { name, state: 'unfinished', hosts: [], checkpoints: [] };
}

async function hostStatus(lab: Lab, host: HostRecord): Promise<HostStatus> {
  const { name, ip, cut } = host;
  if (!(await isOn(host))) return { name, ip, power: 'off', cut };
  if (!mayRunEtcd(lab.record, host)) return { name, ip, power: 'on', cut };
  const etcd = await etcdState(lab, host).catch(async error => {
    if (await isOn(host)) throw error;
    // The host was switched off during the query.
    return undefined;
  });
  return etcd === undefined ? { name, ip, power: 'off', cut } : { name, ip, power: 'on', cut, etcd };
}

async function etcdState(lab: Lab, host: HostRecord): Promise<string> {
  if (lab.record.kubeadm) return await podState(lab, host);
  const unit = await runIn(lab, host, [
    '/usr/bin/systemctl',
    'show',
    '--property=ActiveState,LoadState',
    '--value',
    'etcd.service',
  ]);
  if (unit.stdout.includes('masked') || unit.stdout.includes('not-found')) return 'none';
  if (await servesEtcd(lab, host)) return 'serving';
  return (
    unit.stdout.split('\n').find(line => /^(active|inactive|failed|activating|deactivating)$/.test(line)) ?? 'unknown'
  );
}

async function podState(lab: Lab, host: HostRecord): Promise<string> {
  const succeeds = async (...argv: string[]): Promise<boolean> => (await runIn(lab, host, argv)).exitCode === 0;
  if (await succeeds('pgrep', '--exact', 'etcd')) return (await servesEtcd(lab, host)) ? 'serving' : 'active';
  return (await succeeds('test', '-e', '/etc/kubernetes/kubelet.conf')) ? 'inactive' : 'none';
}

/** Formats the status for display: one line for the lab, and one per host. */
export function statusText(status: LabStatus): string {
  const width = Math.max(...status.hosts.map(host => host.name.length));
  const lines = status.hosts.map(host => {
    const words = [host.name.padEnd(width), host.ip.padEnd(14), host.power.padEnd(3)];
    if (host.etcd !== undefined && host.etcd !== 'none') words.push(`etcd ${host.etcd}`);
    if (host.cut) words.push('cut off');
    return `  ${words.join('  ').trimEnd()}`;
  });
  const delays = status.scale === undefined ? '' : `, etcd ${status.etcdVersion}, delays × ${status.scale}`;
  return [
    `practice cluster "${status.name}": ${status.state}${delays}`,
    ...lines,
    ...(status.checkpoints.length === 0 ? [] : [`  checkpoints: ${status.checkpoints.join(', ')}`]),
  ].join('\n');
}
