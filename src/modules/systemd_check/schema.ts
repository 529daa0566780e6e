import { closedObject, type Static, Type } from '../../core/schema.ts';
import { seconds } from '../common/common-params.ts';

export const serviceParams = closedObject({
  unit: Type.String({
    pattern: '^[A-Za-z0-9@:._\\\\-]+$',
    description: 'The unit; without a suffix, `.service` is assumed.',
  }),
  state: Type.Enum(['active', 'inactive'], {
    default: 'active',
    description: '`inactive` means that the unit does not run: it is stopped, has failed, or does not exist.',
  }),
  timeout: seconds(300, 'Seconds to wait for the state, not including `stable_for`; 0 checks once.'),
  stable_for: seconds(0, 'Seconds that the unit must keep the state, with the same main process.'),
  enabled: Type.Optional(Type.Boolean({ description: 'Whether the unit must start at boot.' })),
  tolerate_for: seconds(
    90,
    'Seconds to keep waiting for a failed unit, because BCM starts it again. For etcd, the default does not run out while a member is starting.',
  ),
  other_than_pid: Type.Optional(
    Type.Integer({
      minimum: 0,
      description: 'The ID of the old main process; waits until the unit has another one, so until it was restarted.',
    }),
  ),
  restart_within: Type.Optional(
    Type.Number({
      minimum: 0,
      description:
        'For etcd, with `other_than_pid`: the seconds after which the old process is accepted, if a restart would give it no other settings.',
    }),
  ),
  count_proven: Type.Boolean({
    default: false,
    description: 'Whether `stable_for` includes the time for which the unit has already been active.',
  }),
  accept_failed: Type.Optional(
    Type.Boolean({
      description:
        'Whether a unit that is still failed after `tolerate_for` is returned, so that a later task can start it.',
    }),
  ),
  data_dir: Type.Optional(
    Type.String({
      pattern: '^/',
      description:
        "For etcd: its data directory. While the leader's database arrives there, that is shown, and `timeout` begins anew.",
    }),
  ),
  db_size: Type.Optional(
    Type.Integer({ minimum: 0, description: 'The bytes expected in `data_dir`, for the time left.' }),
  ),
});

export const serviceResult = Type.Object({
  unit: Type.String(),
  exists: Type.Boolean(),
  state: Type.String({ description: "systemd's ActiveState: active, inactive, failed, activating …" }),
  sub_state: Type.String({ description: "systemd's SubState: running, dead, auto-restart …" }),
  enabled: Type.Boolean(),
  main_pid: Type.Integer({ description: '0 if the unit has no main process.' }),
  restarts: Type.Integer({ description: 'How often systemd has restarted the unit automatically.' }),
  waited: Type.Number({ description: 'The duration in seconds.' }),
});

export type Params = Static<typeof serviceParams>;
export type Result = Static<typeof serviceResult>;
export type Unit = Omit<Result, 'waited'>;
