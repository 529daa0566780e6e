import { expect, test } from 'vitest';
import { patternFault } from '../../src/core/parameters/pattern-fault.ts';
import { paramsValidator } from '../../src/core/validate.ts';
import { validators } from '../../src/generated/validators.js';
import { modules } from '../../src/modules/index.ts';

test.each([
  ['^(/[^\\n]*)?$', 'backup/etcd.db', 'must be an absolute path'],
  ['^https?://', '10.141.0.1:2380', 'must be a URL, with https:// or the like'],
  ['^[0-9a-f]{0,16}$', '8E9E05C5', 'must be in lower case'],
  ['^[A-Za-z0-9_.-]+$', 'kube default', 'must not contain a space'],
  ['^[A-Za-z0-9_.-]+$', 'kube-default;', 'must not contain ";"'],
  ['^[^\\n\\r]+$', 'a\n', 'must not contain a line break'],
  ['^[^\\n\\r]+$', '', 'must not be empty'],
  ['^0?[0-7]{3,4}$', '999', 'must have another form'],
  ['^[a-z][a-z-]*$', '-a', 'must have another form'],
])('a mismatch of the pattern %s with %j is explained as: %s', (pattern, text, fault) => {
  expect(patternFault(pattern, text)).toBe(fault);
});

test('a pattern mismatch gets the same explanation if the value is only known during the run', () => {
  const errors = modules
    .filter(({ name }) => name === 'tempfile')
    .flatMap(module => paramsValidator(module, validators)({ prefix: 'a/b' }));
  expect(errors).toMatchObject([{ path: ['prefix'], message: 'must not contain "/"' }]);
});
