// The parameters and the result of `systemd_service`.
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { ENVIRONMENT_MODULE } from '../../etcd/client/schemas.ts';

export const params = closedObject({
  name: Type.Optional(
    Type.String({
      pattern: '^[A-Za-z0-9@:._\\\\][A-Za-z0-9@:._\\\\-]*$',
      description:
        'The unit; without a suffix, `.service` is assumed. Only `daemon_reload` and `daemon_reexec` need none.',
      'x-quorate-aliases': ['service', 'unit'],
    }),
  ),
  state: Type.Optional(
    Type.Enum(['started', 'stopped', 'restarted', 'reloaded'], {
      description: '`restarted` and `reloaded` always count as a change, and start a unit that does not run.',
    }),
  ),
  enabled: Type.Optional(Type.Boolean({ description: 'Whether the unit starts at boot.' })),
  masked: Type.Optional(
    Type.Boolean({
      description: 'Whether the unit is masked, so that nothing can start it. `false` unmasks it first.',
    }),
  ),
  force: Type.Boolean({ default: false, description: 'With `enabled`: replace existing symbolic links.' }),
  daemon_reload: Type.Boolean({
    default: false,
    description: 'Reload the unit files first, if that of the unit has changed; without `name`, in any case.',
    'x-quorate-aliases': ['daemon-reload'],
  }),
  daemon_reexec: Type.Boolean({
    default: false,
    description: 'Restart systemd itself first, without stopping units.',
    'x-quorate-aliases': ['daemon-reexec'],
  }),
  scope: Type.Enum(['system', 'user', 'global'], {
    default: 'system',
    description: "`user`: the units of the task's user; `global`: those of all users.",
  }),
  no_block: Type.Boolean({
    default: false,
    description:
      'Do not wait until the unit has started or stopped. Useful for etcd, which waits for a quorum when it starts.',
  }),
  environment_module: ENVIRONMENT_MODULE,
});

export const returns = Type.Object({
  name: Type.String({ description: "The unit; '' if there was none." }),
  state: Type.String({ description: '`started` or `stopped`.' }),
  sub_state: Type.String({ description: "systemd's SubState: running, dead …" }),
  enabled: Type.Boolean(),
  main_pid: Type.Integer({ description: '0 if the unit has no main process.' }),
  status: Type.Record(Type.String(), Type.String(), {
    description: "The unit's properties: `ActiveState`, `SubState`, `LoadState`, `UnitFileState`, `FragmentPath` …",
  }),
});

export type Params = Static<typeof params>;
