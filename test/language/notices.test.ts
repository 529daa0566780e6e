// The notices that depend on what a variable may hold are given where it matters, and not for every use of an expression.
import { expect, test } from 'vitest';
import type { Semantics } from '../../src/core/ansible/semantics.ts';
import { noticesOf } from '../../src/language/plan/notices.ts';

function notices(text: string, semantics?: Semantics): readonly string[] {
  return noticesOf([], [{ name: 'site.yml', text }], semantics, []).map(({ message }) => message);
}

test.each([
  'content: "{{ settings | to_nice_yaml }}\\n"',
  'content: |\n  settings:\n    {{ settings | to_yaml | indent(2) }}\n',
  'content: |\n  {{ read.content | b64decode }}\n',
  'key: |\n  secret\ncontent: |\n  {{ site.key }}\n',
  'dump: "{{ settings | to_yaml }}"\ncontent: "{{ dump }}\\n"',
  'content: "{{ name -}}\\n"',
  'content: "{{ nodes | length }}\\n"',
  'content: "name={{ name }}\\r\\n"',
])('%j gets a notice that its trailing line breaks may differ in Ansible', text => {
  expect(notices(text)).toEqual([expect.stringContaining('a line break at the end')]);
  expect([...notices(text, 'ansible'), ...notices(text, 'quorate')]).toEqual([]);
});

test.each([
  'content: "{{ settings | to_nice_yaml }}"',
  'content: "{{ settings | to_nice_yaml | trim }}\\n"',
  'content: |\n  {{ settings | to_yaml }}\n  end\n',
  'msg: |\n  The host is {{ inventory_hostname }}\n',
])('%j gets no notice', text => {
  expect(notices(text)).toEqual([]);
});

test.each([
  ['listed.stdout', 'nodes | length == 2'],
  ["listed['stdout'] | trim", '{{ nodes[0] }}'],
  ['listed.stdout_lines | first', "{{ nodes | join(',') }}"],
  ['read.content | b64decode', '{% for node in nodes %}{{ node }}{% endfor %}'],
  ["lookup('file', 'nodes.json')", 'nodes == []'],
])('a variable set to %s and used as in `%s` gets a notice that JSON stays a string', (expression, use) => {
  const text = `nodes: "{{ ${expression} }}"\nuse: "${use}"\n`;
  for (const semantics of [undefined, 'ansible'] as const)
    expect(notices(text, semantics)).toEqual([expect.stringContaining('`nodes` stays a string')]);
  expect(notices(text, 'quorate')).toEqual([]);
});

test.each([
  ['listed.stdout', "nodes == 'none'"],
  ['listed.stdout', '{{ nodes | from_json | length }}'],
  ['listed.stdout | from_json', 'nodes | length'],
  ['listed.stdout | string', 'nodes | length'],
  ['listed.stdout_lines', 'nodes | length'],
])('a variable with %s that is used as in `%s` gets no notice', (expression, use) => {
  expect(notices(`nodes: "{{ ${expression} }}"\nuse: "${use}"\n`, 'ansible')).toEqual([]);
});

test.each([
  ['{"name": "a", "port": 2379, "address": "10.0.0.1"}', 0],
  ['{"id": 10276657743932975437}', 1],
  ['{"version": 3.0}', 1],
  [undefined, 1],
])('`from_json` over the file %s gets %d notices', (content, count) => {
  const source = { name: 'site.yml', text: `users: "{{ lookup('file', 'users.json') | from_json }}"` };
  expect(noticesOf([], [source], undefined, [], { text: () => content })).toHaveLength(count);
});
