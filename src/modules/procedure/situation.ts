// Between the results of modules and the pure rules of src/etcd/model/preconditions.
import { Failure } from '../../core/failure.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { type Static, Type } from '../../core/schema.ts';
import type { Inputs, Refusal, Remedy, Run, Situation } from '../../etcd/model/preconditions/situation.ts';
import { clusterDescription } from '../../platforms/description.ts';
import type { ClusterStatus } from '../etcd/etcd_status.ts';

const { platform, overlay, learners_overlay, inputs, peer_urls, nodes, ...others } = clusterDescription.properties;
const { configured_nodes, joining_nodes, free_nodes, taken_nodes, bound_nodes } = others;

/** What is read of the result of `etcd_site`. */
export const siteSchema = Type.Object(
  {
    ...{ platform, overlay, learners_overlay, inputs, peer_urls, nodes },
    ...{ configured_nodes, joining_nodes, free_nodes, taken_nodes, bound_nodes },
  },
  { additionalProperties: true, description: 'The result of `etcd_site`.' },
);

export type Site = Static<typeof siteSchema>;

export const nodeList = (description: string) => Type.Array(Type.String(), { default: [], description });

export function situationOf(status: ClusterStatus, site: Site): Situation {
  return {
    site,
    members: status.members.map(member => ({ ...member, peerUrls: member.peer_urls, clientUrls: member.client_urls })),
    linearizable: status.quorum_status.spare_voters >= 0,
    alarms: status.alarms.map(({ member_id, alarm }) => ({ memberId: member_id, kind: alarm })),
  };
}

/** What both modules add to the status of the cluster. */
export const findings = {
  all_healthy: Type.Boolean({ description: 'True if every voter is healthy.' }),
  unhealthy_nodes: Type.Array(Type.String(), {
    description: 'The nodes whose member has started once, and does not answer.',
  }),
  member_ids: Type.Record(Type.String(), Type.String(), { description: 'The ID of each member, by its node.' }),
  alarm_advice: Type.String({ description: 'The alarms that are raised, and the next command; empty without alarms.' }),
};

export function findingsOf({ quorum_status, alarms, members }: ClusterStatus, site: Site) {
  const kinds = [...new Set(alarms.map(({ alarm }) => alarm))];
  const placed = members.filter(({ node }) => node !== '');
  const next = kinds.join() === 'NOSPACE' ? `quorate run defragment${clusterInputIn(site)}` : 'quorate status';
  return {
    all_healthy: quorum_status.healthy === quorum_status.voters,
    has_quorum: quorum_status.spare_voters >= 0,
    unhealthy_nodes: placed.filter(({ health }) => health === 'unhealthy').map(({ node }) => node),
    member_ids: Object.fromEntries(placed.map(({ node, id }) => [node, id])),
    alarm_advice:
      kinds.length === 0 ? '' : `${kinds.join(', ')} was raised before this run, and is still raised. Next: ${next}`,
  };
}

/** The failure of the task, with complete commands as its hint. */
export function failureOf({ reason, remedies }: Refusal, site: Site): Failure {
  const hint = remedies.map(({ purpose, command }) => `${purpose}: ${commandText(command, site)}`).join('. ');
  const next = remedies.map(({ command }) => commandText(command, site));
  return new Failure('condition-not-met', reason, remedies.length === 0 ? {} : { hint, next });
}

/** These take no input about overlays or directories, and call their list of nodes `node`. */
const TAKES_ONLY_NODES: readonly string[] = ['start-member', 'renew-certificate'];

function commandText(command: Remedy['command'], site: Site): string {
  if (command === 'status')
    return `quorate status${clusterInputIn(site).replace('-e etcd_cluster=', '--etcd-cluster ')}`;
  const ofSite = TAKES_ONLY_NODES.includes(command.playbook) ? clusterInputIn(site) : site.inputs;
  return `${shellCommand(['quorate', 'run', command.playbook, ...inputWords(command)])}${ofSite}`;
}

const clusterInputIn = (site: Site): string => / -e etcd_cluster=\S+/.exec(site.inputs)?.[0] ?? '';

function inputWords({ playbook, inputs: given }: Run): readonly string[] {
  const isDefault = (name: string, value: Inputs[keyof Inputs]): boolean =>
    !value || (name === 'way' && value === 'learner');
  return Object.entries(given).flatMap(([name, value]) => {
    const written = name === 'nodes' && TAKES_ONLY_NODES.includes(playbook) ? 'node' : name;
    return isDefault(name, value) ? [] : ['-e', `${written}=${value}`];
  });
}
