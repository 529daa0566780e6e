// Checks the table's expected values against the real ansible-core. Without it, the test is skipped, but fails in CI.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { expect, test } from 'vitest';

/** Debian's Python, for which ansible-core is packaged. Another Python may come first on the PATH. */
const python = '/usr/bin/python3';
const isMissing = execaSync(python, ['-c', 'import ansible'], { reject: false }).failed;

test.skipIf(isMissing && process.env.CI !== 'true')(
  'the real ansible-core returns the values in the table of expected results',
  { timeout: 120_000 },
  () => {
    const input = readFileSync(join(import.meta.dirname, 'values.txt'), 'utf8');
    const { stdout } = execaSync(python, [join(import.meta.dirname, 'compare.py')], {
      input,
      cwd: import.meta.dirname,
      env: { ANSIBLE_LOCALHOST_WARNING: '0' },
    });
    expect(stdout).toBe('');
  },
);
