// Wherever a remaining step uses a lost value, the resume stops before any change. Where none can, it goes on.
import { expect, test } from 'vitest';
import { runTasks, say } from '../interpreter/written.ts';

const LOST = 'secret.stdout';
const USE = say(`{{ ${LOST} }}`);
const files = {
  'use.yml': [USE],
  'idle.yml': [{ debug: {} }],
  'roles/user/tasks/main.yml': [say('{{ own }}')],
  'roles/user/defaults/main.yml': { own: `{{ ${LOST} }}` },
};

/** Whether this holds is not known before the resume has run its first task. */
const LATER = "gate.stdout != ''";

async function resumeBefore(step: object) {
  const tasks = [say('make', { register: 'secret', no_log: true }), say('gate', { register: 'gate' }), step];
  return await (await runTasks(tasks, { files, fails: line => line.includes('gate') })).resume();
}

test.each<[string, object]>([
  ['until', say('a', { until: `${LOST} != ''` })],
  ['changed_when', say('a', { changed_when: `${LOST} != ''` })],
  ['failed_when, behind its own result', say('a', { failed_when: [`own.rc == 0`, `${LOST} == ''`], register: 'own' })],
  ['break_when', say('a', { loop: [1], loop_control: { break_when: `${LOST} != ''` } })],
  ['retries', say('a', { retries: `{{ ${LOST} | length }}`, when: LATER })],
  ['its environment', say('a', { environment: { A: `{{ ${LOST} }}` }, when: LATER })],
  ['rescue', { block: [say('a')], rescue: [{ block: [USE] }] }],
  ['undo', { block: [say('a')], undo: [USE] }],
  ['an include that may be entered', { include_tasks: 'use.yml', when: LATER }],
  ['a role that may be entered', { include_role: { name: 'user' }, when: LATER }],
  [
    'the list of such an include',
    { block: [say('a')], rescue: [{ include_tasks: 'idle.yml', loop: '{{ secret.stdout_lines }}' }] },
  ],
  ['the name of such an include', { include_tasks: `{{ ${LOST} }}.yml`, when: LATER }],
])('a lost value in %s stops the resume', async (_, step) => {
  const { words, end } = await resumeBefore(step);
  expect([words, end.error?.code]).toEqual(['', 'outcome-unknown']);
});

test.each<[string, object]>([
  ['a false condition', { block: [say('a')], rescue: [{ ...USE, when: [LATER, '1 == 2'] }] }],
  ['an include that is skipped', { include_tasks: 'use.yml', when: '1 == 2' }],
  ['a branch for check mode', { ...USE, when: 'ansible_check_mode' }],
  ['its status alone', say('a', { when: 'secret is changed' })],
  ['an error that has another cause', { block: [say('a')], rescue: [say('{{ 1 / 0 }}')] }],
])('a lost value does not stop the resume for %s', async (_, step) => {
  expect((await resumeBefore(step)).end.error).toBeUndefined();
});

test('--repeat runs a hidden task again, even if no remaining task needs it', async () => {
  const tasks = [say('make', { name: 'Make', no_log: true }), say('gate')];
  const failed = await runTasks(tasks, { fails: line => line.includes('gate') });
  expect((await failed.resume({ repeat: ['Make'] })).words).toBe('one:make one:gate');
});

test('a resume names all lost values at once, although a completed loop has ended because of one', async () => {
  const tasks = [
    say('first', { register: 'first', no_log: true }),
    say('item', { loop: [1, 2], loop_control: { break_when: "first.stdout | default('') != 'more'" } }),
    say('make', { register: 'secret', no_log: true }),
    say('gate {{ first.stdout }}'),
    USE,
  ];
  const { end } = await (await runTasks(tasks, { fails: line => line.includes('gate') })).resume();
  expect(end.error.hint).toContain('--repeat p0.t0 --repeat p0.t2');
});
