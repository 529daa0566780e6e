// Keeps a procedure from working on a cluster that has started empty in place of the user's.

import { ONLY_STATUS } from '../../core/commands/choice.ts';
import { STATUS } from '../../core/commands/next-command.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { readKnownCluster } from '../../etcd/client/survey/evidence.ts';
import { recordedHistoryOf } from '../../etcd/client/survey/lost-data.ts';
import { describeOlderData, searchOlderData } from '../../facts/older-data.ts';
import { cachedRead, withReadCache } from '../../host/read-cache.ts';
import type { ClusterStatus } from '../etcd/etcd_status.ts';
import { readInstallations } from './read-nodes.ts';

/** Throws Failure `condition-not-met` if older data lie outside the cluster. A cluster that `status` knows is not read. */
export async function requireNoOlderData(probe: Probe, status: ClusterStatus): Promise<void> {
  if (probe.assumed.length > 0 || status.quorum_status.spare_voters < 0) return;
  const known = await readKnownCluster(probe, probe.cluster.access);
  const { settledMs } = recordedHistoryOf(known);
  const healthy = status.members.filter(({ health, node }) => health === 'healthy' && node !== '');
  const continuesRecord =
    known.seen.clusterId === status.cluster_id && healthy.some(({ revision }) => revision >= known.seen.revision);
  if (settledMs > 0 && continuesRecord && !known.loss) return;
  const healthyNodes = healthy.map(({ node }) => node);
  // The age of data does not change by itself, so the real run can take the result of its dry run.
  const reusing = withReadCache(probe, { takesDryRun: true });
  const search = await cachedRead(reusing, { key: 'older data', topic: 'setup' }, async () => {
    const installations = await readInstallations(probe, healthyNodes);
    return await searchOlderData(probe, { memberNodes: status.member_nodes, installations, settledMs });
  });
  const [newest] = search?.found ?? [];
  const [suspect] = search?.suspectHosts ?? [];
  if (!newest && suspect === undefined) return;
  const older = newest
    ? describeOlderData(newest)
    : `the data directory on ${suspect} holds another one, which could not be read`;
  const accept = { ...STATUS, options: ['--accept'] };
  throw new Failure('condition-not-met', `the cluster began empty, but ${older}`, {
    choices: [
      { ...ONLY_STATUS, purpose: 'To get those data back' },
      { purpose: 'If the new cluster is the one that you want', command: accept },
    ],
  });
}
