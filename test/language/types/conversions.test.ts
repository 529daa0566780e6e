import { expect, test } from 'vitest';
import { isConvertible } from '../../../src/language/types/conversions.ts';
import { booleanType, oneOf } from '../../../src/language/types/types.ts';

test('a boolean fits an enum of strings only if one of the strings represents it', () => {
  expect(isConvertible(booleanType, oneOf('dist', 'no', 'yes'))).toBe(true);
  expect(isConvertible(booleanType, oneOf('present', 'absent'))).toBe(false);
});
