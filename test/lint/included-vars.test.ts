import { expect, test } from 'vitest';
import { here } from '../campaigns/lint/here.ts';

/** Lints a playbook whose only task reads a file with this text, and returns the severities of `unreadable-file`. */
async function severitiesFor(task: string, text: string) {
  const files = { 'site.yml': `- hosts: all\n  tasks:\n    - ${task}\n`, 'data.yml': text };
  const findings = await here({ files, paths: ['site.yml'] });
  return findings.filter(({ code }) => code === 'unreadable-file').map(({ severity }) => severity);
}

const INCLUDE_VARS = 'include_vars: data.yml';
const WITH_ESCAPE = 'colour: "\x1b[31m"\n';

test.each([
  ['names it', INCLUDE_VARS],
  ['computes its name', '{ include_vars: "{{ item }}.yml", loop: [data] }'],
])('a control character in a file of variables is an error if include_vars %s', async (_how, task) => {
  expect(await severitiesFor(task, WITH_ESCAPE)).toEqual(['error']);
});

test.each([
  ['a template with a control character', 'template: { src: data.yml, dest: /etc/motd }', WITH_ESCAPE],
  ['a very large file of variables', INCLUDE_VARS, `text: ${'x'.repeat(3 * 2 ** 20)}\n`],
  ['a file of variables with the character U+FFFD', INCLUDE_VARS, 'text: \ufffd\n'],
])('%s only gets a warning, because Ansible reads it', async (_file, task, text) => {
  expect(await severitiesFor(task, text)).toEqual(['warning']);
});

test.each([
  ['accepts keys that are not names if `name` makes them a map', 'include_vars: { file: data.yml, name: sysctl }', []],
  ['reports keys that are not names if they become variables', INCLUDE_VARS, ['invalid-value', 'invalid-value']],
])('include_vars %s', async (_behaviour, task, codes) => {
  const files = {
    'site.yml': `- hosts: all\n  tasks:\n    - ${task}\n`,
    'data.yml': 'vm.swappiness: 1\ngroups: [adm]\n',
  };
  const findings = await here({ files, paths: ['site.yml'] });
  expect(findings.map(({ code }) => code)).toEqual(codes);
});
