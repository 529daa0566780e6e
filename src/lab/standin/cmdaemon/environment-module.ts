// The environment module of an etcd cluster: `module load etcd/CLUSTER` brings etcdctl, its certificates and its
// endpoint.
import { CURRENT_ETCD, etcdConfigDirectory } from '../../image/files.ts';
import type { SiteTraits } from '../../site/traits.ts';
import { ETCD_CLUSTER } from '../state.ts';
import type { NodeFile } from './node-file.ts';

/**
 * The module `etcd/kube-default/3.4.13` exists with any etcd version, so that the commands in the vendor's article work
 * as written.
 */
const ARTICLE_VERSION = '3.4.13';

export const MODULE_DIRECTORY = '/cm/local/modulefiles/etcd';

/** Returns the path of a cluster's client certificate, without the extension. A head node has one for each cluster. */
export const clientCertificate = (cluster: string): string =>
  `${etcdConfigDirectory}/${cluster === ETCD_CLUSTER ? 'client' : `client-${cluster}`}`;

/**
 * Returns the files of a cluster's environment module. `endpoints` holds the endpoint of the host's own member, and is
 * empty on a head node without a member.
 */
export function environmentModules(o: {
  readonly cluster: string;
  readonly version: string;
  readonly endpoints: readonly string[];
  readonly site: SiteTraits;
}): readonly NodeFile[] {
  if (o.site.includes('no-module')) return [];
  const endpoints = o.site.includes('module-without-endpoints') ? [] : o.endpoints;
  const client = clientCertificate(o.cluster);
  const environment = {
    ETCDCTL_API: '3',
    ...(endpoints.length === 0 ? {} : { ETCDCTL_ENDPOINTS: endpoints.join(',') }),
    ETCDCTL_CACERT: `${etcdConfigDirectory}/etcdca-${o.cluster}.pem`,
    ETCDCTL_CERT: `${client}.pem`,
    ETCDCTL_KEY: `${client}.key`,
  };
  const text = [
    '#%Module1.0',
    `module-whatis {etcd cluster ${o.cluster}}`,
    'conflict etcd',
    `prepend-path PATH ${CURRENT_ETCD}/bin`,
    ...Object.entries(environment).map(([name, value]) => `setenv ${name} ${value}`),
    '',
  ].join('\n');
  const names = [...new Set([o.version, ARTICLE_VERSION])];
  return names.map(name => ({ path: `${MODULE_DIRECTORY}/${o.cluster}/${name}`, text, mode: 0o644 }));
}
