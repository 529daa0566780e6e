// Facts share their parts with each other, so nothing may change one in place.
import { expect, test } from 'vitest';
import { announced, playOn, projectWith, RUN } from '../recovery/commands/project.ts';

test.each([
  '{{ names.append(3) }}{{ names }}',
  '{% set _ = names.append(3) %}',
  '{% set _ = hostvars[inventory_hostname].names.append(3) %}',
  '{% set own = hostvars[inventory_hostname].names %}{% set _ = own.append(3) %}{{ own }}',
  "{% set _ = vars['names'].append(3) %}",
  "{% set own = lookup('vars', 'names') %}{% set _ = own.append(3) %}",
  "{% set _ = (names | first).update({'b': 2}) %}",
])('a fact stays as it is after %s', async expression => {
  const tasks = [
    'set_fact: { names: [{ a: 1 }] }',
    `debug: { msg: ${JSON.stringify(expression)} }`,
    '{ command: "wall {{ names | length }} {{ names[0] | length }}" }',
  ];
  const project = await projectWith(playOn('node001', tasks));
  const typed = await project.type(`${RUN} --yes`);
  expect(announced(typed), typed.said).toEqual(['1 1']);
});

test('a template sees what it has added to a fact of `hostvars`', async () => {
  const expression =
    '{% set own = hostvars.node001.names %}{% set _ = own.append(3) %}{{ own | join }}{{ hostvars.node001.quorate_address and 5 }}';
  const project = await projectWith(playOn('node001', ['set_fact: { names: [1] }', `command: "wall ${expression}"`]));
  expect(announced(await project.type(`${RUN} --yes`))).toEqual(['135']);
});
