import { expect, test } from 'vitest';
import { parsePairs } from '../../../src/language/syntax/free-form.ts';
import { parseYaml } from '../../../src/language/syntax/yaml.ts';

test.each([
  ['path=/a state=touch', { path: '/a', state: 'touch' }],
  ['line="a b" path=/a', { line: 'a b', path: '/a' }],
  [String.raw`regexp='\\b(.+)\\b'`, { regexp: String.raw`\b(.+)\b` }],
  [String.raw`line='a\tb\x41\u00e9\"'`, { line: 'a\tbAé"' }],
  [String.raw`regexp='\d\s'`, { regexp: String.raw`\d\s` }],
  ['touch path=/a', undefined],
])('parsePairs reads the key=value arguments, if any, of %s', (text, expected) => {
  const { value: node } = parseYaml({ name: 'test', text: JSON.stringify(text) });
  const pairs = node?.kind === 'scalar' ? parsePairs(node) : undefined;
  expect(pairs && Object.fromEntries(pairs.map(({ key, value }) => [key, 'value' in value && value.value]))).toEqual(
    expected,
  );
});
