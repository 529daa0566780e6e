import type { X509Certificate } from 'node:crypto';
import type { NextRun } from '../../core/commands/next-command.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { observe } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { dayOf } from '../../facts/certificate.ts';
import { findUnknownClients } from '../../platforms/pki/connected-clients.ts';
import { includes, isIssuedBy, listCertificates } from '../../platforms/pki/holders.ts';
import {
  isExtension,
  isRenewable,
  issuedByOld,
  lackingNext,
  type Rotation,
  readRotation,
  restartsFor,
  trustingNext,
  trustingOld,
} from '../../platforms/pki/rotation.ts';
import { stringList } from '../common/common-params.ts';
import { PAIR, pairOf } from './pair.ts';
import { checkCopyable } from './reissue.ts';
import { rotationParams } from './rotation-params.ts';

const restarts = (description: string) =>
  Type.Object({ members: stringList('Nodes.'), api_servers: stringList('Hosts.') }, { description });

export const etcdAuthorityPlan = observe({
  name: 'etcd_authority_plan',
  foresees: true, // Also runs in check mode after skipped changes.
  summary: 'Finds who trusts the certificate authority of an etcd cluster, and what is left to do to replace it.',
  description: [
    'Reads the files that the members, the API servers and etcdctl name, and the certificates that lie beside that of the authority. Fails if the key of',
    'the authority is not found, as `etcd_issue_certificates` looks for it, or if the authority is not one of its own for this etcd.',
  ].join('\n'),
  params: closedObject({
    ...rotationParams,
    days: Type.Optional(
      Type.Integer({ minimum: 1, description: 'With `extend`, fail if this lifetime would shorten the authority.' }),
    ),
  }),
  returns: Type.Object({
    begun: Type.Boolean({ description: 'Whether a new authority has been created, and the change is not finished.' }),
    expires: Type.String({ description: 'The day on which the old authority expires.' }),
    trust_file: Type.String({
      description: 'The file with the trusted authorities on the first member, as `HOST:PATH`.',
    }),
    key: Type.String({ description: 'The key of the authority, as `HOST:PATH`.' }),
    clients: stringList('The known clients, for people.'),
    unknown_clients: stringList(
      'The addresses of other clients that are connected now, if new certificates of the members would lock them out.',
    ),
    locks_out: Type.Boolean({
      description: 'Whether a member is still to get a certificate that clients with only the old authority reject.',
    }),
    expired: Type.Boolean({ description: 'Whether the old authority has expired.' }),
    hosts: stringList('All hosts that have the authority, its key or one of its certificates.'),
    lacking: stringList('The hosts that do not trust the new authority yet.'),
    to_issue: Type.Record(Type.String(), Type.Array(PAIR), {
      description: 'The certificates that are still to be replaced, by host.',
    }),
    left_out: stringList('The certificates and hosts that cannot be renewed, with the reason.'),
    to_trust: restarts('The processes that must restart to trust the new authority.'),
    to_drop: restarts('The processes that must restart to stop trusting the old one.'),
  }),
  examples: [
    {
      title: 'List the known clients',
      yaml: ['- etcd_authority_plan:', '    members: [node001, node002, node003]', '  register: rotation'].join('\n'),
    },
  ],
  checksSetup: () => true, // Reads only files and settings, so it may use cached reads.
  async observe(probe, given) {
    const { members, authority, extend, days } = given;
    const rotation = await readRotation(probe, given);
    const command = (extend: boolean): NextRun => ({
      playbook: 'rotate-authority',
      inputs: authority === 'both' ? { extend } : { authority, extend },
    });
    const { trustFile, next, old, home, unread } = rotation;
    if (next && isExtension(rotation) !== extend)
      throw new Failure('task-failed', `an earlier run has begun to ${extend ? 'replace' : 'extend'} the authority`, {
        choices: [{ purpose: 'Finish that first', command: command(!extend) }],
      });
    if (extend && !next && days !== undefined) refuseShortening(old, days, probe.clock.now());
    if (!extend) await refuseSharedAuthority(rotation, command(true));
    const keyless = extend ? [] : issuedByOld(rotation).filter(file => !isRenewable(file));
    const needed = keyless.find(({ user }) => user !== undefined);
    if (needed)
      throw new Failure('task-failed', `${needed.path} on ${needed.probe.name} has no key in a file of its own`, {
        note: `give ${needed.user} separate files for its certificate and its key`,
      });
    const toIssue = extend ? [] : issuedByOld(rotation).filter(isRenewable);
    for (const file of toIssue) checkCopyable(file.probe.name, file.path, file.certificates[0]);
    const locksOut = authority !== 'peers' && toIssue.some(({ user }) => user === 'etcd');
    const hostsOf = (files: readonly { probe: Probe }[]): string[] => [...new Set(files.map(file => file.probe.name))];
    const hosts = hostsOf([...trustingOld(rotation), ...trustingNext(rotation), ...toIssue, ...rotation.keys]);
    const pairsOn = (host: string) => toIssue.filter(file => file.probe.name === host).map(pairOf);
    const [toTrust, toDrop] = await Promise.all([
      restartsFor(rotation, lackingNext(rotation)),
      restartsFor(rotation, trustingOld(rotation)),
    ]);
    return {
      begun: next !== undefined,
      expires: dayOf(Date.parse(old.validTo)),
      trust_file: trustFile,
      key: `${home.probe.name}:${home.key}`,
      clients: clientsOf(rotation),
      unknown_clients: locksOut ? await findUnknownClients(rotation.holders, members) : [],
      locks_out: locksOut,
      expired: Date.parse(old.validTo) < probe.clock.now(),
      hosts,
      lacking: hostsOf(lackingNext(rotation)),
      to_issue: Object.fromEntries([...new Set([...hosts, ...members])].map(host => [host, pairsOn(host)])),
      left_out: [
        ...keyless.map(({ path, probe: { name } }) => `${path} on ${name}, whose key is not beside it`),
        ...[...unread].map(([host, why]) => `${host}, which cannot be read: ${why}`),
      ],
      to_trust: { members: [...toTrust.members], api_servers: [...toTrust.apiServers] },
      to_drop: { members: [...toDrop.members], api_servers: [...toDrop.apiServers] },
    };
  },
});

const DAY_MS = 86_400_000;

/** The lifetime of an extended authority counts from today. */
function refuseShortening(old: X509Certificate, days: number, nowMs: number): void {
  const endMs = Date.parse(old.validTo);
  if (nowMs + days * DAY_MS >= endMs) return;
  throw new Failure(
    'task-failed',
    `the authority is valid until ${dayOf(endMs)}, so a lifetime of ${days} days from today would shorten it`,
    { note: `to extend it, set days to more than ${Math.ceil((endMs - nowMs) / DAY_MS)}` },
  );
}

function clientsOf({ holders, old, next }: Rotation): string[] {
  return holders.flatMap(({ probe, files }) =>
    files
      .filter(file => file.user !== 'etcd' && [old, next].some(issuer => issuer && isIssuedBy(file, issuer)))
      .map(({ user, path }) => `${user ?? 'whoever uses'} ${user ? 'with ' : ''}${path} on ${probe.name}`),
  );
}

async function refuseSharedAuthority({ holders, old }: Rotation, toExtend: NextRun): Promise<void> {
  for (const { probe, apiServer } of holders) {
    const [file] = await listCertificates(probe, [apiServer?.options.get('client-ca-file') ?? []].flat());
    if (!file || !includes(file, old)) continue;
    throw new Failure(
      'task-failed',
      `Kubernetes has the same authority as etcd (${file.path} on ${probe.name}), so its users and nodes would be locked out`,
      {
        choices: [{ purpose: 'To keep its key and only make it last longer', command: toExtend }],
      },
    );
  }
}
