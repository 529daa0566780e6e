// Stages each fault of the catalogue on one practice cluster, and keeps what `quorate status --record` writes there.
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import type { StatusReport } from '../../../src/diagnosis/report.ts';
import { untilServing } from '../../../src/stage/by-hand.ts';
import { recordingPath } from '../../diagnosis/recordings.ts';
import { catalogue } from '../../faults/catalogue.ts';
import { SITES, type Site } from '../../faults/fault.ts';
import { withCheckpoint } from '../chain.ts';
import { describeOnLab } from '../lab.ts';
import { mustRun } from '../systemd-lab.ts';
import { type LabStage, labStage } from './lab-stage.ts';

export async function record(stage: LabStage): Promise<{ text: string; report: StatusReport }> {
  await stage.exec('headnode', ['quorate', 'status', '--record', '/root/recording']);
  const text = await stage.sh('headnode', 'cat /root/recording; rm /root/recording');
  return { text, report: JSON.parse(text).report };
}

/** These findings only say that the fault has not had its full effect yet. */
export const TRANSIENT_FINDINGS = ['etcd-starting', 'node-starting', 'api-server-starting'];

const AN_ERROR = expect.objectContaining({ severity: 'error' });

export function describeRecordings(site: Site): void {
  const wanted = Object.entries(catalogue).filter(
    ([name, fault]) => fault.site === site && !existsSync(recordingPath(name)),
  );
  if (wanted.length === 0) return void test.skip(`everything on ${site} is recorded; delete a file to make it again`);
  describeOnLab(`recordings on ${site}`, () => {
    const lab = withCheckpoint(`record-${site.toLowerCase().replace(' ', '-')}`, SITES[site], fresh =>
      mustRun(fresh, 'snapshot'),
    );
    for (const [name, { isHealthy, strike }] of wanted)
      test(name, async () => {
        const stage = await labStage(lab);
        await untilServing(stage, stage.members);
        await stage.startWriting();
        await expect.poll(async () => (await stage.status()).causes, { timeout: 120_000 }).not.toContainEqual(AN_ERROR);
        await strike(stage, 'node002');
        let recorded = { text: '' };
        const showsFault = async (): Promise<boolean> => {
          const { text, report } = await record(stage);
          recorded = { text };
          const isTelling = ({ kind }) =>
            !stage.noise.includes(kind) || name.includes('slow') || name.includes('stalls');
          return (
            isHealthy === true || report.causes.some(one => isTelling(one) && !TRANSIENT_FINDINGS.includes(one.kind))
          );
        };
        await expect.poll(showsFault, { timeout: 120_000, interval: 2000 }).toBe(true);
        await writeFile(recordingPath(name), gzipSync(recorded.text, { level: 9 }));
      });
  });
}
