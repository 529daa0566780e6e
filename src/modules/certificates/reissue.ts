import type { X509Certificate } from 'node:crypto';
import { Failure } from '../../core/failure.ts';
import type { Host } from '../../core/host.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { installFilesArgv } from '../../host/install-file.ts';
import { type FileAccess, isSameFile } from '../../host/read-file.ts';
import { type Authority, certificatesIn, readPublicKey } from '../../platforms/pki/authority.ts';
import { type CertificateFile, type KeyPair, readPairsInUse } from '../../platforms/pki/holders.ts';
import {
  type CertificateRequest,
  lostProperty,
  requestArgv,
  requestLike,
  signArgv,
  whyNotCopyable,
} from '../../platforms/pki/request.ts';
import { stagingPath } from '../common/paths.ts';
import { runChecked } from '../common/run-checked.ts';

const USAGES: ReadonlyMap<string, string> = new Map([
  ['1.3.6.1.5.5.7.3.1', 'serverAuth'],
  ['1.3.6.1.5.5.7.3.2', 'clientAuth'],
]);

const notRenewed = (host: string, path: string, why: string): Failure =>
  new Failure('task-failed', `${path} on ${host} is not renewed, because ${why}`, {
    note: 'have it issued with the tool that made it',
  });

/** Throws Failure `task-failed` if it is known in advance that a new certificate would differ from the old one. */
export function checkCopyable(host: string, path: string, old: X509Certificate | undefined): void {
  const why = old && whyNotCopyable(old);
  if (why) throw notRenewed(host, path, why);
}

/** Replaces a certificate on `host` by one with the same subject, names, uses, type of key and lifetime. */
export async function reissue(
  host: Host,
  { path, key, certificates: [old] }: CertificateFile & { readonly key: string },
  authority: Authority,
): Promise<void> {
  const request = { ...requestLike(old), usages: old?.keyUsage?.map(usage => USAGES.get(usage) ?? usage) };
  await issue(host, { cert: path, key, request, authority, old }, await readPairsInUse(host));
}

export interface CertificateOrder extends KeyPair {
  readonly request: CertificateRequest;
  readonly authority: Authority;
  /** The certificate whose properties the new one must keep. */
  readonly old?: X509Certificate | undefined;
  /** The mode and owner for a file that does not exist yet. */
  readonly certAccess?: FileAccess | undefined;
  readonly keyAccess?: FileAccess | undefined;
}

/** Issues and installs a certificate. It gets a new key, unless another pair in `inUse` needs the old one. */
export async function issue(host: Host, order: CertificateOrder, inUse: readonly KeyPair[]): Promise<void> {
  const { cert, key, request, authority, old, certAccess, keyAccess } = order;
  const newKey = stagingPath(key);
  const copyOf = (await isKeyShared(host, order, inUse)) ? key : '';
  const signing = signArgv(authority, request, host.clock.now());
  const csr = await runChecked(host, requestArgv(newKey, request, copyOf));
  const input = await runChecked(otherHost(host, authority.host), signing, { input: csr });
  const [renewed] = certificatesIn(input);
  if (!renewed) throw notRenewed(host.name, cert, `openssl on ${authority.host} printed no certificate`);
  const lost = old && lostProperty(old, renewed);
  if (lost) throw notRenewed(host.name, cert, `the new certificate would not keep its ${lost}`);

  const ofKey = { ...keyAccess, path: key, from: newKey };
  if (await isSameFile(host, cert, key)) {
    await runChecked(host, ['tee', '-a', '--', newKey], { input });
    await runChecked(host, installFilesArgv([ofKey]));
  } else await runChecked(host, installFilesArgv([ofKey, { ...certAccess, path: cert }]), { input });
  await runChecked(host, ['rm', '-f', '--', newKey]);
}

/** True if another certificate file depends on the same key file, possibly through a link. */
async function isKeyShared(host: Host, own: KeyPair, inUse: readonly KeyPair[]): Promise<boolean> {
  for (const { cert, key } of inUse)
    if ((await isSameFile(host, key, own.key)) && !(await isSameFile(host, cert, own.cert)))
      return (await readPublicKey(host, own.key)) !== '';
  return false;
}
