// The configuration files for kubeadm. They contain secrets, so they reach it as private temporary files, never as
// arguments.
import { stringify } from 'yaml';
import { fieldOf } from '../../kubernetes/manifest.ts';
import type { Join } from './prerequisites.ts';

export interface JoinSecrets {
  readonly token: string;
  readonly certificateKey: string;
}

const apiVersionOf = ({ controlPlane }: Join): unknown => fieldOf(controlPlane.configuration, 'apiVersion');

const toYaml = (value: object): string => stringify(value, { version: '1.1' });

/** Builds the `JoinConfiguration` on top of the site's own. */
export function joinConfiguration(join: Join, { token, certificateKey }: JoinSecrets): string {
  const { siteConfiguration: site, address } = join;
  return toYaml({
    apiVersion: apiVersionOf(join),
    kind: 'JoinConfiguration',
    ...site,
    discovery: discoveryOf(join, token),
    controlPlane: {
      localAPIEndpoint: { ...siteSection(join, 'controlPlane', 'localAPIEndpoint'), advertiseAddress: address },
      certificateKey,
    },
  });
}

const siteSection = ({ siteConfiguration }: Join, ...path: readonly string[]): object =>
  Object.assign({}, path.reduce<unknown>(fieldOf, siteConfiguration));

/** The site may choose how the node finds and trusts the cluster. The token is always that of this join. */
function discoveryOf(join: Join, token: string): object {
  const discovery = { ...siteSection(join, 'discovery'), tlsBootstrapToken: token };
  if ('file' in discovery) return discovery;
  const { X509Certificate, hash } = process.getBuiltinModule('node:crypto');
  const publicKey = new X509Certificate(join.authority).publicKey.export({ type: 'spki', format: 'der' });
  const usual = { apiServerEndpoint: join.endpoint, caCertHashes: [`sha256:${hash('sha256', publicKey)}`] };
  return { ...discovery, bootstrapToken: { ...usual, ...siteSection(join, 'discovery', 'bootstrapToken'), token } };
}

/**
 * Builds a configuration for a phase of `kubeadm init`. It includes the cluster's own, because kubeadm would otherwise
 * assume its defaults and look up a version on the Internet.
 */
function initConfiguration(join: Join, fields: object): string {
  const localAPIEndpoint = { ...siteSection(join, 'controlPlane', 'localAPIEndpoint'), advertiseAddress: join.address };
  const init = { apiVersion: apiVersionOf(join), kind: 'InitConfiguration', localAPIEndpoint, ...fields };
  return `${toYaml(init)}---\n${join.controlPlane.text}`;
}

export const uploadConfiguration = (join: Join, certificateKey: string): string =>
  initConfiguration(join, { certificateKey });

/** Builds the configuration with which `kubeadm init` writes the same manifests as the join will. */
export function previewConfiguration(join: Join): string {
  const criSocket = fieldOf(siteSection(join, 'nodeRegistration'), 'criSocket');
  return initConfiguration(join, {
    nodeRegistration: { criSocket },
    patches: fieldOf(join.siteConfiguration, 'patches'),
  });
}
