// The certificates of a control plane, named as kubeadm names them. The real ones differ from host to host; here all
// have the same.
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { etcdClusterOf, type SiteTraits } from '../../site/traits.ts';
import { NEW_KEY, openssl, sign } from '../cmdaemon/certificates.ts';
import { CERTIFICATE_DIR } from '../cmdaemon/etcd-unit.ts';
import type { NodeFile } from '../cmdaemon/node-file.ts';
import { pkiOf } from './manifest.ts';

const SIGNED = ['apiserver', 'apiserver-kubelet-client', 'front-proxy-client', 'apiserver-etcd-client'];
const ETCD_CLIENT = { subject: 'kube-apiserver-etcd-client', alternatives: '' };
const ETCD_AUTHORITY = 'etcd/ca.crt';
const AUTHORITIES = ['ca', 'front-proxy-ca'];

/**
 * Creates certificates on the head node for API servers at these addresses. Resolves to the files that each
 * control-plane host needs.
 */
export async function makeCertificates(addresses: readonly string[], site: SiteTraits): Promise<readonly NodeFile[]> {
  const pki = pkiOf(site);
  const made = `${pki}.new`;
  const etcd = `${CERTIFICATE_DIR}/etcdca-${etcdClusterOf(site)}`;
  const names = ['kubernetes.default.svc', 'localhost'].map(name => `DNS:${name}`);
  const alternatives = `subjectAltName=${[...names, ...['127.0.0.1', '10.150.0.1', ...addresses].map(ip => `IP:${ip}`)].join()}`;
  await openssl(`
umask 077
mkdir -p '${made}'
cd '${made}'
${AUTHORITIES.map(name => `openssl req -x509 ${NEW_KEY} -keyout ${name}.key -out ${name}.pem -subj '/CN=${name}'`).join('\n')}
${sign('ca', { into: 'apiserver', subject: 'kube-apiserver', alternatives })}
${sign('ca', { into: 'apiserver-kubelet-client', subject: 'kube-apiserver-kubelet-client/O=system:masters', alternatives: '' })}
${sign('front-proxy-ca', { into: 'front-proxy-client', subject: 'front-proxy-client', alternatives: '' })}
${sign(etcd, { ...ETCD_CLIENT, into: 'apiserver-etcd-client' })}
openssl genrsa -out sa.key 2048
openssl rsa -in sa.key -pubout -out sa.pub
`);
  const files = await readCertificates(site, name =>
    name === ETCD_AUTHORITY ? `${etcd}.pem` : `${made}/${name.replace('.crt', '.pem')}`,
  );
  await rm(made, { recursive: true });
  return files;
}

/** Reads the files that each control-plane host needs, by default from the head node's own copies. */
export function readCertificates(site: SiteTraits, sourceOf?: (name: string) => string): Promise<readonly NodeFile[]> {
  const pairs = [...AUTHORITIES, ...SIGNED].flatMap(name => [`${name}.crt`, `${name}.key`]);
  const files = [...pairs, 'sa.key', 'sa.pub', ETCD_AUTHORITY].map(async name => {
    const path = `${pkiOf(site)}/${name}`;
    return {
      path,
      text: await readFile(sourceOf?.(name) ?? path, 'utf8'),
      mode: name.endsWith('.key') ? 0o600 : 0o644,
    };
  });
  return Promise.all(files);
}

/** Issues a new certificate with which an API server reaches etcd. */
export async function reissueEtcdClient(site: SiteTraits): Promise<readonly NodeFile[]> {
  const work = await mkdtemp(join(tmpdir(), 'certificate-'));
  const path = `${pkiOf(site)}/apiserver-etcd-client`;
  try {
    await openssl(sign(`${CERTIFICATE_DIR}/etcdca-${etcdClusterOf(site)}`, { ...ETCD_CLIENT, into: `${work}/client` }));
    return [
      { path: `${path}.key`, text: await readFile(`${work}/client.key`, 'utf8'), mode: 0o600 },
      { path: `${path}.crt`, text: await readFile(`${work}/client.pem`, 'utf8'), mode: 0o644 },
    ];
  } finally {
    await rm(work, { recursive: true });
  }
}
