// Types each kind of slip on a practice cluster, and keeps what `quorate status --record` writes there.
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { etcdctl, untilServing } from '../../../src/stage/by-hand.ts';
import { RECORDED_SLIPS } from '../../playbooks/past/recorded-slips.ts';
import { typeWithSlips } from '../../playbooks/past/slips.ts';
import { withCheckpoint } from '../../support/chain.ts';
import { describeOnLab } from '../../support/lab.ts';
import { type LabStage, labStage } from '../../support/stage/lab-stage.ts';
import { record, TRANSIENT_FINDINGS } from '../../support/stage/record.ts';

/** CMDaemon does not say when it has carried out a commit, and after a slip there is no state to wait for. */
const COMMIT_S = 4;
const START_S = 12;

/** Returns a recording once two checks in a row have the same findings, and none of those is a passing state. */
async function steadyRecording(stage: LabStage): Promise<string> {
  let last = { text: '', kinds: 'not read' };
  const isSteady = async (): Promise<boolean> => {
    const before = last;
    const { text, report } = await record(stage);
    const kinds = report.causes.map(({ kind }) => kind).filter(kind => !stage.noise.includes(kind));
    last = { text, kinds: kinds.join() };
    return (
      last.kinds === before.kinds &&
      !kinds.some(kind => [...TRANSIENT_FINDINGS, 'node-slow', 'not-examined'].includes(kind))
    );
  };
  await expect.poll(isSteady, { timeout: 120_000, interval: 2000 }).toBe(true);
  return last.text;
}

const missing = RECORDED_SLIPS.filter(({ path }) => !existsSync(path));
if (missing.length === 0) test.skip('every slip is recorded; delete a file to make it again');

for (const [voters, wanted] of Map.groupBy(missing, ({ trial }) => trial.procedure.voters))
  describeOnLab(`recordings of slips beside ${voters} voters`, () => {
    const lab = withCheckpoint('record-slips', ['--nodes', '4', '--members', String(voters)]);

    test.each(wanted)('records status after the mistake $kind', async ({ trial, path }) => {
      const stage = await labStage(lab);
      await untilServing(stage, stage.members);
      for (const key of ['a', 'b', 'c']) await etcdctl(stage, 'node001', 'put', key, 'before the slip');
      await stage.status();
      await typeWithSlips({ stage }, trial.procedure, trial.slips, async () => {
        await stage.pause(COMMIT_S);
        // Without writes, the members' files have the same sizes and times, and rsync copies none of them over another.
        if (voters > 1) await stage.etcdctl('node001', ['put', 'during', 'the slip']);
      });
      await stage.pause(START_S);
      await writeFile(path, gzipSync(await steadyRecording(stage), { level: 9 }));
    });
  });
