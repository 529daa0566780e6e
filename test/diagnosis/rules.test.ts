import { expect, test } from 'vitest';
import { isInRuleGroup } from '../../src/diagnosis/rules/apply.ts';
import { RULES } from '../../src/diagnosis/rules/table.ts';
import { causesOf, findingKinds } from '../../src/reference/finding-reference.ts';

test('no two diagnosis rules have the same ID', () => {
  expect(new Set(RULES.map(({ id }) => id)).size).toBe(RULES.length);
});

test('every group that a rule explains or implies exists', () => {
  const groups = RULES.flatMap(({ explains, implies = [] }) => [...(explains?.rules ?? []), ...implies]);
  expect(groups.filter(group => !RULES.some(({ id }) => isInRuleGroup(id, group)))).toEqual([]);
});

test('no two kinds of finding have the same description', () => {
  const sentences = findingKinds().flatMap(kind => [...new Set(causesOf(kind))]);
  expect(sentences.filter((sentence, at) => sentences.indexOf(sentence) !== at)).toEqual([]);
});

test('the reference lists at least one cause for every kind of finding', () => {
  expect(findingKinds().filter(kind => causesOf(kind).length === 0)).toEqual([]);
});
