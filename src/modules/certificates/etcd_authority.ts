import { Failure } from '../../core/failure.ts';
import { converge } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { otherHost } from '../../etcd/client/client.ts';
import {
  isRenewable,
  issuedByNext,
  issuedByOld,
  lackingNext,
  type Rotation,
  readRotation,
  restartsFor,
  trustingOld,
} from '../../platforms/pki/rotation.ts';
import { type FileStep, REVERSALS, STAGES } from './authority-stages.ts';
import { risksOfFiles } from './file-risks.ts';
import { rotationParams } from './rotation-params.ts';

const params = closedObject({
  state: Type.Enum(['created', 'trusted', 'issued', 'dropped', 'finished'], {
    description: 'The stage to reach. Each needs those before it.',
  }),
  days: Type.Integer({
    default: 3650,
    minimum: 1,
    description: 'The lifetime of the new certificate of the authority.',
  }),
  hosts: Type.Array(Type.String(), {
    default: [],
    description: 'Only on these hosts; by default on all. Name one member at a time, and restart it before the next.',
  }),
  take_back: Type.Boolean({
    default: false,
    description: 'Takes the stage `created` or `trusted` back instead.',
  }),
  ...rotationParams,
});

const returns = Type.Object({});

type Params = Static<typeof params>;

export const etcdAuthority = converge<typeof params, typeof returns, readonly FileStep[]>({
  name: 'etcd_authority',
  summary: 'Takes the files of an etcd cluster through one stage of a change of its certificate authority.',
  description: [
    'Works on the hosts that `etcd_authority_plan` reads, and restarts nothing. Replaced files are kept as `FILE.~N~`.',
    '',
    '- `created`: a new authority and its key lie beside every copy of the old key.',
    '- `trusted`: every file that has the old authority also has the new one. With `extend`, the new one takes its place.',
    '- `issued`: every certificate of the old authority is replaced. Refused until all processes have loaded the new authority.',
    '- `dropped`: the old authority is in no file, and the new key is wherever the old one was. Refused while a certificate is left to replace.',
    '- `finished`: the record of the change is removed. Refused until all processes have restarted.',
    '',
    'Nothing is taken back once a certificate of the new authority is in use, and a dropped authority is never trusted again.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'The first stage',
      yaml: ['- etcd_authority:', '    state: created', '    members: [node001, node002, node003]'].join('\n'),
    },
  ],
  guarded: false,
  checksSetup: () => true, // Reads only files and settings, so it may use cached reads.
  async observe(probe, given) {
    const rotation = await readRotation(probe, given);
    if (!probe.check && !given.take_back) await checkEarlierStages(rotation, given);
    const all = given.take_back
      ? reversalOf(rotation, given, probe.clock.now())
      : stageOf(rotation, given, probe.check);
    const state = all.filter(({ host }) => given.hosts.length === 0 || given.hosts.includes(host));
    if (state.length === 0) return { kind: 'same', state, result: {} };
    const changes = state.map(({ host, path, after }) => ({ what: `${path} on ${host}`, after }));
    return { kind: 'differs', state, changes, foreseen: {} };
  },
  risks: (_given, steps) => risksOfFiles(steps.filter(({ isRead }) => isRead)),
  async apply(host, _given, steps) {
    for (const step of steps) await step.run(otherHost(host, step.host));
  },
});

function stageOf(rotation: Rotation, given: Params, isCheck: boolean): readonly FileStep[] {
  return isCheck || rotation.next || given.state === 'created' ? STAGES[given.state](rotation, given) : [];
}

function reversalOf(rotation: Rotation, { state, extend }: Params, nowMs: number): readonly FileStep[] {
  if (state !== 'created' && state !== 'trusted')
    throw new Failure('invalid-value', `the stage \`${state}\` cannot be taken back with this module`, {
      note: 'etcd_revert_certificates puts earlier certificates back',
    });
  const [used] = extend ? [] : issuedByNext(rotation);
  const stays = (why: string): Failure =>
    new Failure('task-failed', `the new authority stays, because ${why}`, {
      note: 'run rotate-authority again: it does what is left',
    });
  if (used) throw stays(`${used.path} on ${used.probe.name} was issued by it`);
  if (rotation.next && Date.parse(rotation.old.validTo) < nowMs) throw stays('the old one has expired');
  return rotation.next ? REVERSALS[state](rotation) : [];
}

/**
 * Verifies that all hosts have completed the earlier stages of the CA rotation, because each stage would lock out a
 * host that has not.
 */
async function checkEarlierStages(rotation: Rotation, { state, extend }: Params): Promise<void> {
  const refuse = (why: string): Failure =>
    new Failure('task-failed', `the authority cannot be ${state} yet, because ${why}`, {
      note: 'run rotate-authority again: it does what is left',
    });
  if (state === 'created' || (state === 'finished' && !rotation.next)) return;
  if (!rotation.next) throw refuse('no new one has been created');
  if (state === 'trusted') return;
  const certificates = state === 'issued' || extend ? [] : issuedByOld(rotation).filter(isRenewable);
  const [file] = [...certificates, ...(state === 'finished' ? trustingOld(rotation) : lackingNext(rotation))];
  if (file) throw refuse(`${file.path} on ${file.probe.name} is still that of the old one`);
  // Skip the restart check for `dropped`. Dropping the old CA is what makes restarts necessary, and this check runs
  // again right after it.
  if (state === 'dropped') return;
  const { members, apiServers } = await restartsFor(rotation, []);
  if (members.length > 0) throw refuse(`etcd on ${members.join(', ')} has not been restarted`);
  if (apiServers.length > 0) throw refuse(`the API server on ${apiServers.join(', ')} has not been restarted`);
}
