import type { EtcdCluster, PlatformVariant } from '../core/cluster.ts';
import { inputTexts, nameToRepeat } from '../core/commands/next-command.ts';
import { shellQuote } from '../core/manual-steps.ts';
import { type Static, Type } from '../core/schema.ts';

const flag = (description: string) => Type.Boolean({ description });

export const traits = Type.Object(
  {
    starts_members: flag('quorate can start and stop members.'),
    has_head_node: flag(
      'A head node decides where etcd runs, and shares its storage with the nodes. The group of the cluster then has only the nodes that run etcd.',
    ),
    writes_settings: flag('It writes the settings of members and issues their certificates. Otherwise quorate does.'),
    fences_absent_nodes: flag('A node that is off can be kept from starting etcd when it is back.'),
    restarts_learners: flag('A new member is restarted once more before it is promoted.'),
    updates_api_servers: flag('The API servers of Kubernetes can be told who the members are.'),
    stores_options: flag("It has a configuration of its own, from which it may write the members' options anew."),
    local_api_servers: flag(
      'Each API server uses only the member on its own node, and is started and stopped with it.',
    ),
  },
  { description: 'What the platform can do.' },
);

export type Traits = Static<typeof traits>;

/**
 * Describes how the platform runs a cluster. The live members come from `readCluster`, and their settings from
 * `readSettings`.
 */
export const clusterDescription = Type.Object({
  etcd_cluster: Type.String(),
  platform: Type.String({ description: 'What starts and stops the members, such as `bcm`.' }),
  steps: Type.String({ description: "The folder in `playbooks/platforms` that has the platform's steps." }),
  traits,
  overlay: Type.String(),
  learners_overlay: Type.String(),
  data_dir: Type.String(),
  wal_dir: Type.String({ description: 'The `--wal-dir` among the options of the role; empty if there is none.' }),
  data_dirs: Type.Record(Type.String(), Type.String(), { description: 'For every node: its data directory.' }),
  wal_dirs: Type.Record(Type.String(), Type.String(), { description: 'For every node: its `wal_dir`.' }),
  member_names: Type.Record(Type.String(), Type.String(), {
    description: 'For every node: the name that its member has, or would get.',
  }),
  certificate_dir: Type.String(),
  options: Type.Array(Type.String(), { description: 'The options that the role passes to etcd.' }),
  learner_options: Type.Array(Type.String(), {
    description:
      "The options with which a learner starts: `options`, those that only the learners' overlay has, and the state `existing`.",
  }),
  cluster_options: Type.Optional(
    Type.Record(Type.String(), Type.Integer(), {
      description: 'The flags that the platform keeps for the whole cluster and not in `options`, with their values.',
    }),
  ),
  inputs: Type.String({
    description:
      'The inputs that a command about the same etcd cluster must repeat, such as ` -e etcd_cluster=…`; empty for the default.',
  }),
  given_inputs: Type.Optional(Type.Record(Type.String(), Type.String(), { description: 'The same inputs by name.' })),
  peer_urls: Type.Record(Type.String(), Type.String(), {
    description: 'For every node, member or not: the peer URL that BCM configures for its etcd.',
  }),
  all_peer_urls: Type.Record(Type.String(), Type.Array(Type.String()), {
    description: 'Likewise, all peer URLs; `peer_urls` has the first.',
  }),
  client_urls: Type.Record(Type.String(), Type.String(), {
    description: 'For every node: the URL at which clients reach its etcd.',
  }),
  api_hosts: Type.Array(Type.String(), {
    description:
      'Where an API server of Kubernetes may run, of whatever etcd cluster: the host of the task, and the hosts that BCM names; if it names none, `nodes`.',
  }),
  nodes: Type.Array(Type.String(), { description: 'Nodes on which BCM runs a member of this etcd cluster.' }),
  configured_nodes: Type.Array(Type.String(), {
    description: 'The nodes that are set up as voters; in check mode, after the planned changes.',
  }),
  joining_nodes: Type.Array(Type.String(), {
    description: 'Nodes that are still set up to join the cluster; on BCM, those in the overlay for learners.',
  }),
  trial_nodes: Type.Array(Type.String(), {
    description: 'Nodes that an unfinished `set-options` has left in its trial overlay.',
  }),
  differing_nodes: Type.Array(Type.String(), {
    description: 'Those of `nodes` whose role has other settings than that of `overlay`.',
  }),
  disabled_nodes: Type.Array(Type.String(), {
    description: 'Those of `nodes` on which etcd runs, but would not start at boot.',
  }),
  free_nodes: Type.Array(Type.String(), { description: 'Nodes on which BCM runs no etcd, without head nodes.' }),
  taken_nodes: Type.Array(Type.String(), {
    description: 'Nodes on which BCM runs a member of another etcd cluster. A node can have only one.',
  }),
  taken_urls: Type.Array(Type.String(), {
    description:
      'Prefixes of the URLs on `taken_nodes`, such as `https://10.141.0.5:`. A client with such a URL uses another etcd cluster.',
  }),
  bound_nodes: Type.Array(Type.String(), {
    description:
      'Those of `nodes` that no overlay names directly: their role comes from a category, from being a head node, or from the node itself.',
  }),
  other_role_nodes: Type.Array(Type.String(), {
    description:
      'Those of `nodes` that would still run etcd if the two overlays were empty: the role also has another source.',
  }),
  other_roles: Type.Optional(
    Type.Record(Type.String(), Type.Array(Type.Object({ from: Type.String(), name: Type.String() })), {
      description: 'For each of `other_role_nodes`: those sources. `from` is `node`, `category` or `overlay`.',
    }),
  ),
  role_hint: Type.Optional(
    Type.String({
      description: 'What to type so that there are no `bound_nodes` and `other_role_nodes`; empty if there are none.',
    }),
  ),
});

export type ClusterDescription = Static<typeof clusterDescription>;

/** The part of a description that a platform reads. It may name another platform that turns out to run the cluster. */
export type Layout = Omit<ClusterDescription, 'platform' | 'steps' | 'traits'> & { readonly platform: PlatformVariant };

/** Values from the user that override those read from the platform. An empty value counts as absent. */
export interface Overrides {
  readonly etcd_cluster?: string;
  readonly overlay?: string;
  readonly learners_overlay?: string;
  readonly data_dir?: string;
  readonly certificate_dir?: string;
  readonly api_hosts?: readonly string[];
  /** The nodes without a member whose URLs are needed. Those of others may be left out if they are costly to read. */
  readonly urls_of?: readonly string[] | 'all';
  readonly cmsh?: string;
}

/**
 * Builds the `inputs` and `given_inputs` fields of a cluster description. They hold the inputs that suggested commands
 * must repeat to target the same cluster.
 */
export function repeatedInputs(
  cluster: EtcdCluster,
  overrides: Readonly<Record<string, string>> = {},
): Required<Pick<ClusterDescription, 'inputs' | 'given_inputs'>> {
  const given = { etcd_cluster: nameToRepeat(cluster), ...overrides };
  const words = inputTexts(given).map(([name, text]) => ` -e ${shellQuote(`${name}=${text}`)}`);
  return { inputs: words.join(''), given_inputs: given };
}
