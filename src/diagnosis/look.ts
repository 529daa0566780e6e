// One look at a cluster, from gathering the evidence to what is remembered of it.

import type { Probe } from '../core/host.ts';
import { disputeAfter } from './checks/data.ts';
import { revisionOf } from './checks/identity.ts';
import type { SiteInputs } from './commands.ts';
import type { Memory } from './evidence/memory.ts';
import { samplesToKeep } from './evidence/metrics.ts';
import { type Gathered, readSituation, type Surroundings } from './evidence/read-situation.ts';
import { type StatusReport, statusReport } from './report.ts';

export interface Look extends Pick<Gathered, 'failure'> {
  readonly report: StatusReport;
  /** For the next look. */
  readonly memory: Memory;
}

export async function lookAt(probe: Probe, surroundings: Surroundings, site: SiteInputs): Promise<Look> {
  const askedMs = probe.clock.now();
  const { situation, readings, bcmVersion, failure } = await readSituation(probe, surroundings);
  const otherClusters = probe.clusters.slice(1).map(({ name }) => name);
  const report = statusReport(situation, site, probe.clock.now(), { bcmVersion, otherClusters });
  const { memory } = await surroundings.records;
  const { cluster, nodes } = situation;
  // The memory of the right cluster must outlast any number of looks at a wrong one.
  const isDoubted = report.causes.some(({ kind }) =>
    ['cluster-reset', 'started-empty', 'cluster-apart'].includes(kind),
  );
  if (!cluster?.linearizable || isDoubted) return { report, failure, memory };
  return {
    report,
    memory: {
      seen: { clusterId: cluster.id, revision: revisionOf(cluster), atMs: askedMs },
      memberIds: cluster.members.map(({ id }) => id),
      acceptedMs: memory.acceptedMs,
      hosts: nodes.map(({ name, address }) => ({ name, address })),
      samples: readings.flatMap(reading => samplesToKeep(reading, memory.samples)),
      dispute: disputeAfter({ ...situation, cluster }),
    },
  };
}
