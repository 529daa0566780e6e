// A task's own `check_mode` leaves its result unknown, and so are the conditions that depend on that result.
import { expect, test } from 'vitest';
import { planOf, trial } from './trial.ts';

test.each([false, true])('an unknown `changed_when` stays unknown in a resume, with no_log: %s', async no_log => {
  const tasks = [
    { command: '/opt/change first', check_mode: true, register: 'first' },
    { command: '/opt/change second', changed_when: 'first is changed', register: 'second', no_log },
    { command: '/opt/change third', when: 'second is not changed' },
  ];
  const plan = await planOf({ 'site.yml': [{ hosts: 'one', tasks }] });
  const whole = await trial(plan);
  const resumed = await trial(plan, whole.kills.at(-1));
  expect([resumed.end.outcome, resumed.changes]).toEqual(['done', whole.changes]);
});
