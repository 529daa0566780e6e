// Checks the table's expected values against the real ansible-core. Without it, the test is skipped, but fails in CI.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { expect, test } from 'vitest';
import { referenceAnsible } from '../../../../scripts/conda.ts';
import { lacksAnsible } from '../../../support/ansible-site.ts';

test.skipIf(lacksAnsible)(
  'the real ansible-core returns the values in the table of expected results',
  { timeout: 120_000 },
  () => {
    const input = readFileSync(join(import.meta.dirname, 'values.txt'), 'utf8');
    const { stdout } = execaSync(referenceAnsible('python'), [join(import.meta.dirname, 'compare.py')], {
      input,
      cwd: import.meta.dirname,
      env: { ANSIBLE_LOCALHOST_WARNING: '0' },
    });
    expect(stdout).toBe('');
  },
);
