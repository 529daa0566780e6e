// `--fix` compares the resolved plans before and after, to prove that a playbook still does the same.
import { readdir, readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { validators } from '../../src/generated/validators.js';
import { applyFixes } from '../../src/lint/fixes.ts';
import { lint } from '../../src/lint/lint.ts';
import { playbookWithChangedPlan } from '../../src/lint-driver/fix.ts';
import { modules } from '../../src/modules/index.ts';

const real = new Map(modules.map(module => [module.name, module]));

async function checked(texts: Readonly<Record<string, string>>) {
  const plans = new Map<string, string>();
  const readFile = (path: string) => texts[path];
  const planned = (path: string, plan: string) => void plans.set(path, plan);
  const findings = await lint(Object.keys(texts), {
    readFile,
    modules: real,
    validators,
    planned,
    shipped: 'playbooks',
  });
  return { plans, findings };
}

const play = (task: string) => `- hosts: all\n  vars: { size: 1 }\n  tasks:\n    - ${task}\n`;

test.each([
  ['a word for a boolean', 'rsync_dir: { src: /a, dest: "/b/{{ size }}", delete: no }'],
  ['the same in capitals', 'systemd_service: { name: x, enabled: Yes }'],
  ['one at a keyword', 'debug: { msg: "{{ size }}" }\n      ignore_errors: yes'],
])('%s: a playbook has the same plan after --fix', async (_name, task) => {
  const text = play(task);
  const before = await checked({ 'a.yml': text });
  const { text: after, applied } = applyFixes('a.yml', text, before.findings);
  expect(applied).toHaveLength(1);
  const now = await checked({ 'a.yml': after });
  expect(before.plans.has('a.yml')).toBe(true);
  expect(playbookWithChangedPlan(before, now)).toBe(undefined);
});

test.each([
  ['a value', 'debug: { msg: a }', 'debug: { msg: b }'],
  ['a type', 'debug: { msg: "1" }', 'debug: { msg: 1 }'],
  ['an expression', 'debug: { msg: "{{ size }}" }', 'debug: { msg: "{{ size + 1 }}" }'],
  ['a module', 'command: ls', 'shell: ls'],
  ['a keyword', 'command: ls', 'command: ls\n      ignore_errors: true'],
  ['a condition', 'command: ls\n      when: size == 1', 'command: ls\n      when: size == 2'],
  ['what can no longer be read', 'command: ls', 'comand: ls'],
])('a changed meaning is detected as a different plan: %s', async (_name, one, other) => {
  const [before, now] = [await checked({ 'a.yml': play(one) }), await checked({ 'a.yml': play(other) })];
  expect(playbookWithChangedPlan(before, now)).toBe('a.yml');
});

test('a playbook that was invalid before the fix has no plan to compare', async () => {
  const [before, now] = [
    await checked({ 'a.yml': play('comand: ls') }),
    await checked({ 'a.yml': play('command: ls') }),
  ];
  expect([before.plans.size, now.plans.size, playbookWithChangedPlan(before, now)]).toEqual([0, 1, undefined]);
});

test('every shipped playbook has a plan, which is the same for the same text', async () => {
  const names = (await readdir('playbooks', { recursive: true })).filter(name => name.endsWith('.yml'));
  const texts = Object.fromEntries(
    await Promise.all(names.map(async name => [`playbooks/${name}`, await readFile(`playbooks/${name}`, 'utf8')])),
  );
  const [one, other] = [await checked(texts), await checked(texts)];
  expect(one.plans.size).toBe(names.filter(name => !name.includes('/')).length);
  expect(playbookWithChangedPlan(one, other)).toBe(undefined);
});
