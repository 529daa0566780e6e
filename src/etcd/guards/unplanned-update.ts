// Once all members run a newer minor version, a cluster cannot go back. So only a run that is meant to update etcd may take
// a healthy cluster there. A repair must stay possible, and its plan names the version instead.

import type { GuardContext, MembershipView, Refusal, Risk } from '../../core/guard.ts';
import { nodeOf } from '../client/find-member.ts';
import { type Cluster, displayName } from '../model/cluster.ts';
import { isNewerSeries, versionsOf } from '../model/version.ts';
import type { AssessedChange } from './explain-verdict.ts';
import { viewOf } from './view.ts';

export const UNPLANNED_UPDATE = 'unplanned-update';

/** Refuses a change that has the given effect on the version, unless the run is an update or a repair. */
export function updateRefusals(effect: string, asRead: Cluster, context: GuardContext): readonly Refusal[] {
  if (context.updatesEtcd) return [];
  // A restore needs `quorum-lost`, and its snapshot remains a way back.
  const isRepair = !isSound(context.firstView ?? viewOf(asRead)) || context.allows?.('quorum-lost') === true;
  if (isRepair) {
    context.warn?.(effect);
    return [];
  }
  const reason = `${effect}, and once all members run a new minor version, the cluster cannot go back`;
  const choices = [
    { purpose: 'Install the former version again, or update etcd first', command: { playbook: 'update-etcd' } },
  ];
  return [{ name: UNPLANNED_UPDATE, reason, choices }];
}

/** True unless the cluster is known to need a repair, before which `update-etcd` would not accept it. */
function isSound({ members, alarms = [] }: MembershipView): boolean {
  return alarms.length === 0 && members.every(({ role, health }) => role === 'voter' && health !== 'unhealthy');
}

/** Returns the refusals for a change that may complete an update which only some of the members have had. */
export function mixedVersionRefusals(risk: Risk, change: AssessedChange, context: GuardContext): readonly Refusal[] {
  const effect = describeCompletion(risk, change, context);
  return effect === undefined ? [] : updateRefusals(effect, change.asRead, context);
}

function describeCompletion(
  risk: Risk,
  { cluster, step }: AssessedChange,
  { probe }: GuardContext,
): string | undefined {
  const newest = versionsOf(cluster).at(-1) ?? '';
  const older = cluster.members.filter(({ status }) => status && isNewerSeries(newest, status.version));
  const [only] = older;
  if (step.kind === 'remove' && older.length === 1 && only?.id === step.id)
    return `${displayName(only)} is the last member with etcd ${only.status?.version}, and the others run ${newest}`;

  // A boot may install software, as BCM does from the node's image. The version of a static pod is in its manifest.
  const mayInstall = risk.kind === 'service' && risk.reboots && probe.platform.etcd.supervisor === undefined;
  const rebooted = mayInstall && step.kind === 'restart' ? older.find(({ id }) => step.ids.includes(id)) : undefined;
  if (!rebooted) return undefined;
  const host = nodeOf(probe, rebooted) ?? displayName(rebooted);
  return `a reboot may take ${host} from etcd ${rebooted.status?.version} to ${newest}, which another member runs already`;
}
