// The sweep of slips trusts the in-memory cluster, so `status` must say the same there as on the practice cluster.
import { expect, test } from 'vitest';
import type { StatusReport } from '../../../src/diagnosis/report.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { RECORDED_SLIPS, recordedReport } from './recorded-slips.ts';
import { stageSlips } from './trials.ts';

/** These findings depend on the age of the cluster or on the load of the machine, and not on the slip. */
const UNRELATED = ['backup-missing', 'processor-short', 'disk-slow', 'peers-slow', 'etcd-unsteady', 'leader-unstable'];

function outlineOf({ causes, advice }: StatusReport) {
  const kinds = causes.map(({ kind }) => kind).filter(kind => !UNRELATED.includes(kind));
  return { kinds: [...new Set(kinds)].toSorted(), command: advice.command?.replace(/(?<=id=|began-empty-)\w+/, '…') };
}

test.each(RECORDED_SLIPS)(
  'after the mistake $kind, status gives the same findings and first command in memory as in the recording',
  async ({ trial, path }) => {
    const recorded = recordedReport(path);
    const { cluster } = await stageSlips(trial);
    expect(outlineOf(await statusOn(cluster))).toEqual(outlineOf(recorded));
  },
);
