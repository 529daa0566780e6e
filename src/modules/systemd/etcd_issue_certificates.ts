import type { X509Certificate } from 'node:crypto';
import { Failure } from '../../core/failure.ts';
import { etcdFileRisk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { type Change, converge } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { hostOfUrl } from '../../core/survey/placement.ts';
import type { EtcdSettings } from '../../etcd/model/settings.ts';
import { certificateFault, expiresWithin, holdsPrivateKey, readCertificate } from '../../facts/certificate.ts';
import { installArgv } from '../../host/install-file.ts';
import { type FileAccess, readAccess, readText } from '../../host/read-file.ts';
import {
  type Authority,
  authorityPlaces,
  certificatesIn,
  findAuthority,
  readPublicKey,
} from '../../platforms/pki/authority.ts';
import { findOutdatedAuthorities } from '../../platforms/pki/present-authorities.ts';
import { isAddress, requestLike } from '../../platforms/pki/request.ts';
import { rename, renamingOf, urlHosts } from '../../platforms/systemd/renaming.ts';
import { findTemplate, type PlannedUnit, planUnit } from '../../platforms/systemd/survey.ts';
import { settingsOf, userOf } from '../../platforms/systemd/unit-files.ts';
import { type CertificateOrder, checkCopyable, issue } from '../certificates/reissue.ts';
import { runChecked } from '../common/run-checked.ts';
import { type SetupCommand, userSteps } from './unit-user.ts';

const params = closedObject({
  days: Type.Integer({
    default: 0,
    minimum: 0,
    description: 'Also replace a certificate that expires within this number of days.',
  }),
});

const returns = Type.Object({
  certificates: Type.Array(Type.String(), { description: 'The certificates of the member; empty without TLS.' }),
});

const USES = ['peerCertificate', 'serverCertificate', 'peerClientCertificate', 'clientCertificate'] as const;
type Use = (typeof USES)[number];

/** A certificate and key that etcd uses, with the hosts that the certificate must be valid for. */
interface Pair {
  readonly use: Use;
  readonly cert: string;
  readonly key: string;
  readonly authorityFile: string | undefined;
  readonly hosts: readonly string[];
}

/** A certificate and key pair that is missing or would be rejected. */
interface Faulty extends Pair, Omit<CertificateOrder, 'authority'> {
  readonly fault: string;
  readonly trusted: string;
  /** The certificate after which the new one is modelled. */
  readonly pattern: X509Certificate | undefined;
}

/** New contents for a file of authorities. */
interface Authorities {
  readonly text: string;
  readonly isMissing: boolean;
}

interface State {
  readonly host: string;
  readonly pairs: readonly Pair[];
  /** The files of authorities that are missing or out of date, keyed by path. */
  readonly trusted: ReadonlyMap<string, Authorities>;
  readonly issues: readonly (Faulty & { readonly authority: Authority })[];
  readonly owner: string;
  /** The commands that must run before the unit's user can own the keys. */
  readonly steps: readonly SetupCommand[];
}

export const etcdIssueCertificates = converge<typeof params, typeof returns, State>({
  name: 'etcd_issue_certificates',
  summary: 'Issues the certificates that an etcd member lacks, or that others would refuse.',
  description: [
    'Runs on the host of the member, with the paths in its settings, or in those that `etcd_unit` would give it. The new key is made there, and the',
    'request is signed where the key of the authority is; neither key moves. Subject, further names, lifetime and kind of key follow the old',
    "certificate, or another member's. Replaced files are kept as `FILE.~N~`. etcd uses a new certificate without a restart.",
    'A key that two certificates of the member share is kept. A host that has missed a change of the authority gets the present',
    'authorities of the members; a running etcd reads them at its next start.',
    '',
    'The key of the authority `ca.pem` is looked for as `ca-key.pem` and `ca.key` beside it, on this machine and on the hosts of the cluster. The',
    'inventory variables `etcd_ca_host` and `etcd_ca_key` name another place. Without the key, the task fails and names the files to provide.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Renew what expires within a month',
      yaml: ['- etcd_issue_certificates:', '    days: 30', '  delegate_to: node002'].join('\n'),
    },
  ],
  guarded: false,
  ofHost: true, // The other head node does not share this state.
  checksSetup: () => true, // Reads only files and settings, so it may use cached reads.
  async observe(probe, { days }) {
    const planned = await planUnit(probe);
    const pairs = pairsOf(settingsOf(planned.unit));
    const trusted = await neededAuthorities(planned);
    const faulty = (await Promise.all(pairs.map(pair => examine(planned, pair, { trusted, days })))).flat();
    const issues = await withAuthorities(probe, faulty);
    const steps = issues.length > 0 ? await userSteps(probe, userOf(planned.unit)) : [];
    const changes: readonly Change[] = [
      ...steps.map(({ change }) => change),
      ...[...trusted].map(([path, { isMissing }]) => ({
        what: path,
        before: isMissing ? 'absent' : 'other authorities than the members have',
        after: 'copied from another member',
      })),
      ...issues.map(({ cert, fault, request, authority }) => ({
        what: `${cert} ${fault}`,
        after: `issued for ${request.names.map(({ value }) => value).join(', ')} with ${authority.key} on ${authority.host}`,
      })),
    ];
    const state = { host: probe.name, pairs, trusted, issues, steps, owner: planned.unit.files[0]?.owner ?? 'root' };
    const result = { certificates: pairs.map(({ cert }) => cert) };
    return changes.length === 0
      ? { kind: 'same', state, result }
      : { kind: 'differs', state, changes, foreseen: result };
  },
  risks: (_given, { host, trusted, issues }) => [
    etcdFileRisk(host, [...trusted.keys(), ...issues.map(({ cert }) => cert)]),
  ],
  async apply(host, _given, { pairs, trusted, issues, steps, owner }) {
    for (const { command } of steps) await runChecked(host, command);
    for (const [path, { text, isMissing }] of trusted)
      await runChecked(host, installArgv(path, isMissing ? { mode: '644', owner } : {}), { input: text });
    for (const order of issues) await issue(host, order, pairs);
  },
});

/** Returns the member's certificate and key pairs. A certificate that serves both peers and clients is listed once. */
function pairsOf(settings: EtcdSettings): readonly Pair[] {
  const urls = {
    peerCertificate: settings.peerUrls,
    serverCertificate: settings.clientUrls,
    peerClientCertificate: [],
    clientCertificate: [],
  };
  const pairs = USES.flatMap(use => {
    const { cert, key, authority } = settings[use];
    return cert && key ? [{ use, cert, key, authorityFile: authority, hosts: urls[use].map(hostOfUrl) }] : [];
  });
  return [...Map.groupBy(pairs, ({ cert }) => cert).values()].flatMap(([first, second]) =>
    first ? [{ ...first, hosts: [...new Set([...first.hosts, ...(second?.hosts ?? [])])] }] : [],
  );
}

async function neededAuthorities({ host: { probe }, unit }: PlannedUnit): Promise<State['trusted']> {
  const needed = new Map<string, Authorities>();
  for (const [path, certificates] of await findOutdatedAuthorities(probe, settingsOf(unit)))
    needed.set(path, { text: certificates.join(''), isMissing: false });
  for (const use of ['peerCertificate', 'serverCertificate'] as const) {
    const path = settingsOf(unit)[use].authority;
    if (path === undefined || needed.has(path) || (await readAccess(probe, path))) continue;
    const template = await findTemplate(probe);
    const original = template?.member?.[use].authority;
    const certificates = certificatesIn((template && original && (await readText(template.probe, original))) || '');
    if (certificates.length === 0)
      throw new Failure('task-failed', `${probe.name} has no ${path}, and no other member that answers has it`, {
        note: 'put the certificate of the authority there',
      });
    needed.set(path, { text: certificates.join(''), isMissing: true });
  }
  return needed;
}

async function examine(
  planned: PlannedUnit,
  pair: Pair,
  { trusted: needed, days }: { readonly trusted: State['trusted']; readonly days: number },
): Promise<readonly Faulty[]> {
  const { probe } = planned.host;
  const { cert, key, authorityFile, hosts } = pair;
  const trustedSoFar = (authorityFile && (await readText(probe, authorityFile))) || '';
  const trusted = needed.get(authorityFile ?? '')?.text ?? trustedSoFar;
  const [pem, publicKey, access] = await Promise.all([
    readText(probe, cert),
    readPublicKey(probe, key),
    readAccess(probe, key),
  ]);
  const lacksKey = access !== undefined && publicKey === '' && !holdsPrivateKey((await readText(probe, key)) ?? '');
  const present = readCertificate(pem ?? '', trusted, publicKey);
  const faultOf = (): string | undefined => {
    if (pem === undefined) return 'is missing';
    if (!present) return 'cannot be read';
    if (!access || lacksKey) return 'has no key';
    const nowMs = probe.clock.now();
    // Accept a certificate that becomes valid within a minute, because the authority's clock may be ahead.
    const fault = certificateFault(present, hosts, Math.max(nowMs, Math.min(present.validFromMs, nowMs + 60_000)));
    return fault ?? (expiresWithin(present, days, nowMs) ? `expires within ${days} days` : undefined);
  };
  const fault = faultOf();
  if (fault === undefined) return [];
  const isOwn = [trusted, trustedSoFar].some(text => readCertificate(pem ?? '', text, '')?.authorityValidToMs);
  const [old] = isOwn || trusted === '' ? certificatesIn(pem ?? '') : [];
  checkCopyable(probe.name, cert, old);
  const model = old && access ? undefined : await patternOf(planned, pair.use);
  const pattern = old ?? certificatesIn(model?.pem ?? '')[0];
  const settings = settingsOf(planned.unit);
  const request = old
    ? requestLike(old, {
        hosts: hosts.filter(host => !(isAddress(host) ? old.checkIP(host) : old.checkHost(host, { subject: 'never' }))),
      })
    : requestLike(pattern, { name: settings.name, hosts: urlHosts(settings), rename: model?.rename });
  const keyAccess = access ? undefined : accessOfNewKey(model?.access, userOf(planned.unit) ?? 'root');
  const certAccess = pem === undefined ? { mode: '644', owner: (access ?? keyAccess)?.owner ?? 'root:' } : undefined;
  return [{ ...pair, fault, trusted, pattern, old, request, keyAccess, certAccess }];
}

/**
 * Returns the mode and owner of another member's key, if these alone let etcd read it. Otherwise that member relies on
 * an ACL, and the new key is given to etcd's user.
 */
function accessOfNewKey(pattern: FileAccess | undefined, user: string): FileAccess {
  const needsAcl = user !== 'root' && pattern?.owner === 'root:root' && !/[4-7]$/.test(pattern.mode);
  return pattern && !needsAcl ? pattern : { mode: '600', owner: `${user}:` };
}

/** Returns another member's certificate as a template, with a function that adapts its names to this member. */
async function patternOf({ host }: PlannedUnit, use: Use) {
  const template = await findTemplate(host.probe);
  const { cert, key } = template?.member?.[use] ?? {};
  if (!template?.member || !cert || !key) return { pem: undefined, access: undefined, rename: (text: string) => text };
  const renaming = renamingOf(template.member, template.identity, host.identity);
  const [pem, access] = await Promise.all([readText(template.probe, cert), readAccess(template.probe, key)]);
  return { pem, access, rename: (text: string) => rename(text, renaming) };
}

/**
 * Finds the CA for each certificate that must be issued. If a CA's key is missing, throws a Failure that lists all
 * files that the user must provide.
 */
async function withAuthorities(probe: Probe, faulty: readonly Faulty[]): Promise<State['issues']> {
  const issues = await Promise.all(
    faulty.map(async one => {
      const authority = one.authorityFile && (await findAuthority(probe, one.authorityFile, one.trusted, one.pattern));
      return authority ? [{ ...one, authority }] : [];
    }),
  );
  const left = faulty.filter((_, at) => issues[at]?.length === 0);
  const [first] = left;
  if (!first) return issues.flat();
  const { hosts, keys } = authorityPlaces(probe, first.authorityFile ?? '');
  const why = first.authorityFile ? `its key is not in ${keys.join(' or ')} on ${hosts.join(', ')}` : 'etcd names none';
  const files = left.map(({ cert, key, hosts }) => `${cert} for ${hosts.join(', ')} with the key ${key}`);
  throw new Failure(
    'task-failed',
    `${first.cert} on ${probe.name} ${first.fault}, and no authority can issue it: ${why}`,
    {
      note: `put on ${probe.name}, for server and client use: ${files.join('; ')}. Or name the authority's key in the inventory: etcd_ca_host, etcd_ca_key`,
    },
  );
}
