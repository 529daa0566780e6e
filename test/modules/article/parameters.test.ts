import { expect, test } from 'vitest';
import { unusedParameters } from './parameters.ts';

const schema = {
  properties: { name: {}, force: { default: false }, rows: { items: { properties: { key: {}, value: {} } } } },
};

test.each([
  ['is never given', [{ name: 'a', force: true }], ['rows']],
  ['only has its default', [{ name: 'a', force: false, rows: [{ key: 1, value: 2 }] }], ['force']],
  ['is missing from the items of a list', [{ name: 'a', force: true }, { rows: [{ key: 1 }] }], ['rows.value']],
])('a parameter that %s counts as unused', (_, values, unused) => {
  expect(unusedParameters(schema, values)).toEqual(unused);
});
