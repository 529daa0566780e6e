import { posix } from 'node:path';
import { converge } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { dayOf, expiresWithin, readCertificate } from '../../facts/certificate.ts';
import { type Authority, findAuthority } from '../../platforms/pki/authority.ts';
import { type CertificateFile, findHolders, isIssuedBy } from '../../platforms/pki/holders.ts';
import { whyNotCopyable } from '../../platforms/pki/request.ts';
import { isRenewable } from '../../platforms/pki/rotation.ts';
import { risksOfFiles } from './file-risks.ts';
import { PAIR, pairOf } from './pair.ts';
import { reissue } from './reissue.ts';
import { rotationParams } from './rotation-params.ts';

const params = closedObject({
  days: Type.Integer({ default: 30, minimum: 0, description: 'Renew those that expire within this number of days.' }),
  api_hosts: rotationParams.api_hosts,
  hosts: Type.Array(Type.String(), { default: [], description: 'Only on these hosts; by default on all.' }),
});

const returns = Type.Object({
  left: Type.Array(Type.String(), {
    description: 'The certificates that are due and cannot be renewed here, for people.',
  }),
  left_in_use: Type.Array(Type.String(), { description: 'Those of them that etcdctl or an API server uses.' }),
  due: Type.Array(Type.Object({ host: Type.String(), pairs: Type.Array(PAIR) }), {
    description: 'In check mode, the certificates that would be renewed, by host.',
  }),
});

interface Renewal {
  readonly host: string;
  readonly file: CertificateFile & { readonly key: string };
  readonly authority: Authority;
  readonly what: string;
}

export const etcdClientCertificates = converge<typeof params, typeof returns, readonly Renewal[]>({
  name: 'etcd_client_certificates',
  summary: 'Renews the certificates with which etcdctl and the API servers log in to etcd.',
  description: [
    'Finds the certificates that these programs name, and those with `admin` or `client` in their name that lie beside the certificate of the authority.',
    'A new one has the subject, names, uses, type of key and lifetime of the old one, which is kept as `FILE.~N~`. The key of the authority is looked for as',
    '`etcd_issue_certificates` does; without it, the certificates are only listed in `left`. The clients use a new certificate at their next connection.',
  ].join('\n'),
  params,
  returns,
  examples: [{ title: 'Those that expire within 90 days', yaml: '- etcd_client_certificates:\n    days: 90' }],
  guarded: false,
  checksSetup: () => true, // Reads only files and settings, so it may use cached reads.
  async observe(probe, { days, hosts, api_hosts }) {
    const { holders } = await findHolders(probe, api_hosts);
    const trustFiles = holders.flatMap(({ files }) => files.filter(({ user }) => user === 'etcd'));
    const nowMs = probe.clock.now();
    const clients = holders
      .filter(({ probe: { name } }) => hosts.length === 0 || hosts.includes(name))
      .flatMap(({ probe: { name }, files }) => files.filter(isOfClient).map(file => ({ host: name, file })));
    const state: Renewal[] = [];
    const left: { readonly file: CertificateFile; readonly what: string }[] = [];
    for (const { host, file } of clients) {
      const [old] = file.certificates;
      const own = readCertificate(String(old), '', '');
      const trust = trustFiles.find(({ certificates }) => certificates.some(one => isIssuedBy(file, one)));
      if (!old || !own || !trust || !expiresWithin(own, days, nowMs)) continue;
      const what = `${file.path} on ${host}, valid until ${dayOf(own.validToMs)}`;
      const authority = await findAuthority(probe, trust.path, trust.certificates.join(''), old);
      if (authority && isRenewable(file) && !whyNotCopyable(old)) state.push({ host, file, what, authority });
      else left.push({ file, what });
    }
    const result = {
      left: left.map(({ what }) => what),
      left_in_use: left.filter(({ file }) => file.user !== undefined).map(({ what }) => what),
      due: [...Map.groupBy(state, ({ host }) => host)].map(([host, renewals]) => ({
        host,
        pairs: renewals.map(({ file }) => pairOf(file)),
      })),
    };
    if (state.length === 0) return { kind: 'same', state, result };
    return { kind: 'differs', state, changes: state.map(({ what }) => ({ what, after: 'renewed' })), foreseen: result };
  },
  risks: (_given, renewals) => risksOfFiles(renewals.map(({ host, file }) => ({ host, path: file.path }))),
  async apply(host, _given, renewals) {
    for (const { host: name, file, authority } of renewals) await reissue(otherHost(host, name), file, authority);
  },
});

const isOfClient = ({ user, path }: CertificateFile): boolean =>
  user === undefined ? /admin|client/.test(posix.basename(path)) : user !== 'etcd';
