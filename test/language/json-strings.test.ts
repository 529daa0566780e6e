// The notice about JSON in a variable is given where it matters, and not for every output that is kept in one.
import { expect, test } from 'vitest';
import { jsonStringNotices } from '../../src/language/plan/json-strings.ts';

const notices = (text: string) => jsonStringNotices([{ name: 'site.yml', text }]).map(({ message }) => message);

test.each([
  ['listed.stdout', 'nodes | length == 2'],
  ["listed['stdout'] | trim", '{{ nodes[0] }}'],
  ['listed.stdout_lines | first', "{{ nodes | join(',') }}"],
  ['read.content | b64decode', '{% for node in nodes %}{{ node }}{% endfor %}'],
  ["lookup('file', 'nodes.json')", 'nodes == []'],
])('a variable set to %s and used as in `%s` gets a notice that JSON stays a string', (expression, use) => {
  const text = `nodes: "{{ ${expression} }}"\nuse: "${use}"\n`;
  expect(notices(text)).toEqual([expect.stringContaining('`nodes` stays a string')]);
});

test.each([
  ['listed.stdout', "nodes == 'none'"],
  ['listed.stdout', '{{ nodes | from_json | length }}'],
  ['listed.stdout | from_json', 'nodes | length'],
  ['listed.stdout | string', 'nodes | length'],
  ['listed.stdout_lines', 'nodes | length'],
])('a variable with %s that is used as in `%s` gets no notice', (expression, use) => {
  expect(notices(`nodes: "{{ ${expression} }}"\nuse: "${use}"\n`)).toEqual([]);
});
