// After each operator mistake, both the advice of `status` and the intended playbook must lead to a healthy cluster.
import { test } from 'vitest';
import { shareOf, sweepSize } from '../../support/sweeps.ts';
import {
  judgeAdvice,
  judgePlaybook,
  monitored,
  pairsOfSlips,
  SINGLE_SLIPS,
  stageSlips,
  stateOf,
  trialCalled,
} from './trials.ts';

/** One slip for each kind of fault that this test has found. */
const FOUND = [
  'bcm, extend 1: name node001 in 6.3 for node003',
  'bcm, extend 1: forget existing in 6.3 for node002',
  'bcm, add to 2: forget the clearing in 6.3 for node003',
  'bcm, replace a failed one of 3: stop after 6.2 for node003',
  'bcm, replace a failed one of 3: give the client port in 6.2 for node003, and name node001 in 6.2 for node003',
  'bcm, migrate one of 1: skip 6.3 for node002',
  'bcm, migrate one of 1: name node005 in 6.3 for node002',
  'bcm, migrate one of 1: name node001 in 6.1 for node002 (after a status)',
  'bcm, migrate one of 1: assign the role to the category in 6.3 for node002',
  'bcm, migrate one of 1: name node005 in 6.4 for node002, and name node001 in 6.1 for node002 (after a status)',
  'bcm, migrate one of 2: name node001 in 6.1 for node003',
  'bcm, back up one of 1: stop after the reinstallation for node001',
  'bcm, back up one of 1: skip the copy of 7.2 for node001',
  'bcm, back up one of 1: name node005 in the commit of 7.2 for node001',
  'bcm, back up one of 2: swap the reinstallation for node002 with the next',
  'bcm, back up one of 2: name node001 in the copy of 7.2 for node002, and name node001 in 5.1 for node002',
  'bcm, back up one of 3: stop after the copy of 7.2 for node003',
  'bcm, back up one of 1: forget the slash in the copy of 7.2 for node001 (after a status)',
  'bcm, back up one of 2: forget the slash in 7.1 for node002',
  'bcm, back up one of 2: take the copy of node001 in the copy of 7.2 for node002',
  'bcm, back up one of 3: take the copy of node001 in the copy of 7.2 for node003, and skip the reinstallation for node003',
  'bcm, back up one of 3: take the data of node001 in the copy of 7.2 for node003',
  'bcm, back up one of 2: name node005 in the copy of 7.2 for node002, and name node001 in 5.1 for node002 (after a status)',
  'bcm, back up one of 1: swap 7.1 for node001 with the next, and name node005 in 5.1 for node001',
  'bcm, back up one of 1: swap 7.1 for node001 with the next, and name node005 in 5.1 for node001 (after a status)',
  'bcm, extend 1: name node005 in 6.2 for node002, and assign the role to the category in 6.3 for node002',
  'bcm, extend 1: name node005 in 6.2 for node002, and assign the role to the category in 6.3 for node002 (after a status)',
  'systemd, add to 2: skip enable for node003',
  'systemd, remove one of 2: name node001 in member remove for node002',
  'systemd, replace a failed one of 3: stop after member add for node003',
  'bcm, replace a failed one of 3: give the wrong scheme in 6.2 for node003, and forget --learner in 6.2 for node003',
  'systemd, add to 2: give the client port in member add for node003, and forget --learner in member add for node003',
  'bcm, back up one of 3: name node005 in 7.1 for node003 (after a status)',
  'bcm, back up one of 1: skip the copy of 7.2 for node001, and name node005 in the commit of 7.2 for node001',
];

const slips = [...SINGLE_SLIPS, ...pairsOfSlips(200, Number(process.env.QUORATE_SEED ?? 86))];
const all = slips.flatMap(trial => [trial, monitored(trial)]);
// The steps are odd, so that a sample has trials with and without an earlier status.
const every = sweepSize({ ci: 211, wide: 11, exhaustive: 1 });
const trials = [
  ...shareOf(FOUND, { every: 2, turn: 0 }).map(trialCalled),
  ...all.filter(({ title }, at) => at % every === 0 && !FOUND.includes(title)),
];

const verdicts = new Map<string, Promise<void>>();

/** Slips that leave the same state share one verdict, so they pass or fail together. */
function judgeOnce(state: string, judge: () => Promise<void>): Promise<void> {
  const verdict = verdicts.get(state) ?? judge();
  verdicts.set(state, verdict);
  return verdict;
}

test.each(trials.map(trial => [trial.title, trial] as const))(
  'the advice of status and the playbook both recover from the operator mistake: %s',
  async (_, trial) => {
    const staged = await stageSlips(trial);
    const state = `${stateOf(staged.cluster)} ${trial.isMonitored}`;
    await judgeOnce(`${state} ${JSON.stringify(trial.procedure.intention)}`, () => judgePlaybook(staged, trial));
    await judgeOnce(state, async () => await judgeAdvice(await stageSlips(trial)));
  },
);
