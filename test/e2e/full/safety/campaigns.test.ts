// A small sample of the campaigns (test/campaigns/README.md), run by the same functions: kills, and faults that are
// judged as in a soak test.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Combination, textOf } from '../../../campaigns/faults/combination.ts';
import { makeLab, NODES } from '../../../campaigns/faults/prepared.ts';
import { nothing } from '../../../campaigns/kill-progress.ts';
import { killing, makeLab as makeLabForKills } from '../../../campaigns/kill-runs.ts';
import { randomFrom } from '../../../campaigns/random.ts';
import { type History, keepingHistory } from '../../../campaigns/soak/journals.ts';
import { play } from '../../../campaigns/soak/play.ts';
import { type Tallies, tallies } from '../../../campaigns/soak/tally.ts';
import { describeOnLab, labNamed } from '../../../support/lab.ts';

const struck = (playbook: string, fault: string, host: string, phase: string): Combination => ({
  playbook,
  fault,
  host,
  phase,
});

describeOnLab('a sample of the fault campaign', () => {
  const lab = labNamed('e2e-campaigns');
  let folder: string;
  let history: History;
  let before: Tallies;
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'quorate-journals-'));
    history = keepingHistory(lab, folder);
    await makeLab(history.lab);
    before = await tallies(history.lab, ['headnode', ...NODES]);
  });
  afterAll(async () => {
    await lab.lab('down');
    await rm(folder, { recursive: true, force: true });
  });

  test.each(
    [
      struck('remove-member', 'power-off', 'node001', 'agreed'),
      struck('snapshot', 'head-full', 'headnode', 'changing: Take and verify a snapshot of each healthy voter'),
      struck('move-leader', 'drop-ssh', 'node002', 'changing: Move leadership'),
    ].map(one => [textOf(one), one] as const),
  )('a playbook reaches its goal despite the fault: %s', async (_, combination) => {
    const { playbook } = combination;
    const { end, fault } = await play({ playbook, combination }, history, before, {});
    expect(['goal', 'resumed', 'ran again']).toContain(end);
    expect(fault).toBe(combination.fault);
  });
});

/** With this seed, the first process is killed at a journal boundary, however fast it runs. */
const SEED = 11;

describeOnLab('a sample of the kill campaign', () => {
  const lab = labNamed('e2e-kills');
  beforeAll(() => makeLabForKills(lab));
  afterAll(async () => void (await lab.lab('down')));

  test('remove-member reaches the same final state as without kills', async () => {
    const done = nothing();
    const told = await killing(lab, randomFrom(SEED), done).chain('remove-member', 3);
    expect(told).toContain('the same end');
    expect(done.kills).toBeGreaterThan(0);
  });
});
