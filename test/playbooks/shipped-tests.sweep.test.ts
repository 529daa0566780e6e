// `quorate test` passes the tests of the shipped playbooks. platforms.sweep.test.ts plays the same scenarios with further checks, so CI
// runs only one platform and one size here.
import { readdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { project } from '../playbook-tests/project.ts';
import { isWideSweep } from '../support/sweeps.ts';

const FOLDER = resolve('docs/playbook-tests');

test.each(readdirSync(FOLDER))('`quorate test` passes %s', async file => {
  const selection = isWideSweep ? [] : ['--trial', 'systemd/3'];
  const { exitCode, said } = await (await project({})).quorate('test', resolve(FOLDER, file), ...selection);
  expect(said).toMatch(/[1-9]\d* passed, 0 failed/);
  // Three tests of this file need a sixth node, which only a lab has. The exit code says that they were not run.
  const needsSixNodes = isWideSweep && file === 'members.test.yml';
  const reasons = new Set(said.match(/(?<=skipped, because ).*/g));
  expect([...reasons]).toEqual(needsSixNodes ? ['the in-memory cluster has 5 nodes; --lab has more'] : []);
  expect(exitCode).toBe(needsSixNodes ? 2 : 0);
});
