import { expect, test } from 'vitest';
import { changedVariables, recordVariables } from '../../../src/runner/journal/variable-digests.ts';

const numbered = (count: number) => Object.fromEntries(Array.from({ length: count }, (_, at) => [`v${at}`, 'same']));
const inFile = (values: Readonly<Record<string, string>>) => new Map([['all.yml', new Map(Object.entries(values))]]);

test.each([10, 256, 257, 5000])('among %i variables, those that are changed, gone or new are named', count => {
  const recorded = recordVariables(inFile(numbered(count)), 'r1');
  const namesIn = (values: Readonly<Record<string, string>>) =>
    changedVariables(recorded, inFile(values), 'r1').map(({ name }) => name);
  const { v7: _gone, ...rest } = numbered(count);
  expect(namesIn(numbered(count))).toEqual([]);
  expect(namesIn({ ...rest, v3: 'other', added: 'new' })).toEqual(['v3', 'v7', 'added']);
  expect(recorded.digests.length).toBeLessThanOrEqual(256);
});

test('no change is missed among variables that share their digests', () => {
  const edited = Object.fromEntries(Object.keys(numbered(200)).map(name => [name, 'other']));
  const recorded = recordVariables(inFile(numbered(1000)), 'r1');
  const named = changedVariables(recorded, inFile({ ...numbered(1000), ...edited }), 'r1').map(({ name }) => name);
  expect(named).toEqual(expect.arrayContaining(Object.keys(edited)));
});

test('equal values have different digests, in one run and in two', () => {
  const digests = ['r1', 'r2'].flatMap(run => recordVariables(inFile(numbered(2)), run).digests);
  expect(new Set(digests).size).toBe(4);
});
