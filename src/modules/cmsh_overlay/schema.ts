import { closedObject, type Static, Type } from '../../core/schema.ts';
import { desiredOverlaySchema } from './desired.ts';

export const params = closedObject({
  overlays: Type.Array(desiredOverlaySchema, {
    minItems: 1,
    description: 'The overlays to configure. All changes are made in one commit.',
  }),
  unassign_from: Type.Optional(
    Type.Array(Type.String({ pattern: '^[A-Za-z0-9_.:][A-Za-z0-9_.:-]*$' }), {
      description:
        'Nodes that must not have the etcd role on their own device, where it overrides the overlays. It is unassigned after the overlays are committed.',
    }),
  ),
  started: Type.Optional(
    Type.Array(Type.String(), {
      description:
        'Nodes on which etcd is to run. If there is nothing to commit, BCM makes no new attempt, so a failed unit on one of them is started directly. The exception is a joining node whose unit BCM has not rewritten yet.',
    }),
  ),
  etcd_role: Type.String({
    default: 'Etcd::Host',
    pattern: '^[A-Za-z0-9_.:-]+$',
    description: 'The role that runs etcd on a node; upper and lower case are equal.',
  }),
  cmsh: Type.String({ default: 'cmsh', pattern: '(^|/)cmsh$', description: 'The path of cmsh.' }),
});

export const returns = Type.Object({
  overlays: Type.Array(
    Type.Object({
      name: Type.String(),
      exists: Type.Boolean(),
      priority: Type.Optional(Type.Integer({ description: 'Missing if the overlay does not exist.' })),
      all_head_nodes: Type.Boolean(),
      nodes: Type.Array(Type.String()),
      categories: Type.Array(Type.String()),
      roles: Type.Array(
        Type.Object({
          name: Type.String(),
          options: Type.Array(Type.String()),
          etcd_cluster: Type.Optional(Type.String()),
        }),
        { description: 'The etcd role and the requested roles, as far as the overlay has them.' },
      ),
    }),
    { description: 'The current overlays, in the requested order.' },
  ),
  started_nodes: Type.Array(Type.String(), { description: 'Nodes that gained the etcd role.' }),
  stopped_nodes: Type.Array(Type.String(), { description: 'Nodes that lost the etcd role.' }),
  restarted_nodes: Type.Array(Type.String(), {
    description: 'Nodes on which BCM restarts etcd because of the change.',
  }),
  commands: Type.Array(Type.String(), { description: 'The cmsh commands that were run.' }),
});

export type Params = Static<typeof params>;
export type Result = Static<typeof returns>;
