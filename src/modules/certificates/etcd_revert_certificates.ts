import type { X509Certificate } from 'node:crypto';
import { etcdFileRisk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { converge } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { dayOf } from '../../facts/certificate.ts';
import { type Installation, installFilesArgv } from '../../host/install-file.ts';
import { readCommand } from '../../host/read-command.ts';
import { scriptOutput } from '../../host/script-output.ts';
import { LIST_BACKUPS } from '../../host/scripts/tls.ts';
import { isKeyOf, readPublicKey } from '../../platforms/pki/authority.ts';
import { listCertificates } from '../../platforms/pki/holders.ts';
import { isTrustedByMembers } from '../../platforms/pki/present-authorities.ts';
import { runChecked } from '../common/run-checked.ts';
import { PAIR, type Pair } from './pair.ts';

const params = closedObject({
  pairs: Type.Array(PAIR, {
    description: 'The certificates to put back, as `etcd_certificate` or `etcd_authority_plan` found them.',
  }),
});

const returns = Type.Object({
  left: Type.Array(Type.String(), { description: 'The certificates that are not put back, each with the reason.' }),
});

interface State {
  readonly host: string;
  readonly files: readonly Installation[];
}

export const etcdRevertCertificates = converge<typeof params, typeof returns, State>({
  name: 'etcd_revert_certificates',
  summary: 'Puts earlier certificates and their keys back, from their backups on the host.',
  description: [
    'Looks for each certificate by its fingerprint, and for the key that matches it, among `FILE`, `FILE.old` and `FILE.~N~`. So it works however far',
    'a replacement has got. It never puts back a certificate that has expired, whose successor has been replaced too, or whose authority a member no longer trusts; those are in `left`.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Take a renewal back',
      yaml: [
        '- etcd_certificate: { address: 10.141.0.2 }',
        '  delegate_to: node002',
        '  register: before',
        '- etcd_revert_certificates:',
        '    pairs: "{{ before.pairs }}"',
        '  delegate_to: node002',
      ].join('\n'),
    },
  ],
  guarded: false,
  ofHost: true, // The other head node does not share this state.
  async observe(probe, { pairs }) {
    const files = new Map<string, Installation>();
    const left = new Set<string>();
    for (const pair of pairs) {
      const found = await findEarlierFiles(probe, pair);
      if ('why' in found) left.add(`${pair.certificate} on ${probe.name} is not put back, because ${found.why}`);
      else for (const file of found.files) files.set(file.path, file);
    }
    const state = { host: probe.name, files: [...files.values()] };
    const result = { left: [...left] };
    if (files.size === 0) return { kind: 'same', state, result };
    const changes = state.files.map(({ path, from }) => ({ what: path, after: `put back from ${from}` }));
    return { kind: 'differs', state, changes, foreseen: result };
  },
  risks: (_given, { host, files }) => [
    etcdFileRisk(
      host,
      files.map(({ path }) => path),
    ),
  ],
  async apply(host, _given, { files }) {
    await runChecked(host, installFilesArgv(files));
  },
});

/** Returns the copies that bring a pair back, which are none if it is still in place. */
async function findEarlierFiles(
  probe: Probe,
  { certificate, key, fingerprint }: Pair,
): Promise<{ readonly files: readonly Installation[] } | { readonly why: string }> {
  if (fingerprint === '') return { why: 'there was no readable certificate before' };
  let old: X509Certificate | undefined;
  const successors = new Map<string, X509Certificate>();
  const oldFile = await findVersion(probe, certificate, async path => {
    if (old) successors.set(old.fingerprint256, old);
    [old] = (await listCertificates(probe, [path]))[0]?.certificates ?? [];
    return old?.fingerprint256 === fingerprint;
  });
  if (oldFile === undefined || !old) return { why: 'its backup is gone' };
  // Backups of earlier certificates can lie among these, so only those count that were issued after the old one.
  const fromMs = Date.parse(old.validFrom);
  if ([...successors.values()].filter(({ validFrom }) => Date.parse(validFrom) > fromMs).length > 1)
    return { why: 'it has been replaced once more since' };
  const oldKey = await findVersion(probe, key, async path => isKeyOf(old, await readPublicKey(probe, path)));
  if (oldFile === certificate && (oldKey === key || oldKey === undefined)) return { files: [] };
  if (oldKey === undefined) return { why: 'no key matches the old certificate' };
  const endMs = Date.parse(old.validTo);
  if (endMs < probe.clock.now()) return { why: `the old certificate expired on ${dayOf(endMs)}` };
  if (!(await isTrustedByMembers(probe, old))) return { why: 'the members do not trust the authority of the old one' };
  const files = [
    { path: key, from: oldKey },
    { path: certificate, from: oldFile },
  ];
  return { files: files.filter(({ path, from }) => path !== from) };
}

/** Returns `path` if it matches, or else its newest backup that does. */
async function findVersion(
  probe: Probe,
  path: string,
  matches: (version: string) => Promise<boolean>,
): Promise<string | undefined> {
  if (await matches(path)) return path;
  const out = await probe.read(readCommand(['sh', '-c', LIST_BACKUPS, 'list', path]));
  const backups = scriptOutput(out, `the backups of ${path}`).split('\n').filter(Boolean);
  for (const backup of backups) if (await matches(backup)) return backup;
  return undefined;
}
