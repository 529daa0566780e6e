// Creates etcd's certificates with openssl on the head node. Each cluster has one CA and one client certificate. Each
// member has a peer certificate, which also serves clients unless the site uses a separate one.

import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { SiteTraits } from '../../site/traits.ts';
import { clientCertificate, environmentModules } from './environment-module.ts';
import type { CertificateAuthority } from './managed-node.ts';
import type { NodeFile } from './node-file.ts';
import { runScript } from './remote-shell.ts';

const OPENSSL_MS = 20_000;
export const NEW_KEY = '-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 3650';

/** Opens the certificate authorities stored in `directory` on this host, which is the head node. */
export function openAuthority(directory: string, etcdVersion: string, site: SiteTraits): CertificateAuthority {
  const prepared = new Map<string, Promise<void>>();
  const prepare = (cluster: string): Promise<void> =>
    prepared.getOrInsertComputed(cluster, () => prepareCluster(directory, cluster, etcdVersion, site));
  return {
    prepare,
    issue: async ({ node, ip, cluster, certificate, key, server }) => {
      await prepare(cluster);
      const authority = `${directory}/etcdca-${cluster}`;
      const client = clientCertificate(cluster);
      const work = await mkdtemp(join(tmpdir(), 'certificate-'));
      try {
        const names = `subjectAltName=IP:${ip},IP:127.0.0.1,DNS:${node},DNS:localhost`;
        await openssl(`umask 077\n${sign(authority, { into: `${work}/member`, subject: node, alternatives: names })}`);
        const file = async (from: string, path: string, mode: number): Promise<NodeFile> => ({
          path,
          text: await readFile(from, 'utf8'),
          mode,
        });
        const serverFiles: NodeFile[] = [];
        if (server) {
          await openssl(
            `umask 077\n${sign(authority, { into: `${work}/server`, subject: node, alternatives: names })}`,
          );
          serverFiles.push(await file(`${work}/server.key`, server.key, 0o600));
          serverFiles.push(await file(`${work}/server.pem`, server.certificate, 0o644));
        }
        return await Promise.all([
          ...serverFiles.map((one): NodeFile => ({ ...one, ifMissing: true })),
          file(`${authority}.pem`, `${authority}.pem`, 0o644),
          file(`${client}.pem`, `${client}.pem`, 0o644),
          file(`${client}.key`, `${client}.key`, 0o600),
          file(`${work}/member.key`, key, 0o600),
          // This file is written last, so its presence means that all the others exist.
          file(`${work}/member.pem`, certificate, 0o644),
        ]);
      } finally {
        await rm(work, { recursive: true, force: true });
      }
    },
  };
}

async function prepareCluster(directory: string, cluster: string, version: string, site: SiteTraits): Promise<void> {
  const authority = `${directory}/etcdca-${cluster}`;
  const client = clientCertificate(cluster);
  await openssl(`
umask 077
mkdir -p '${directory}'
[ -s '${client}.pem' ] && exit 0
openssl req -x509 ${NEW_KEY} -keyout '${authority}.key' -out '${authority}.pem' -subj '/CN=etcd CA ${cluster}'
${sign(authority, { into: client, subject: 'root', alternatives: '' })}
chmod 644 '${authority}.pem' '${client}.pem'
`);
  for (const { path, text, mode } of environmentModules({ cluster, version, endpoints: [], site })) {
    await mkdir(dirname(path), { recursive: true });
    // Don't overwrite the module: on a head node that is a member, it contains that member's endpoint.
    if (!existsSync(path)) await writeFile(path, text, { mode });
  }
}

interface Request {
  /** The path of the certificate and its key, without the file extension. */
  readonly into: string;
  readonly subject: string;
  readonly alternatives: string;
}

/** Returns shell commands that create a key and its certificate, signed by the CA at the path `authority`. */
export const sign = (authority: string, { into, subject, alternatives }: Request): string => `
openssl req -new ${NEW_KEY.replace(' -days 3650', '')} -keyout '${into}.key' -subj '/CN=${subject}' |
  openssl x509 -req -CA '${authority}.pem' -CAkey '${authority}.key' -days 3650 -out '${into}.pem' \\
    -set_serial "0x$(openssl rand -hex 16)" -extfile /dev/fd/3 3<<END
keyUsage=digitalSignature,keyEncipherment
extendedKeyUsage=serverAuth,clientAuth
${alternatives}
END
`;

export async function openssl(script: string): Promise<void> {
  const { status } = await runScript(undefined, `exec 2>/dev/null\nset -e\n${script}`, OPENSSL_MS);
  if (status !== 0) throw new Error(`openssl ended with ${status}`);
}
