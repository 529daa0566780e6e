// A host without an environment module reaches its own member by using that etcd's settings, unless the inventory
// overrides them.

import type { ClusterAccess } from '../../core/cluster.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { type Store, storeIn } from '../../core/survey/cluster-cache.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { coalescedRead } from '../../host/read-cache.ts';
import { certificateForClients, type EtcdSettings, effectiveSettings } from '../model/settings.ts';
import { isDefaultPeerUrl } from '../model/survey/host.ts';
import { readSettings } from './read-settings.ts';

/** How etcdctl reaches a host's own member. `endpoints` is empty if the host has no etcd. */
export type HostAccess = Omit<ClusterAccess, 'via' | 'module' | 'group'> & { readonly endpoints: readonly string[] };

interface CachedAccess {
  readonly access: HostAccess;
  /** For a stopped member: the host's entry in `writeCounts` before it was read. */
  readonly writeCount?: number;
}

/**
 * Caches the access of each host with a running etcd, and that of a stopped member until the run writes to its host.
 * Other hosts may be configured at any time, as may those whose platform writes their settings or runs them from an image.
 */
const accessCache: Store<Map<string, CachedAccess>> = () => new Map();

const writeCountOf = ({ clusterCache, name }: Probe): number => clusterCache.writeCounts.get(name) ?? 0;

/**
 * Determines how etcdctl reaches the host's own member. Throws Failure `task-failed` if the user may not read etcd's
 * settings, and passes on errors from `read`.
 */
export async function readHostAccess(probe: Probe): Promise<HostAccess> {
  const cache = storeIn(probe.clusterCache, accessCache);
  const cached = cache.get(probe.name);
  if (cached && (cached.writeCount === undefined || cached.writeCount === writeCountOf(probe))) return cached.access;
  return await coalescedRead(probe, `access of ${probe.name}`, () => readUncached(probe, cache));
}

async function readUncached(probe: Probe, cache: Map<string, CachedAccess>): Promise<HostAccess> {
  const writeCount = writeCountOf(probe);
  const given = givenByInventory(probe);
  const host = await readSettings(probe);
  if (host.unreadable.length > 0 && !given.endpoints) throw notPermitted(probe.name, host.unreadable);
  const settings = effectiveSettings(host);
  const etcdctl = given.etcdctl ?? (await probe.platform.findEtcdctl(probe, settings?.program));
  const access = {
    endpoints: settings?.clientUrls ?? [],
    ...(settings && certificatesOf(settings)),
    ...given,
    etcdctl,
  };
  if (endsWithProcess(etcdctl)) return access;
  const hasMemberUnit = host.unit.load === 'loaded' && settings?.peerUrls.some(url => !isDefaultPeerUrl(url)) === true;
  if (host.running) cache.set(probe.name, { access });
  else if (hasMemberUnit && !probe.platform.provisioner && !probe.platform.imagePrograms)
    cache.set(probe.name, { access, writeCount });
  return access;
}

/** True for a path into a container. Once that has ended, the path may lead into the next process with its ID. */
export const endsWithProcess = (path: string): boolean => path.startsWith('/proc/');

export function notPermitted(host: string, files: readonly string[]): Failure {
  return new Failure('task-failed', `${host}: the user may not read the settings of etcd in ${files.join(', ')}`, {
    note: 'log in as root, or set ansible_become=true for the hosts of etcd in the inventory',
  });
}

function givenByInventory(probe: Probe): Partial<HostAccess> {
  const [endpoints, cacert, cert, key, etcdctl] = ['endpoints', 'cacert', 'cert', 'key', 'path'].map(name =>
    probe.setting(`etcdctl_${name}`),
  );
  return withoutUndefined({
    endpoints: endpoints ? endpoints.split(',') : undefined,
    cacert: cacert || undefined,
    cert: cert || undefined,
    key: key || undefined,
    etcdctl: etcdctl || undefined,
  });
}

/**
 * Returns the environment variables that pass the credentials to etcdctl. A flag would show the password to everybody
 * on the host.
 */
export function loginVariables(probe: Probe): Readonly<Record<string, string>> | undefined {
  const password = probe.setting('etcdctl_password');
  if (password === undefined) return undefined;
  return { ETCDCTL_USER: probe.setting('etcdctl_user') ?? 'root', ETCDCTL_PASSWORD: password };
}

function certificatesOf(settings: EtcdSettings): Partial<HostAccess> {
  if (!settings.clientUrls.some(url => url.startsWith('https:'))) return {};
  const { cert, key, authority: cacert } = certificateForClients(settings);
  return { ...(cacert && { cacert }), ...(cert && key && { cert, key }) };
}
