// A loop has emptied the list that its lookup returns, so a resume finds no items.
import { expect, test } from 'vitest';
import { commandFor, typeCommand } from './advice.ts';
import { failing, playOf, since } from './scenes.ts';
import { planOf, trial } from './trial.ts';

const TAKE = {
  command: '/opt/take item {{ inventory_hostname }} {{ item }}',
  loop: "{{ query('lines', inventory_hostname) }}",
};
const USE = { command: '/opt/change count {{ taken.results | length }}' };

test.each([
  ['still notifies its handler', { notify: 'reload' }],
  ['keeps its registered result', { register: 'taken' }],
  ['does not run on a second host if it has `run_once`', { run_once: true }],
])('in a resume, a completed loop that has emptied its list %s', async (_, keywords) => {
  const tasks = [{ ...TAKE, ...keywords }, USE];
  const handlers = [{ name: 'reload', command: '/opt/change reload' }];
  const plan = await planOf({
    'site.yml': [{ hosts: 'one,two', gather_facts: false, vars: { taken: { results: [] } }, tasks, handlers }],
  });
  const whole = await trial(plan);
  const resumed = await trial(plan, whole.kills[1]);
  expect(resumed.changes.toSorted()).toEqual(whole.changes.toSorted());
});

test.each(['present items', 'no work left'])(
  'if a hidden include has emptied its list, the choice for %s finishes the run',
  async words => {
    const tasks = [{ include_tasks: 'take.yml', loop: TAKE.loop, no_log: true }, USE];
    const plan = await playOf(tasks, { vars: { taken: { results: [] } } }, { 'take.yml': [{ command: TAKE.command }] });
    const refused = await trial(plan, await trial(plan, undefined, failing(/count/)));
    expect(since(refused, await typeCommand(plan, refused, commandFor(refused, words)))).toBe('count');
  },
);

test('in a resume, an include that has emptied its list still notifies the handlers of its tasks', async () => {
  const tasks = [{ include_tasks: 'take.yml', loop: TAKE.loop }, USE];
  const handlers = [{ name: 'reload', command: '/opt/change reload' }];
  const plan = await planOf({
    'site.yml': [{ hosts: 'one', gather_facts: false, vars: { taken: { results: [] } }, tasks, handlers }],
    'take.yml': [{ command: TAKE.command, notify: 'reload' }],
  });
  const whole = await trial(plan);
  expect((await trial(plan, whole.kills[3])).changes).toEqual(whole.changes);
});
