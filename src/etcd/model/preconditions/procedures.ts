import * as maintenance from './maintenance.ts';
import * as membership from './membership.ts';
import { needsQuorum } from './rules.ts';
import { type Inputs, NO_INPUTS, type Refusals, type StartingState, type UnmetPrecondition } from './situation.ts';
import { needsSupportedVersion, needsVersionForAdditions } from './versions.ts';
import { nodesNeeding, workOf } from './work.ts';

interface Preconditions {
  readonly rules: (inputs: Inputs, situation: StartingState) => Refusals;
  /** True if the procedure can start even if no member can return the member list. */
  readonly withoutQuorum?: true;
  /** True if the procedure does not query the members, so it can start even if the cluster is gone. */
  readonly withoutMembers?: true;
  /** True if the procedure saves or brings back data, so it can start even on a cluster that has lost the older ones. */
  readonly anyData?: true;
  /**
   * Present if it matters whether the voters hold the same data. Procedures that add a member require the comparison.
   */
  readonly comparesData?: 'always' | 'if possible';
}

const quorum = (_inputs: object, situation: StartingState): Refusals => needsQuorum(situation);

const procedures = {
  'add-member': { rules: membership.addMember, comparesData: 'always' },
  'backup-member': { rules: maintenance.backupMember },
  'cancel-add': { rules: membership.cancelAdd, comparesData: 'if possible' },
  compact: { rules: quorum },
  defragment: { rules: quorum },
  'extend-to-three': { rules: membership.extendCluster, comparesData: 'always' },
  'migrate-member': { rules: membership.migrateMember, comparesData: 'always' },
  'move-leader': { rules: maintenance.moveLeader },
  preflight: { rules: maintenance.preflight },
  'raise-quota': { rules: quorum },
  'remove-member': { rules: membership.removeMember, comparesData: 'if possible' },
  'renew-certificate': { rules: maintenance.renewCertificate, withoutQuorum: true },
  'replace-failed-member': { rules: membership.replaceFailedMember, comparesData: 'always' },
  'replace-online-member': { rules: membership.replaceOnlineMember, comparesData: 'always' },
  'restart-api-server': { rules: quorum },
  'restore-cluster': { rules: maintenance.restoreCluster, withoutQuorum: true, anyData: true },
  'restore-keys': { rules: quorum, anyData: true },
  'restore-member': { rules: maintenance.restoreMember },
  'rolling-restart': { rules: maintenance.restartMembers },
  'rotate-authority': { rules: maintenance.restartMembers },
  'schedule-snapshots': { rules: (_inputs: object) => [], withoutQuorum: true, withoutMembers: true, anyData: true },
  'set-options': { rules: maintenance.restartMembers },
  'shut-down-member': { rules: maintenance.shutDownMember },
  snapshot: { rules: quorum, anyData: true },
  'start-api-servers': { rules: quorum },
  'start-cluster': { rules: maintenance.startCluster, withoutQuorum: true },
  'start-member': { rules: maintenance.startMember, withoutQuorum: true },
  'update-api-servers': { rules: quorum },
  'update-etcd': { rules: maintenance.restartMembers },
  'update-peer-url': { rules: maintenance.updatePeerUrl },
} as const satisfies Readonly<Record<string, Preconditions>>;

/** A shipped playbook that has preconditions. */
export type Procedure = keyof typeof procedures;

/** The inputs on which the preconditions of one procedure depend. */
export type ProcedureInputs<Name extends Procedure> = Parameters<(typeof procedures)[Name]['rules']>[0];

export const isProcedure = (name: string): name is Procedure => Object.hasOwn(procedures, name);

export const procedureNames: readonly Procedure[] = Object.keys(procedures).filter(isProcedure);

export const beginsWithoutQuorum = (procedure: Procedure): boolean => 'withoutQuorum' in procedures[procedure];

export const readsMembers = (procedure: Procedure): boolean => !('withoutMembers' in procedures[procedure]);

export const takesAnyData = (procedure: Procedure): boolean => 'anyData' in procedures[procedure];

export function comparesData(procedure: Procedure): Preconditions['comparesData'] {
  const preconditions: Preconditions = procedures[procedure];
  return preconditions.comparesData;
}

/**
 * Returns the first unmet precondition of a procedure for these inputs and this cluster state, or undefined if the
 * procedure may begin.
 */
export function refusalOf<Name extends Procedure>(
  procedure: Name,
  inputs: Partial<ProcedureInputs<Name>>,
  situation: StartingState,
): UnmetPrecondition | undefined {
  const [first] = unmetPreconditions(procedure, { ...NO_INPUTS, ...inputs }, situation);
  return first;
}

function* unmetPreconditions(procedure: Procedure, inputs: Inputs, situation: StartingState): Refusals {
  const { rules }: Preconditions = procedures[procedure];
  if (procedure !== 'update-etcd') yield* needsSupportedVersion(situation);
  yield* rules(inputs, situation);
  const addsMember = nodesNeeding(workOf(procedure, inputs, situation), 'promote').length > 0;
  if (addsMember || procedure === 'preflight') yield* needsVersionForAdditions(situation);
}
