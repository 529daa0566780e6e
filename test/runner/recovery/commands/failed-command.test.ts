// As under Ansible, a command that fails is shown with its values. The journal has it only as it is written.
import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { playOn, projectWith, RUN } from './project.ts';

const OPTIONS = '-e release=r2.4 -e db_password=hunter2';

test.each([
  ['command: "cat /etc/none {{ release }}"', 'command: cat /etc/none r2.4'],
  ['command: { argv: [cat, /etc/none, "a {{ release }}"] }', "command: cat /etc/none 'a r2.4'"],
  ['command: "cat /etc/none {{ release }}", ignore_errors: true', 'command: cat /etc/none r2.4'],
  ['command: "cat /etc/none {{ release }}", loop: [a]', 'command: cat /etc/none r2.4'],
  ['command: "wall {{ release }}", register: out, failed_when: out.rc == 0', 'command: wall r2.4'],
  ['command: "cat /etc/none {{ release }} {{ db_password }}"', 'command: cat /etc/none r2.4 ••••••'],
  ['command: "cat /etc/none {{ release }}", no_log: true', undefined],
  ['command: "wall {{ release }}"', undefined],
])('{ %s } shows %s', async (task, line) => {
  const { type, folder } = await projectWith(playOn('web', [`{ name: Try, ${task} }`]));
  const { said } = await type(`${RUN} ${OPTIONS}`);
  expect(said.match(/\S.*r2\.4.*/g)).toEqual(line ? [line] : null);
  const stored = globSync(`${folder}/state/runs/*/*.jsonl`).map(path => readFileSync(path, 'utf8'));
  expect(stored.join('')).not.toMatch(/r2\.4|hunter2/);
});
