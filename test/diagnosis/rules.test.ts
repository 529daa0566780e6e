import { expect, test } from 'vitest';
import { isInRuleGroup } from '../../src/diagnosis/rules/apply.ts';
import { RULES } from '../../src/diagnosis/rules/table.ts';
import { causesOf, findingKinds } from '../../src/reference/finding-reference.ts';

test('no two rules have the same ID', () => {
  expect(new Set(RULES.map(({ id }) => id)).size).toBe(RULES.length);
});

test('every group that a rule explains or implies exists', () => {
  const groups = RULES.flatMap(({ explains, implies = [] }) => [...(explains?.rules ?? []), ...implies]);
  expect(groups.filter(group => !RULES.some(({ id }) => isInRuleGroup(id, group)))).toEqual([]);
});

test('no two kinds share a sentence', () => {
  const sentences = findingKinds().flatMap(kind => [...new Set(causesOf(kind))]);
  expect(sentences.filter((sentence, at) => sentences.indexOf(sentence) !== at)).toEqual([]);
});

test('the reference says for every kind when it is found', () => {
  expect(findingKinds().filter(kind => causesOf(kind).length === 0)).toEqual([]);
});
