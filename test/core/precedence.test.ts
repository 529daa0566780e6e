import { describe, expect, test } from 'vitest';
import { insertLayer, levels } from '../../src/core/precedence.ts';
import { VariableScope, valuesLayer, varsLayer } from '../../src/runner/interpreter/variables/scope.ts';
import { lit } from '../support/world.ts';

const pairs = levels.slice(1).map(({ level }, i) => ({ level, below: levels[i]?.level ?? level }));

describe('variable precedence', () => {
  test.each(pairs)('$level overrides $below, in whichever order they are added', ({ level, below }) => {
    const upper = valuesLayer(level, { x: level });
    const lower = valuesLayer(below, { x: below, y: below });
    for (const layers of [
      [upper, lower],
      [lower, upper],
    ]) {
      const names = new VariableScope(new Map(), layers);
      expect([names.get('x'), names.get('y')]).toEqual([level, below]);
      expect(new VariableScope(new Map(), []).with(...layers).get('x')).toBe(level);
    }
    const rendered = new VariableScope(new Map(), [upper, ...varsLayer(below, new Map([['x', lit(below)]]))]);
    expect(rendered.get('x')).toBe(level);
  });

  test('within one level, the layer that is added later takes precedence', () => {
    const names = new VariableScope(new Map(), [
      valuesLayer('block', { x: 'outer' }),
      valuesLayer('block', { x: 'inner' }),
    ]);
    expect(names.get('x')).toBe('inner');
    expect(names.with(valuesLayer('block', { x: 'innermost' })).get('x')).toBe('innermost');
  });

  test('layers are sorted with the highest precedence first', () => {
    const all = levels.map(({ level }) => ({ level }));
    expect(all.reduce<readonly (typeof all)[number][]>(insertLayer, [])).toEqual(all.toReversed());
  });
});
