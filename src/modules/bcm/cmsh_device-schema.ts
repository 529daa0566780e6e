import { closedObject, type Static, Type } from '../../core/schema.ts';
import { ENVIRONMENT_MODULE } from '../../etcd/client/schemas.ts';

const MODES = ['AUTO', 'FULL', 'NOSYNC', 'SKIP', 'MAIN'] as const;

export const params = closedObject({
  node: Type.String({ pattern: '^[A-Za-z0-9_.:][A-Za-z0-9_.:-]*$', description: 'The name of the node.' }),
  install_mode: Type.Optional(
    Type.Enum([...MODES, ''], { description: "The install mode; '' uses that of the node's category." }),
  ),
  next_install_mode: Type.Optional(
    Type.Enum([...MODES, ''], { description: "The install mode of only the next boot; '' uses `install_mode`." }),
  ),
  data_node: Type.Optional(
    Type.Boolean({
      description:
        "Whether a FULL install waits for a confirmation, as BCM's setup has it for the nodes of etcd. Ignored for a head node.",
    }),
  ),
  provision: Type.Optional(
    Type.Enum(['FULL', 'AUTO', 'NOSYNC'], {
      description: 'Reboot the node with this install mode, and wait until it is up.',
    }),
  ),
  other_than_boot: Type.Optional(
    Type.String({
      pattern: '^[0-9a-f-]{36}$',
      description:
        'With `provision`: the `boot_id` before it. While the node still has this ID, it has not been provisioned.',
    }),
  ),
  gone: Type.Optional(
    Type.Array(Type.String({ pattern: '^/[^\\n\\r]*$' }), {
      minItems: 1,
      description:
        'With `provision`: files on the node that provisioning removes. While one of them exists, the node has not been provisioned.',
    }),
  ),
  confirm: Type.Boolean({
    default: true,
    description: 'Confirm the FULL install of a data node, which waits for a confirmation.',
  }),
  status: Type.Optional(Type.Enum(['up', 'down'], { description: 'Wait until BCM reports this status for the node.' })),
  timeout: Type.Number({ minimum: 0, default: 3600, description: 'Timeout in seconds for the node.' }),
  environment_module: ENVIRONMENT_MODULE,
  cmsh: Type.String({ default: 'cmsh', pattern: '(^|/)cmsh$', description: 'The path of cmsh.' }),
});

export const returns = Type.Object({
  node: Type.String(),
  status: Type.String({ description: "The status in cmsh: UP, DOWN, INSTALLING …; '' if it cannot be read." }),
  install_mode: Type.String(),
  next_install_mode: Type.String(),
  data_node: Type.Boolean({ description: 'Whether it is a data node, whose FULL install waits for a confirmation.' }),
  boot_id: Type.String({
    description: "The ID of the node's current boot, from the kernel; '' if the node does not answer.",
  }),
});

export type Params = Static<typeof params>;
export type Result = Static<typeof returns>;
