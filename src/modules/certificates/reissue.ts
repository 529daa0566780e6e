import type { Host } from '../../core/host.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { readAccess } from '../../host/read-file.ts';
import { type Authority, putInPlaceArgv, requestArgv, requestLike, signArgv } from '../../platforms/pki/authority.ts';
import type { CertificateFile } from '../../platforms/pki/holders.ts';
import { runChecked } from '../run-checked.ts';

const USAGES: ReadonlyMap<string, string> = new Map([
  ['1.3.6.1.5.5.7.3.1', 'serverAuth'],
  ['1.3.6.1.5.5.7.3.2', 'clientAuth'],
]);

/** Replaces a certificate on `host` and its key by new ones with the same subject, names, uses and lifetime. */
export async function reissue(
  host: Host,
  { path, key, certificates: [old] }: CertificateFile & { readonly key: string },
  authority: Authority,
): Promise<void> {
  const like = requestLike(old, { name: host.name, hosts: [], rename: text => text });
  const request = { ...like, usages: old?.keyUsage?.map(usage => USAGES.get(usage) ?? usage) };
  const access = (await readAccess(host, key)) ?? { mode: '600', owner: 'root:' };
  const input = await runChecked(host, requestArgv(key, request));
  const certificate = await runChecked(otherHost(host, authority.host), signArgv(authority, request), { input });
  await runChecked(host, putInPlaceArgv(path, key, access), { input: certificate });
}
