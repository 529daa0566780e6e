import { closedObject, type Static, Type } from '../../core/schema.ts';
import { accessParams } from '../../etcd/client/schemas.ts';

export const params = closedObject({
  name: Type.Optional(Type.String({ pattern: '^[A-Za-z0-9._-]+$', description: 'The name of the learner.' })),
  peer_url: Type.Optional(Type.String({ pattern: '^https?://', description: 'The peer URL of the learner.' })),
  max_lag: Type.Integer({
    default: 10,
    minimum: 0,
    description: 'How many raft entries the learner may be behind the leader.',
  }),
  polls: Type.Integer({
    default: 3,
    minimum: 1,
    description: 'The number of polls in a row, a second apart, that must find the learner in sync.',
  }),
  stall: Type.Number({
    default: 300,
    minimum: 1,
    description: 'Seconds without progress after which the wait fails.',
  }),
  timeout: Type.Number({
    default: 3600,
    minimum: 0,
    description: 'Seconds after which the wait fails even if the learner makes progress; 0 for no such limit.',
  }),
  data_dir: Type.String({
    default: '/var/lib/etcd',
    pattern: '^/',
    description: "The learner's data directory. The growth of a snapshot that arrives there counts as progress.",
  }),
  ...accessParams,
});

export const returns = Type.Object({
  member_id: Type.String({ description: 'In hex.' }),
  name: Type.String(),
  role: Type.Enum(['learner', 'voter']),
  lag: Type.Integer({ description: 'How many raft entries the member was behind the leader at the last poll.' }),
  source: Type.Enum(['debug/vars', 'endpoint status', 'none'], {
    description:
      "The source of `lag`: the leader's progress report, or the indexes that both members report. `none` for a voter.",
  }),
  waited_ms: Type.Integer(),
});

export type Params = Static<typeof params>;
export type Result = Static<typeof returns>;
