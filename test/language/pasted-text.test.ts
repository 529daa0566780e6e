// Files as they come from a web page, a chat or an old editor.
import { expect, test } from 'vitest';
import type { Diagnostic } from '../../src/core/diagnostic.ts';
import { validators } from '../../src/generated/validators.js';
import { readInventories } from '../../src/language/inventory/inventory.ts';
import { parseYaml } from '../../src/language/syntax/yaml.ts';
import { readInputs } from '../../src/project/inputs/inputs.ts';
import { site } from '../support/cli.ts';

const findings = (name: string, text: string): readonly Diagnostic[] =>
  name.endsWith('.ini')
    ? readInventories([{ name, text }], validators.inventory, []).diagnostics
    : parseYaml({ name, text }).diagnostics;

/** `‸` marks the position of the cause. */
test.each([
  ['a.yml', '- name:‸\u00a0Pasted\n  hosts: localhost\n', 'error', 'no-break space'],
  ['a.yml', '- name: Pasted\n‸\u00a0\u00a0hosts: localhost\n', 'error', 'no-break space'],
  ['a.yml', 'etcd:\n‸\u00a0\u00a0port: 2379\n', 'warning', 'no-break space'],
  ['a.yml', 'nodes:\n  -‸\u202fnode001\n', 'warning', 'U+202F'],
  ['a.yml', '‸```yaml\n- hosts: all\n```\n', 'error', 'Markdown'],
  ['a.yml', 'port: 1\n‸```\n', 'error', 'Markdown'],
  ['a.yml', '# The site‸\rport: 1\r', 'error', 'carriage return'],
  ['a.ini', '[etcd]‸\rnode001\r', 'error', 'carriage return'],
  ['a.ini', '‸```ini\n[etcd]\nnode001\n```\n', 'error', 'Markdown'],
  ['a.ini', '[etcd]\nnode001‸\u00a0ansible_host=10.0.0.1\n', 'warning', 'no-break space'],
])('%s with the pasted text %j gets the %s "%s"', (name, marked, severity, says) => {
  const [first] = findings(name, marked.replace('‸', ''));
  expect(first).toMatchObject({
    severity,
    message: expect.stringContaining(says),
    span: { start: marked.indexOf('‸') },
  });
});

test.each([
  ['a.yml', 'msg: Attention:\u00a010\u00a0GB\n'],
  ['a.yml', 'page: |\n  ```\n  \u00a0key:\u00a0value\n  ```\n'],
  ['a.yml', 'msg: "two\n  \u00a0lines"\n'],
  ['a.yml', 'port: 1\r\nhost: a\r\n'],
  ['a.yml', 'port: 1\r\n'],
  ['a.ini', '# a\u00a0b=c\nnode001 room="Hall\u00a0B=2"\n'],
])('%s with the text %j gets no finding', (name, text) => {
  expect(findings(name, text)).toEqual([]);
});

test.each([
  ['token: hunter2\nnodes:\n  -\u00a0node001\n', 'warning', 'line 3: this is a no-break space'],
  ['```\ntoken: hunter2\n```\n', 'error', 'line 1: this line is the fence'],
])('a file of inputs with %j gets a finding (%s) that does not quote its contents', async (text, severity, says) => {
  const here = await site({ 'inputs.yml': text });
  const { diagnostics } = await readInputs({ cwd: here.folder }, ['@inputs.yml']).finally(() => here.remove());
  expect(diagnostics).toMatchObject([{ severity, message: expect.stringContaining(`inputs.yml, ${says}`) }]);
  expect(JSON.stringify(diagnostics)).not.toContain('hunter2');
});
