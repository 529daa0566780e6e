import { Failure } from '../../core/failure.ts';
import { observe } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { accepts, type Handshake, readHandshakes } from '../../platforms/pki/handshake.ts';
import { isExtension, type Rotation, readRotation, restartsFor } from '../../platforms/pki/rotation.ts';
import { isSignedBy } from '../../platforms/pki/signatures.ts';
import { rotationParams } from './rotation-params.ts';

const params = closedObject({
  state: Type.Enum(['trusted', 'issued', 'dropped'], {
    description: 'The stage that the members must have reached.',
  }),
  ...rotationParams,
});

export const etcdAuthorityCheck = observe({
  name: 'etcd_authority_check',
  foresees: false, // Check mode skips it once a change has been skipped.
  summary: 'Checks that the running members of an etcd cluster have reached a stage of a change of their authority.',
  description: [
    "Opens new connections to each member's ports for clients and peers, with openssl on its host. In the handshake, the member presents its",
    'certificate and names the authorities that it has loaded. Each stage includes those before it.',
    '',
    '- `trusted`: it names the new authority, and no member or API server has been running since before its authorities were changed. An',
    '  extended authority keeps its name, so only the latter shows that it is loaded.',
    '- `issued`: its certificate is from the new authority.',
    '- `dropped`: it no longer names the old authority.',
  ].join('\n'),
  params,
  returns: Type.Object({}),
  examples: [
    {
      title: 'Before clients are told to use the new authority',
      yaml: ['- etcd_authority_check:', '    state: trusted', '    members: [node001, node002, node003]'].join('\n'),
    },
  ],
  checksSetup: () => true, // Reads only files and settings, so it may use cached reads.
  async observe(probe, given) {
    const rotation = await readRotation(probe, given);
    const note = 'run rotate-authority again: it does what is left';
    if (!rotation.next) throw new Failure('task-failed', 'no change of the authority is under way');
    for (const { probe: member, settings } of rotation.holders) {
      if (!settings || !given.members.includes(member.name)) continue;
      for (const handshake of await readHandshakes(member, settings)) {
        const isMeant = given.authority === 'both' || given.authority === handshake.side;
        const fault = isMeant && faultOf(handshake, rotation, given.state);
        if (fault)
          throw new Failure('task-failed', `for ${handshake.side}, etcd on ${member.name} ${fault}`, {
            note: `check that it reads ${handshake.files.cert} and ${handshake.files.authority}, and restart it; then ${note}`,
          });
      }
    }
    const { members, apiServers } = await restartsFor(rotation, []);
    const [stale] = [
      ...members.filter(name => given.members.includes(name)).map(name => `etcd on ${name}`),
      ...apiServers.map(name => `the API server on ${name}`),
    ];
    if (stale) throw new Failure('task-failed', `${stale} has not loaded its present authorities`, { note });
    return {};
  },
});

function faultOf(handshake: Handshake, rotation: Rotation, state: Static<typeof params>['state']): string | undefined {
  const { old, next } = rotation;
  if (!next) return undefined;
  if (handshake.files.authority !== undefined && !accepts(handshake, next)) return 'does not trust the new authority';
  if (state === 'trusted' || isExtension(rotation)) return undefined;
  if (!isSignedBy(handshake.certificate, next)) return 'still presents a certificate of the old authority';
  // An earlier release gave the new authority the name of the old one, if that had no common name.
  const trustsOld = old.subject !== next.subject && accepts(handshake, old);
  return state === 'dropped' && trustsOld ? 'still trusts the old authority' : undefined;
}
