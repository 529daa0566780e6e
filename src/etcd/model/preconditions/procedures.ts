import * as maintenance from './maintenance.ts';
import * as membership from './membership.ts';
import { needsQuorum } from './rules.ts';
import { type Inputs, NO_INPUTS, type Refusal, type Refusals, refusal, type Situation } from './situation.ts';

interface Preconditions {
  readonly rules: (inputs: Inputs, situation: Situation) => Refusals;
  /** The platforms that have its steps. Absent: it needs only etcd itself. */
  readonly platforms?: readonly string[];
  /** True if it can begin although no member can list the others. */
  readonly withoutQuorum?: true;
  /** True if the members are not even asked: it can begin although the cluster is gone. */
  readonly withoutMembers?: true;
  /** Present if it matters whether the voters hold the same data. What adds a member must know it. */
  readonly comparesData?: 'always' | 'if possible';
}

const quorum: Preconditions['rules'] = (_inputs, situation) => needsQuorum(situation);

/** The platforms on which quorate starts and stops members. */
const MANAGED = ['bcm', 'systemd', 'local'];

const procedures = {
  'add-member': { rules: membership.addMember, platforms: MANAGED, comparesData: 'always' },
  'backup-member': { rules: maintenance.backupMember, platforms: MANAGED },
  'cancel-add': { rules: membership.cancelAdd, platforms: MANAGED, comparesData: 'if possible' },
  compact: { rules: quorum },
  defragment: { rules: quorum },
  'extend-to-three': { rules: membership.extendCluster, platforms: MANAGED, comparesData: 'always' },
  'migrate-member': { rules: membership.migrateMember, platforms: MANAGED, comparesData: 'always' },
  'move-leader': { rules: maintenance.moveLeader },
  preflight: { rules: maintenance.preflight, platforms: MANAGED },
  'raise-quota': { rules: quorum, platforms: MANAGED },
  'remove-member': { rules: membership.removeMember, platforms: MANAGED, comparesData: 'if possible' },
  'renew-certificate': { rules: maintenance.renewCertificate, platforms: MANAGED, withoutQuorum: true },
  'replace-failed-member': { rules: membership.replaceFailedMember, platforms: MANAGED, comparesData: 'always' },
  'replace-online-member': { rules: membership.replaceOnlineMember, platforms: ['bcm'], comparesData: 'always' },
  'restart-api-server': { rules: quorum },
  'restore-cluster': { rules: maintenance.restoreCluster, platforms: MANAGED, withoutQuorum: true },
  'restore-member': { rules: maintenance.restoreMember, platforms: MANAGED },
  'schedule-snapshots': { rules: () => [], platforms: ['bcm'], withoutQuorum: true, withoutMembers: true },
  snapshot: { rules: quorum },
  'start-api-servers': { rules: quorum },
  'start-cluster': { rules: maintenance.startCluster, platforms: MANAGED, withoutQuorum: true },
  'start-member': { rules: maintenance.startMember, platforms: MANAGED, withoutQuorum: true },
  'update-api-servers': { rules: quorum, platforms: ['bcm'] },
  'update-etcd': { rules: maintenance.updateEtcd, platforms: MANAGED },
  'update-peer-url': { rules: maintenance.updatePeerUrl },
} as const satisfies Readonly<Record<string, Preconditions>>;

/** A shipped playbook that has preconditions. */
export type Procedure = keyof typeof procedures;

export const isProcedure = (name: string): name is Procedure => Object.hasOwn(procedures, name);

export const procedureNames: readonly Procedure[] = Object.keys(procedures).filter(isProcedure);

export const beginsWithoutQuorum = (procedure: Procedure): boolean => 'withoutQuorum' in procedures[procedure];

export const readsMembers = (procedure: Procedure): boolean => !('withoutMembers' in procedures[procedure]);

export function comparesData(procedure: Procedure): Preconditions['comparesData'] {
  const preconditions: Preconditions = procedures[procedure];
  return preconditions.comparesData;
}

/** Why a procedure with these inputs must not begin in this situation; undefined if it may. */
export function refusalOf(procedure: Procedure, inputs: Partial<Inputs>, situation: Situation): Refusal | undefined {
  const { rules, platforms }: Preconditions = procedures[procedure];
  const { platform } = situation.site;
  if (platforms && !platforms.includes(platform))
    return refusal(`${procedure} cannot be run on the platform ${platform}, only on ${platforms.join(', ')}`);
  const [first] = rules({ ...NO_INPUTS, ...inputs }, situation);
  return first;
}
