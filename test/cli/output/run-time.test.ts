import { expect, test } from 'vitest';
import type { PlannedStep } from '../../../src/cli/output/planned-step.ts';
import { runTimeOf, runTimeText } from '../../../src/cli/output/run-time.ts';
import { where } from '../../support/run-events.ts';

const change = [{ what: 'x' }];
function step(module: string, more: Partial<PlannedStep> & { host?: string } = {}): PlannedStep {
  const { host = 'a', ...rest } = more;
  const on = { ...where(module, { host }), module };
  return { where: on, status: 'changed', changes: change, durationMs: 200, verdicts: [], byHand: [], ...rest };
}

test.each<[string, PlannedStep[], Readonly<Record<string, number[]>>, string | undefined]>([
  ['measured, the middle half counts', [step('command')], { command: [1, 118, 120, 125, 9_000] }, 'about 2 min'],
  ['hosts side by side', [step('command'), step('command', { host: 'b' })], { command: [60] }, 'about 60 s'],
  ['one after the other', [step('command'), step('x')], { command: [60], x: [60] }, 'about 2 min'],
  ['never measured, but usual', [step('cmsh_overlay'), step('wait_for_learner')], {}, 'a few seconds to 80 s'],
  ['a short one', [step('x')], { x: [2] }, 'a few seconds'],
  ['of two units', [step('x')], { x: [38, 40, 180, 190] }, '40 s to 3 min'],
  ['measured beats usual', [step('cmsh_overlay')], { cmsh_overlay: [700] }, 'about 10 min'],
  ['one of them unknown', [step('command'), step('x')], { x: [100] }, 'at least 2 min'],
  ['nothing known', [step('command')], {}, undefined],
  ['nothing to change', [step('etcd_status', { status: 'ok', changes: [] })], {}, undefined],
  ['only looked at', [step('x', { status: 'ok', changes: [], durationMs: 30_000 }), step('file')], {}, 'about 30 s'],
  ['a long one', [step('x'), step('y')], { x: [1_900], y: [1_000, 2_400, 2_500, 3_800] }, 'about 75 min'],
])('the duration of a run is estimated from its steps: %s', (_, steps, seconds, text) => {
  const time = runTimeOf(steps, ({ module }) => (seconds[module] ?? []).map(s => s * 1000));
  expect(time && runTimeText(time)).toBe(text);
});
