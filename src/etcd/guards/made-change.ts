// Judges a change that a task has made without declaring it. The platform may have begun to carry it out, so the
// verdict rests on the members as they were before the task.

import type { GuardContext, MembershipView, Refusal, Risk, ServiceRisk } from '../../core/guard.ts';
import { type Cluster, fingerprint } from '../model/cluster.ts';
import { assessChange } from '../model/quorum-impact.ts';
import { exposureRefusals } from './exposure.ts';
import { memberChangeOf } from './member-change.ts';
import { optionRefusals } from './new-options.ts';
import { quorumRefusal } from './refusals.ts';
import { startRefusals } from './start.ts';
import { hasVerifiedSnapshot } from './verified-snapshot.ts';

/** Returns the reasons for which the guard would have refused these risks, if it had seen them in time. */
export async function refusalsOfMadeChange(
  risks: readonly Risk[],
  before: MembershipView | undefined,
  context: GuardContext,
): Promise<readonly Refusal[]> {
  const ofStarts = risks.flatMap(risk => [
    optionRefusals(risk, context.probe),
    startRefusals({ risk, ...(before && { before: before.quorumStatus }) }, context),
  ]);
  const services = risks.filter(risk => risk.kind === 'service');
  const ofData = risks.filter(risk => risk.kind === 'exposure').map(risk => exposureRefusals(risk, context.probe));
  return (await Promise.all([...ofStarts, ...ofData, quorumRefusals(services, before, context)])).flat();
}

/** Each risk is assessed as if the stops before it had already happened. */
async function quorumRefusals(
  risks: readonly ServiceRisk[],
  before: MembershipView | undefined,
  context: GuardContext,
): Promise<readonly Refusal[]> {
  if (risks.length === 0) return [];
  if (!before) return [{ name: 'unseen', reason: 'the members could not be read before it' }];
  const asRead = clusterIn(before);
  const snapshotFresh = hasVerifiedSnapshot(context, fingerprint(asRead.members));
  const refusals: Refusal[] = [];
  let cluster = asRead;
  for (const risk of risks) {
    const { step } = await memberChangeOf(risk, context.probe, cluster);
    if (!step || !('ids' in step)) continue;
    const assessment = assessChange(cluster.members, step, { snapshotFresh });
    refusals.push(...assessment.refusals.map(name => quorumRefusal(name, { cluster, asRead, step, assessment })));
    if (step.kind !== 'stop') continue;
    const members = cluster.members.map(one =>
      step.ids.includes(one.id) ? { ...one, health: 'unhealthy' as const } : one,
    );
    cluster = { ...cluster, members };
  }
  return refusals;
}

function clusterIn({ clusterId, members, quorumStatus }: MembershipView): Cluster {
  return {
    id: clusterId,
    members: members.map(({ id, name, role, health, peerUrl }) => ({
      id,
      name,
      role,
      health,
      peerUrls: [peerUrl],
      clientUrls: [],
    })),
    alarms: [],
    linearizable: quorumStatus.spareVoters >= 0,
  };
}
