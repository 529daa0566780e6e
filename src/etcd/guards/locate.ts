import { posix } from 'node:path';
import { accessTo, isSameRoute, namesCluster } from '../../core/cluster.ts';
import type { ClusterAccess, Risk, ServiceRisk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing, rethrowUnlessFailure } from '../../core/limits/or-nothing.ts';
import { isLoopbackHost } from '../../core/survey/loopback.ts';
import { readCommand } from '../../host/read-command.ts';
import { overlapsDirectory, touchesDataDirectory } from '../../host/shell-analysis/data-directory.ts';
import { etcdctlHosts, openClient, otherHost, seenHosts } from '../client/client.ts';
import { nodeOf } from '../client/find-member.ts';
import { readCluster } from '../client/read-cluster.ts';
import { readSettings } from '../client/read-settings.ts';
import { readInstallation } from '../client/survey/member-data.ts';
import type { EtcdSettings, HostSettings } from '../model/settings.ts';
import { withSelectedNodes } from './selected-nodes.ts';

/**
 * Assigns a risk to the cluster of the affected host, regardless of which cluster the task targets. Returns one risk
 * per cluster, and none for data or a selection of nodes that belong to no member.
 */
export async function locate(declared: Risk, probe: Probe): Promise<readonly Risk[]> {
  const selected = await withSelectedNodes(declared, probe);
  if (!selected) return [];
  const risk = withHostNames(selected, probe);
  if (risk.kind !== 'membership' && risk.kind !== 'service') return [risk];
  const given = accessTo(probe.cluster, risk.access);
  if (risk.kind === 'membership' || risk.anyHost || risk.hosts.length === 0) {
    // Without endpoints, etcdctl talks to the cluster of the host it runs on. At a site without a head node, however,
    // the local machine may run an unrelated etcd.
    const isDecided = namesCluster(risk.access) || (given.group !== undefined && probe.name === 'localhost');
    return [{ ...risk, access: isDecided ? given : await accessOn(probe.name, given, probe) }];
  }
  if (await isCopy(risk, probe)) return [];
  const found = await Promise.all(risk.hosts.map(async host => ({ host, access: await accessOn(host, given, probe) })));
  return [...Map.groupBy(found, ({ access }) => JSON.stringify(access)).values()].map(group => ({
    ...risk,
    hosts: group.map(({ host }) => host),
    access: group[0]?.access ?? given,
  }));
}

/** A command may give a host by its address, but the guards can read only the hosts that they know by name. */
function withHostNames(risk: Risk, probe: Probe): Risk {
  if (risk.kind !== 'service' && risk.kind !== 'start') return risk;
  // Several hosts may share a loopback address, each with its own port.
  return { ...risk, hosts: risk.hosts.map(host => (isLoopbackHost(host) ? host : (probe.hostAt(host) ?? host))) };
}

async function accessOn(host: string, given: ClusterAccess, probe: Probe): Promise<ClusterAccess> {
  if (given.via?.includes(host) || seenHosts(probe, given).includes(host)) return given;
  const listed = probe.clusters.findLast(({ group }) => probe.group(group).includes(host));
  const isOther = listed !== undefined && !isSameRoute(listed.access, given) && !given.endpoints;
  if (isOther && (await mayHaveModule(host, listed.access, probe))) return listed.access;
  if (etcdctlHosts(probe, given).includes(host)) return given;
  const running = (await settingsOn(host, probe))?.running;
  return running ? accessThrough(host, running) : given;
}

/**
 * Checks whether the host may have the cluster's environment module. It has none if its inventory group is merely named
 * like a cluster's group.
 */
async function mayHaveModule(host: string, access: ClusterAccess, probe: Probe): Promise<boolean> {
  try {
    await openClient(otherHost(probe, host), access);
    return true;
  } catch (error) {
    rethrowUnlessFailure(error);
    return error.code === 'unreachable';
  }
}

/** Reads the etcd settings of a host. Returns undefined if the host cannot be queried. */
async function settingsOn(host: string, probe: Probe): Promise<HostSettings | undefined> {
  return await orNothing(() => readSettings(otherHost(probe, host)));
}

/** Builds access settings for a member from its own certificate and the etcdctl next to its etcd binary. */
function accessThrough(host: string, { clientUrls, serverCertificate, program }: EtcdSettings): ClusterAccess {
  const { authority, cert, key } = serverCertificate;
  return {
    endpoints: clientUrls,
    via: [host],
    ...(authority && { cacert: authority }),
    ...(cert && key && { cert, key }),
    ...(program?.startsWith('/') && { etcdctl: posix.join(posix.dirname(program), 'etcdctl') }),
  };
}

/** True if a path resembles a member's data directory, but no member keeps its data there. */
async function isCopy({ effect, path, hosts: [host = ''] }: ServiceRisk, probe: Probe): Promise<boolean> {
  if (effect === 'stop' || path === undefined || touchesDataDirectory(path)) return false;
  const found = await settingsOn(host, probe);
  const launches = [found?.running, found?.nextStart, found?.afterReload].filter(settings => settings !== undefined);
  if (found?.unreadable.length !== 0) return false;
  if (launches.length === 0) return found.others.length === 0 && !(await mayBeOfMember(host, path, probe));
  const directories = [...new Set(launches.flatMap(({ dataDir, walDir }) => [dataDir, walDir]))];
  const out = await otherHost(probe, host).read(readCommand(['readlink', '-m', '--', path, ...directories]));
  const [realPath = '', ...realDirectories] = out.stdout.trimEnd().split('\n');
  if (out.code !== 0 || realDirectories.length !== directories.length) return false;
  const isInUse = (one: string) => [...directories, ...realDirectories].some(used => overlapsDirectory(one, used));
  return !isInUse(path) && !isInUse(realPath);
}

/** Judges a path on a host without settings of etcd, which may have lost its unit, or mount another host's data. */
async function mayBeOfMember(host: string, path: string, probe: Probe): Promise<boolean> {
  const clusters = probe.clusters.filter(({ group }) => probe.group(group).length > 0);
  if (clusters.some(({ group }) => probe.group(group).includes(host))) return true;
  const found = await readInstallation(otherHost(probe, host), { dataDir: path, walDir: `${path}/member/wal` });
  if ('why' in found) return true;
  const { clusterId } = found.value.data ?? {};
  const views = await Promise.all(clusters.map(({ access }) => orNothing(() => readCluster(probe, access))));
  return views.some(
    view => !view || view.cluster.id === clusterId || view.cluster.members.some(one => nodeOf(probe, one) === host),
  );
}
