// Converts between module results and the pure rules in src/etcd/model/preconditions.

import type { Choice } from '../../core/commands/choice.ts';
import { commandFor, STATUS } from '../../core/commands/next-command.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { type Static, Type } from '../../core/schema.ts';
import type { StartingState, UnmetPrecondition } from '../../etcd/model/preconditions/situation.ts';
import { clusterDescription, repeatedInputs } from '../../platforms/description.ts';
import type { ClusterStatus } from '../etcd/etcd_status.ts';

const { platform, overlay, learners_overlay, inputs, given_inputs, peer_urls, nodes, ...others } =
  clusterDescription.properties;
const { configured_nodes, joining_nodes, free_nodes, taken_nodes, bound_nodes } = others;

/** The fields that are read from the result of `etcd_site`. */
export const siteSchema = Type.Object(
  {
    platform,
    overlay,
    learners_overlay,
    inputs,
    given_inputs,
    peer_urls,
    nodes,
    configured_nodes,
    joining_nodes,
    free_nodes,
    taken_nodes,
    bound_nodes,
    traits: Type.Optional(others.traits),
    data_dir: Type.Optional(others.data_dir),
    data_dirs: Type.Optional(others.data_dirs),
    wal_dirs: Type.Optional(others.wal_dirs),
  },
  { additionalProperties: true, description: 'The result of `etcd_site`.' },
);

export type SiteParameter = Static<typeof siteSchema>;

/**
 * Describes the site from the inventory alone, for procedures that do not query the head node. The cluster's group
 * contains exactly the nodes that run etcd.
 */
export function siteFromInventory(probe: Probe): SiteParameter {
  const { cluster } = probe;
  const hosts = [...probe.group(cluster.group)];
  return {
    platform: cluster.platform,
    ...repeatedInputs(cluster),
    nodes: hosts,
    configured_nodes: hosts,
    overlay: '',
    learners_overlay: '',
    peer_urls: {},
    joining_nodes: [],
    free_nodes: [],
    taken_nodes: [],
    bound_nodes: [],
  };
}

export const nodeList = (description: string) => Type.Array(Type.String(), { default: [], description });

export function situationOf(status: ClusterStatus, site: SiteParameter): StartingState {
  return {
    site,
    clusterId: status.cluster_id,
    members: status.members.map(member => ({ ...member, peerUrls: member.peer_urls, clientUrls: member.client_urls })),
    linearizable: status.quorum_status.spare_voters >= 0,
    alarms: status.alarms.map(({ member_id, alarm }) => ({ memberId: member_id, kind: alarm })),
  };
}

/** The fields that `etcd_preconditions` and `etcd_postconditions` add to the cluster's status. */
export const findings = {
  all_healthy: Type.Boolean({ description: 'True if every voter is healthy.' }),
  unhealthy_nodes: Type.Array(Type.String(), {
    description: 'The nodes whose member has started once, and does not answer.',
  }),
  member_ids: Type.Record(Type.String(), Type.String(), { description: 'The ID of each member, by its node.' }),
  alarm_advice: Type.String({ description: 'The alarms that are raised, and the next command; empty without alarms.' }),
};

export function findingsOf(probe: Probe, { quorum_status, alarms, members }: ClusterStatus, site: SiteParameter) {
  const kinds = [...new Set(alarms.map(({ alarm }) => alarm))];
  const placed = members.filter(({ node }) => node !== '');
  const remedy = kinds.join() === 'NOSPACE' ? { playbook: 'defragment' } : STATUS;
  const next = commandFor(probe, { ...remedy, site: site.given_inputs });
  return {
    all_healthy: quorum_status.healthy === quorum_status.voters,
    has_quorum: quorum_status.spare_voters >= 0,
    unhealthy_nodes: placed.filter(({ health }) => health === 'unhealthy').map(({ node }) => node),
    member_ids: Object.fromEntries(placed.map(({ node, id }) => [node, id])),
    alarm_advice:
      kinds.length === 0 ? '' : `${kinds.join(', ')} was raised before this run, and is still raised. Next: ${next}`,
  };
}

/** Converts an unmet precondition to a Failure. Its commands repeat the inputs that describe the site. */
export function failureOf({ reason, choices }: UnmetPrecondition, { given_inputs: site }: SiteParameter): Failure {
  const onSite = ({ purpose, command }: Choice): Choice => ({
    purpose,
    command: typeof command === 'string' ? command : { ...command, site },
    replacesRun: true,
  });
  return new Failure('condition-not-met', reason, { choices: choices.map(onSite) });
}
