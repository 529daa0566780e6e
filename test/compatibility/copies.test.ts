// A copy of a shipped playbook has the same limits, questions and view as the original, and keeps them after an update.
import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { digestOf, shippedOrCopied } from '../../src/project/shipped-copies.ts';
import { NEWEST_RELEASE } from './releases.ts';

const isShipped = shippedOrCopied({ cwd: process.cwd(), packageRoot: process.cwd() });
const paths = globSync(`test/compatibility/later-releases/${NEWEST_RELEASE}/playbooks/**/*.yml`).sort();
const copies = paths.map(name => ({ name, text: readFileSync(name, 'utf8') }));

test("a copy of each of the last release's playbook files counts as shipped", () => {
  expect(copies.length).toBeGreaterThan(100);
  const missing = copies.filter(copy => !isShipped(copy)).map(({ text }) => digestOf(text));
  expect(missing, 'add these digests to src/compatibility/former-playbooks.ts').toEqual([]);
});

test('an edited copy does not count as shipped', () => {
  expect(copies.filter(({ name, text }) => isShipped({ name, text: `${text}- ping: {}\n` }))).toEqual([]);
});
