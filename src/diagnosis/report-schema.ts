import { type Static, Type } from '../core/schema.ts';
import { KINDS } from './finding.ts';

const text = (description: string) => Type.String({ description });
const count = (description: string) => Type.Integer({ minimum: 0, description });

const run = Type.Object(
  {
    playbook: Type.String(),
    inputs: Type.Record(Type.String(), text('As it is written after `-e NAME=`.')),
    allow: Type.Array(Type.String()),
  },
  {
    description:
      'The command as data, if it runs a shipped playbook; without the inventory, the cluster and the login.',
  },
);

const canWait = Type.Optional(
  Type.Literal(true, {
    description: 'There is no quorum, and this has no bearing on it. Only `--details` shows it then.',
  }),
);

const hintParts = Type.Optional(
  Type.Array(Type.Object({ text: Type.String(), commands: Type.Array(Type.String()) }), {
    description: 'The hint, split into its sentences and their commands. Absent if it has no command.',
  }),
);

const step = Type.Object({
  action: Type.String(),
  command: Type.Optional(text('Absent if a person has to act, or if it depends on the result of an earlier step.')),
  run: Type.Optional(run),
  hint: Type.Optional(text('What to do or wait for, or what to know before typing the command.')),
  hintParts,
  canWait,
});

const cause = Type.Object({
  kind: Type.String({ description: 'Stable. Later releases may add kinds.', examples: Object.keys(KINDS) }),
  severity: Type.Enum(['error', 'warning'], { description: 'A warning affects neither redundancy nor service yet.' }),
  text: Type.String(),
  hintParts,
  sinceMs: Type.Optional(Type.Number({ description: 'The first check that had it. Absent if that is this one.' })),
  evidence: Type.Optional(Type.Array(text('A line of the log, or a difference from the healthy members.'))),
  command: Type.Optional(text('That of the step which cures it. Earlier steps may have to come first.')),
  hint: Type.Optional(Type.String()),
  canWait,
});

const member = Type.Object({
  id: text('In hex.'),
  name: text('Empty if it never started.'),
  node: Type.Optional(text('Its host in the inventory.')),
  role: Type.Enum(['voter', 'learner']),
  health: Type.Enum(['healthy', 'unhealthy', 'unknown']),
  leader: Type.Boolean(),
  peerUrl: Type.String(),
  lag: Type.Optional(count('Entries of the log that the leader has and this member has not applied.')),
  version: Type.Optional(Type.String()),
  certificateDaysLeft: Type.Optional(Type.Integer({ description: 'Until the first of its certificates expires.' })),
});

const schedule = Type.Object({
  unit: text('The systemd service that takes a snapshot.'),
  host: Type.Optional(text('Without a head node: the host of a member whose schedule this is.')),
  missingOn: Type.Optional(
    Type.Array(Type.String(), { description: 'The hosts of members that the schedule does not cover.' }),
  ),
  everyHours: Type.Integer(),
  keep: Type.Integer(),
  directory: Type.String(),
  isActive: Type.Boolean(),
  isOutdated: Type.Optional(Type.Boolean({ description: 'Its script is that of an earlier release.' })),
  nextMs: Type.Optional(Type.Number({ description: 'When its timer will take the next snapshot.' })),
  last: Type.Optional(Type.Object({ path: Type.String(), takenMs: Type.Number() })),
  installedMs: Type.Optional(Type.Number({ description: 'When its timer was written, if there is no snapshot yet.' })),
  failure: Type.Optional(Type.Object({ atMs: Type.Number(), why: Type.String() })),
});

/** The schema of the output of `quorate status --json`. */
export const statusSchema = Type.Object(
  {
    cluster: text('The name of the etcd cluster.'),
    impact: Type.Object({
      service: Type.Enum(['read-write', 'read-only', 'down', 'unknown'], { description: 'What clients can do.' }),
      text: Type.String(),
    }),
    advice: Type.Object({
      command: Type.Union([Type.String(), Type.Null()], { description: 'What to type now on this machine.' }),
      reason: Type.String(),
      run: Type.Optional(run),
      instead: Type.Optional(text('What to do or wait for, if something is wrong and there is no command to type.')),
    }),
    causes: Type.Array(cause, {
      description: 'All problems and warnings, in the order in which the plan sees to them.',
    }),
    plan: Type.Array(step, { description: 'The least destructive steps that lead to health.' }),
    fallback: Type.Optional(
      Type.Object(
        { nodes: Type.Array(Type.String()), plan: Type.Array(step) },
        { description: 'The plan if these nodes never come back.' },
      ),
    ),
    checks: Type.Array(
      Type.Object({
        name: Type.String(),
        outcome: Type.Enum(['passed', 'failed', 'incomplete']),
        text: text('What it has proven, found or left out.'),
      }),
    ),
    members: Type.Array(member, { description: 'Empty if nobody could list them.' }),
    clusterId: Type.Optional(text('In hex.')),
    quorumStatus: Type.Optional(
      Type.Object({
        voters: Type.Integer(),
        healthy: Type.Integer(),
        learners: Type.Integer(),
        quorum: Type.Integer(),
        spareVoters: Type.Integer({ description: 'Healthy voters minus quorum.' }),
      }),
    ),
    faultTolerance: Type.Optional(count('The number of voters that may still fail.')),
    backup: Type.Optional(
      Type.Object(
        { path: Type.String(), revision: Type.Integer(), takenMs: Type.Number() },
        { description: 'The newest snapshot that is proven to be whole.' },
      ),
    ),
    snapshotSchedule: Type.Optional(schedule),
    lock: Type.Optional(
      Type.Object(
        { run: Type.String(), who: Type.String(), sinceMs: Type.Number(), process: Type.String() },
        { description: 'The run that is changing the members now.' },
      ),
    ),
    remarks: Type.Optional(
      Type.Array(text('An observation that needs no action, such as a difference between members.')),
    ),
    relevantRemarks: Type.Optional(Type.Array(text('One of the remarks, if it is about the part that fails.'))),
    notes: Type.Array(text('A known bug of a version that runs.')),
    bcmVersion: Type.Optional(Type.String()),
    otherClusters: Type.Array(text('Another etcd cluster of the site; each has its own report.')),
    exposedKeys: Type.Array(text('A folder on shared storage that holds private keys of etcd.')),
  },
  { title: 'quorate status --json', description: 'Times are in ms since the epoch.' },
);

export type StatusReport = Static<typeof statusSchema>;
