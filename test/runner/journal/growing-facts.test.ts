import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { formOf } from '../../../src/core/ansible/forms.ts';
import { factPacker, factUnpacker } from '../../../src/runner/journal/growing-facts.ts';
import { applyPatch, patchBetween } from '../../../src/runner/journal/patch.ts';

const stored = value => JSON.parse(JSON.stringify(value));

test('a journal patch turns any value into any other, and keeps the order of keys', async () => {
  // With so few leaves and keys, two values often have parts in common.
  const { value } = fc.letrec(tie => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(null, 1, '', 'a', 'ab'),
      fc.array(tie('value'), { maxLength: 4 }),
      fc.dictionary(fc.constantFrom('a', 'b', '7', '__proto__', 'value'), tie('value'), { maxKeys: 3 }),
    ),
  }));
  const leadsThere = fc.property(value, value, (before, after) => {
    expect(JSON.stringify(applyPatch(stored(before), stored(patchBetween(before, after))))).toBe(JSON.stringify(after));
  });
  await fc.assert(leadsThere, { numRuns: 2000 });
});

function endOfSetFact(host: string, nodes) {
  const facts = { nodes };
  const result = { ...facts, ansible_facts: facts, changed: false };
  return stored({
    type: 'ended',
    where: { module: 'set_fact', host },
    result,
    facts,
    factsForm: formOf(facts) ?? undefined,
  });
}

test.each([
  ['a list', names => names],
  ['a list that grows at its start', names => names.toReversed()],
  ['a sorted list', names => names.toSorted()],
  ['a string', names => names.join()],
  ['a map', names => Object.fromEntries(names.map(name => [name, { name }]))],
  ['a map with numbers as keys', names => ({ ...names })],
  ['a list in a map', names => ({ count: names.length, names })],
])('the journal lines for %s stay the same size, and are read back whole in any order', (_, build) => {
  const events = Array.from({ length: 100 }, (_, length) =>
    ['one', 'two'].map(host => endOfSetFact(host, build(Array.from({ length }, (_, i) => `${host}-node${i}`)))),
  ).flat();
  const lines = events.map(factPacker()).map(stored);
  expect(JSON.stringify(lines.at(-1)).length).toBeLessThan(700);
  const read = lines.map(factUnpacker());
  expect(JSON.stringify(read)).toBe(JSON.stringify(events));
  expect(stored(read[150])).toEqual(events[150]);
});
