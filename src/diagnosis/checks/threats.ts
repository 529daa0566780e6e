import { votersOf } from '../../etcd/model/cluster.ts';
import { platformOf } from '../../platforms/registry.ts';
import { etcdCommands, manualSteps, onNode, runCommand } from '../commands.ts';
import { effectOf, type Finding } from '../finding.ts';
import type { NodeState, PlacedMember } from '../situation.ts';
import { certificateObstacles } from './certificates.ts';
import { type Evidence, isExamined } from './check.ts';
import { obstaclesOn } from './obstacles.ts';
import { wrongPeerUrl } from './peer-url.ts';

/** So many failures in ten minutes are no accident. A new member fails up to three times, until BCM has issued its certificate. */
export const MANY_FAILURES = 3;
/** Who has run for so long since has probably been put right. */
const STEADY_MS = 60_000;

/** What will keep a member that is healthy now from staying so, or from coming back after a reboot. */
export function threats(member: PlacedMember, node: NodeState | undefined, evidence: Evidence): readonly Finding[] {
  if (!isExamined(node)) return [];
  const { name, role, report } = node;
  const { unit, data, recentFailures, clockMs } = report;
  const misplaced = wrongPeerUrl(member, node);
  const found = [
    ...obstaclesOn(node, manualSteps(evidence.site, evidence.overlay)),
    ...certificateObstacles(node, evidence),
    ...(misplaced ? [misplaced] : []),
  ];
  if (data.deleted)
    found.push({
      kind: 'data-deleted',
      text: `etcd on ${name} still runs, but its data in ${data.directory} were deleted: once it stops, it can't be started again`,
      hint: `Don't stop it. Save its data: ${runCommand(evidence.site, 'snapshot')}. Then restore the cluster from that snapshot`,
    });
  if (unit.masked)
    found.push({
      kind: 'unit-masked',
      text: `etcd on ${name} runs, but its unit is masked: once it stops, it can't be started again`,
    });
  if (recentFailures > MANY_FAILURES && clockMs - unit.sinceMs < STEADY_MS && !found.some(effectOf))
    found.push({
      kind: 'etcd-unsteady',
      text: `etcd on ${name} runs, but failed ${recentFailures} times in the last ten minutes`,
      hint: `Find out why: ${onNode(node, etcdCommands(evidence.site).log)}`,
    });
  // kubeadm writes such settings at every upgrade, so a warning would never end there. The guard refuses the start instead.
  const isUsual = platformOf(evidence.site.cluster).traits.local_api_servers;
  if (report.foundsAlone !== undefined && !isUsual && votersOf(evidence.cluster.members).length > 1)
    found.push({
      kind: 'founds-alone',
      text: `if etcd on ${name} ever starts without its data, it founds a cluster of its own, because its --initial-cluster names no other member`,
      hint: `Set --initial-cluster-state to existing in ${report.foundsAlone} on ${name}. That needs no restart`,
    });
  if (role === null)
    found.push({
      kind: 'outside-overlay',
      text: `no configuration overlay makes BCM run etcd on ${name}, so it won't start after a reboot`,
    });
  return found;
}
