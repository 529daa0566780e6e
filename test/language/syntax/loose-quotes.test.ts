import { expect, test, vi } from 'vitest';
import { parseDocument } from 'yaml';
import { parseWithLooseQuotes } from '../../../src/language/syntax/loose-quotes.ts';

test.each([
  ['a:\n  b: "one\n  two"\n  c: 1\n', { a: { b: 'one two', c: 1 } }],
  ["- a: 'it''s\nhere\n\ntoo'\n  b: it's plain\n", [{ a: "it's here\ntoo", b: "it's plain" }]],
  ['a: "one\ntwo"\nb: |\n  c: "text\nd: "three\nfour"\n', { a: 'one two', b: 'c: "text\n', d: 'three four' }],
  ['a: ["one\ntwo", "three\nfour"]\nb: "five\nsix"\n', { a: ['one two', 'three four'], b: 'five six' }],
  ['a: "one\ntwo"\nb: "never closed\n', undefined],
])('the YAML parser reads %j as Ansible does', (text, value) => {
  expect(parseWithLooseQuotes(text, parseDocument)?.document.toJS()).toEqual(value);
});

test('a file with many unindented quoted lines is parsed only once, and its values keep their positions', () => {
  const text = `${'- a: "one\n  two"\n'.repeat(500)}- last\n`;
  const parse = vi.fn((written: string) => parseDocument(written));
  const { document, original } = parseWithLooseQuotes(text, parse) ?? {};
  const [[written] = ['']] = parse.mock.calls;
  expect(parse).toHaveBeenCalledOnce();
  expect(document?.toJS()).toHaveLength(501);
  expect(original?.(written.indexOf('last'))).toBe(text.indexOf('last'));
});
