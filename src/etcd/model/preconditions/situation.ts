// The inputs and results of the precondition checks of the shipped procedures.

import { type Choice, offer, seeStatus } from '../../../core/commands/choice.ts';
import { inputTexts, type NextInputs, type NextRun } from '../../../core/commands/next-command.ts';
import { type Cluster, hasPeerUrl, type MemberHash, type ObservedMember, votersOf } from '../cluster.ts';
import { observedQuorumStatus } from '../quorum-status.ts';
import type { HostSettings } from '../settings.ts';
import type { DataOwner } from '../wal.ts';

/**
 * A member with the host on which it runs. `node` is absent or empty if no inventory host matches the member's URLs.
 */
export interface PlacedMember extends ObservedMember {
  readonly node?: string | undefined;
  /** The version of etcd, for a member that was read without its `status`. Empty if the member does not answer. */
  readonly version?: string | undefined;
}

/** The facts that were read on the node itself. */
export interface HostReading {
  /** The IDs in its write-ahead log, if it has one. */
  readonly owner: DataOwner | undefined;
  /** True if etcd runs there, or is being started. */
  readonly runs: boolean;
  readonly settings: Pick<HostSettings, 'running' | 'nextStart'> | undefined;
}

/** An overlay, a category or a device of BCM that assigns the etcd role. */
export interface RoleOrigin {
  readonly from: string;
  readonly name: string;
}

/** The part of the `etcd_site` result that describes on which nodes the platform runs the cluster. */
export interface SiteNodes {
  /** The platform's capabilities. They are absent in results recorded by earlier releases. */
  readonly traits?: { readonly starts_members: boolean; readonly writes_settings?: boolean };
  readonly overlay: string;
  readonly peer_urls: Readonly<Record<string, string>>;
  readonly member_names?: Readonly<Record<string, string>>;
  readonly nodes: readonly string[];
  readonly configured_nodes: readonly string[];
  readonly joining_nodes: readonly string[];
  readonly trial_nodes?: readonly string[];
  readonly disabled_nodes?: readonly string[];
  readonly free_nodes: readonly string[];
  readonly taken_nodes: readonly string[];
  readonly bound_nodes: readonly string[];
  readonly other_role_nodes?: readonly string[];
  readonly other_roles?: Readonly<Record<string, readonly RoleOrigin[]>>;
  readonly role_hint?: string;
}

export interface StartingState extends Pick<Cluster, 'alarms' | 'linearizable'> {
  /** The cluster's members. Empty if no member could return the member list. */
  readonly members: readonly PlacedMember[];
  readonly site: SiteNodes;
  readonly clusterId?: string;
  /** The nodes that were read. A healthy member needs no reading, except to compare its options. */
  readonly hosts?: ReadonlyMap<string, HostReading> | undefined;
  /** True if an earlier run of the same command has begun the work, so that an intermediate state is expected. */
  readonly isRepeated?: boolean;
  /**
   * Maps each node to its current boot ID, which is empty if it does not answer. A node that is not listed counts as
   * answering.
   */
  readonly bootIds?: Readonly<Record<string, string>>;
  /** Nodes whose member is stopped, and has intact data. */
  readonly startableNodes?: readonly string[];
  /** Maps each node to the ID of the cluster whose data it holds, or to an empty string if it holds none. */
  readonly dataClusterIds?: Readonly<Record<string, string>>;
  /** The data hashes of the healthy voters at one revision. Absent if they were not compared. */
  readonly hashes?: readonly MemberHash[] | undefined;
  /** A restore that was interrupted, with the ID of the cluster that it was to create. */
  readonly unfinishedRestore?: Pick<Inputs, 'nodes' | 'snapshot'> & { readonly clusterId: string };
}

/** The inputs of all procedures, named as they are passed with `-e`. */
export interface Inputs {
  readonly node: string;
  /** This also holds the `node` input of `start-member` and `renew-certificate`, which is a list. */
  readonly nodes: readonly string[];
  readonly id: string;
  readonly even: boolean;
  readonly replacement: string;
  readonly despite_data: boolean;
  readonly from: string;
  readonly to: string;
  readonly away_from: string;
  readonly boot: string;
  readonly way: string;
  readonly snapshot: string;
}

export const NO_INPUTS: Inputs = {
  node: '',
  nodes: [],
  id: '',
  even: false,
  replacement: '',
  despite_data: false,
  from: '',
  to: '',
  away_from: '',
  boot: '',
  way: 'learner',
  snapshot: '',
};

/** Returns the inputs of a suggested run as its preconditions get them. */
export function inputsOf({ inputs = {} }: NextRun): Inputs {
  const texts = Object.fromEntries(inputTexts(inputs));
  const nodes = (texts.nodes ?? texts.node)?.split(',') ?? [];
  return { ...NO_INPUTS, ...texts, nodes, even: inputs.even === true, despite_data: inputs.despite_data === true };
}

/** Why a procedure must not begin. */
export interface UnmetPrecondition {
  readonly reason: string;
  /** The suggested fixes, with the most likely one first. */
  readonly choices: readonly Choice[];
}

/** The unmet preconditions, in order. Only the first is used, so each rule may assume that the earlier rules passed. */
export type Refusals = Iterable<UnmetPrecondition>;

export const run = (purpose: string, playbook: string, inputs: NextInputs = {}): Choice =>
  offer(purpose, { playbook, inputs });

export const SEE_STATUS = seeStatus('To see what to do');

export const refusal = (reason: string, ...choices: readonly (Choice | undefined)[]): UnmetPrecondition => ({
  reason,
  choices: choices.filter(choice => choice !== undefined),
});

export const hasQuorum = (situation: StartingState): boolean => observedQuorumStatus(situation).spareVoters >= 0;

/**
 * Returns the node of a member. A member that never started has no name, so the platform's peer URLs are also used to
 * match it.
 */
export function nodeOfMember(member: PlacedMember, { site }: StartingState): string | undefined {
  return member.node || Object.entries(site.peer_urls).find(([, url]) => hasPeerUrl(member, url))?.[0];
}

export const memberOn = (node: string, situation: StartingState): PlacedMember | undefined =>
  situation.members.find(member => nodeOfMember(member, situation) === node);

export const isVoter = (node: string, situation: StartingState): boolean => memberOn(node, situation)?.role === 'voter';

export const isHealthyVoter = (node: string, situation: StartingState): boolean =>
  isVoter(node, situation) && memberOn(node, situation)?.health === 'healthy';

/** Returns a label for a member: its node, or else its name or URL. */
export const labelOf = (member: PlacedMember, situation: StartingState): string =>
  nodeOfMember(member, situation) ?? (member.name || (member.peerUrls[0] ?? member.id));

export const memberLabels = (situation: StartingState): readonly string[] =>
  situation.members.map(member => labelOf(member, situation)).toSorted();

export const voterLabels = (situation: StartingState): readonly string[] =>
  memberLabels({ ...situation, members: votersOf(situation.members) });

/**
 * If the compared voters other than `leaving` hold different data, returns all of them. Otherwise returns an empty
 * list.
 */
export function differingVoters(
  { members, hashes = [] }: StartingState,
  leaving?: PlacedMember,
): readonly PlacedMember[] {
  const hashOf = ({ id }: PlacedMember) => hashes.find(({ memberId }) => memberId === id)?.hash;
  const compared = members.filter(member => member !== leaving && hashOf(member) !== undefined);
  return new Set(compared.map(hashOf)).size > 1 ? compared : [];
}

export const isSilent = (node: string, { bootIds = {} }: StartingState): boolean => bootIds[node] === '';

/** The nodes that could get a new member. */
export const spareNodes = (situation: StartingState, except: readonly string[] = []): readonly string[] =>
  situation.site.free_nodes.filter(
    node => !except.includes(node) && !memberOn(node, situation) && !isSilent(node, situation),
  );

export const listOf = (names: readonly string[]): string => names.join(', ') || 'none';
