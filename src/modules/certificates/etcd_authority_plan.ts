import { commandFor } from '../../core/commands/next-command.ts';
import { Failure } from '../../core/failure.ts';
import { observe } from '../../core/module.ts';
import { Type } from '../../core/schema.ts';
import { dayOf } from '../../diagnosis/certificate.ts';
import { includes, isIssuedBy, listCertificates } from '../../platforms/pki/holders.ts';
import {
  isExtension,
  isRenewable,
  issuedByOld,
  lackingNext,
  type Rotation,
  readRotation,
  restartsFor,
  trustingOld,
} from '../../platforms/pki/rotation.ts';
import { rotationParams } from './rotation-params.ts';

const texts = (description: string) => Type.Array(Type.String(), { description });
const restarts = (description: string) =>
  Type.Object({ members: texts('Nodes.'), api_servers: texts('Hosts.') }, { description });

export const etcdAuthorityPlan = observe({
  name: 'etcd_authority_plan',
  foresees: true,
  summary: 'Finds who trusts the certificate authority of an etcd cluster, and what is left to do to replace it.',
  description: [
    'Reads the files that the members, the API servers and etcdctl name, and the certificates that lie beside that of the authority. Fails if the key of',
    'the authority is not found, as `etcd_issue_certificates` looks for it, or if the authority is not one of its own for this etcd.',
  ].join('\n'),
  params: Type.Object(rotationParams, { additionalProperties: false }),
  returns: Type.Object({
    begun: Type.Boolean({ description: 'Whether a new authority has been created, and the change is not finished.' }),
    expires: Type.String({ description: 'The day on which the old authority expires.' }),
    trust_file: Type.String({
      description: 'The file with the trusted authorities on the first member, as `HOST:PATH`.',
    }),
    key: Type.String({ description: 'The key of the authority, as `HOST:PATH`.' }),
    clients: texts('The known clients, for people.'),
    left_out: texts('The certificates and hosts that cannot be renewed, with the reason.'),
    to_trust: restarts('The processes that must restart to trust the new authority.'),
    to_drop: restarts('The processes that must restart to stop trusting the old one.'),
  }),
  examples: [
    {
      title: 'List the known clients',
      yaml: ['- etcd_authority_plan:', '    members: [node001, node002, node003]', '  register: rotation'].join('\n'),
    },
  ],
  async observe(probe, { members, api_hosts, authority, extend }) {
    const rotation = await readRotation(probe, members, api_hosts, authority);
    const command = (extend: boolean): string =>
      commandFor(probe, {
        playbook: 'rotate-authority',
        inputs: authority === 'both' ? { extend } : { authority, extend },
      });
    const { trustFile, next, old, home, unread } = rotation;
    if (next && isExtension(rotation) !== extend)
      throw new Failure('task-failed', `an earlier run has begun to ${extend ? 'replace' : 'extend'} the authority`, {
        hint: `finish that first: ${command(!extend)}`,
      });
    if (!extend) await refuseSharedAuthority(rotation, command(true));
    const keyless = extend ? [] : issuedByOld(rotation).filter(file => !isRenewable(file));
    const needed = keyless.find(({ user }) => user !== undefined);
    if (needed)
      throw new Failure('task-failed', `${needed.path} on ${needed.probe.name} has no key in a file of its own`, {
        hint: `give ${needed.user} separate files for its certificate and its key`,
      });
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
      left_out: [
        ...keyless.map(({ path, probe: { name } }) => `${path} on ${name}, whose key is not beside it`),
        ...[...unread].map(([host, why]) => `${host}, which cannot be read: ${why}`),
      ],
      to_trust: { members: [...toTrust.members], api_servers: [...toTrust.apiServers] },
      to_drop: { members: [...toDrop.members], api_servers: [...toDrop.apiServers] },
    };
  },
});

function clientsOf({ holders, old, next }: Rotation): string[] {
  return holders.flatMap(({ probe, files }) =>
    files
      .filter(file => file.user !== 'etcd' && [old, next].some(issuer => issuer && isIssuedBy(file, issuer)))
      .map(({ user, path }) => `${user ?? 'whoever uses'} ${user ? 'with ' : ''}${path} on ${probe.name}`),
  );
}

async function refuseSharedAuthority({ holders, old }: Rotation, toExtend: string): Promise<void> {
  for (const { probe, apiServer } of holders) {
    const [file] = await listCertificates(probe, [apiServer?.options.get('client-ca-file') ?? []].flat());
    if (!file || !includes(file, old)) continue;
    throw new Failure(
      'task-failed',
      `Kubernetes has the same authority as etcd (${file.path} on ${probe.name}), so its users and nodes would be locked out`,
      {
        hint: `to keep its key and only make it last longer: ${toExtend}`,
      },
    );
  }
}
