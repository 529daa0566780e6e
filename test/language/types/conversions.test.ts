import { expect, test } from 'vitest';
import { isConvertible } from '../../../src/language/types/conversions.ts';
import { booleanType, oneOf } from '../../../src/language/types/types.ts';

test('a boolean can be a choice among words only if one of them stands for it', () => {
  expect(isConvertible(booleanType, oneOf('dist', 'no', 'yes'))).toBe(true);
  expect(isConvertible(booleanType, oneOf('present', 'absent'))).toBe(false);
});
