// `quorate test` passes the tests of the shipped playbooks. platforms.test.ts plays the same scenarios with further checks, so `npm test`
// runs only one platform and one size here.
import { readdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { project } from '../playbook-tests/project.ts';
import { full } from '../support/full.ts';

const FOLDER = resolve('docs/playbook-tests');

test.each(readdirSync(FOLDER))('%s', async file => {
  const selection = full ? [] : ['--trial', 'systemd/3'];
  const { exitCode, said } = await (await project({})).quorate('test', resolve(FOLDER, file), ...selection);
  expect(said).toMatch(/[1-9]\d* passed, 0 failed/);
  expect(exitCode).toBe(0);
});
