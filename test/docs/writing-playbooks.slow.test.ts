import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { project } from '../playbook-tests/project.ts';

const yamlBlocksOf = (page: string) =>
  [...readFileSync(page, 'utf8').matchAll(/```yaml\n(.*?)```/gs)].map(([, block]) => block);

test("the manual's first playbook passes its test", async () => {
  const [playbook, tests] = yamlBlocksOf('docs/writing-playbooks.md');
  const here = await project({ 'join.yml': playbook, 'join.test.yml': tests });
  expect((await here.quorate('test', '--strict')).said).toContain('1 passed, 0 failed');
});

test("the manual's playbook for a repair passes lint and its tests", async () => {
  const files = ['repair.yml', 'repair.test.yml'].map(name => [
    name,
    readFileSync(`docs/integrations/${name}`, 'utf8'),
  ]);
  const here = await project(Object.fromEntries(files));
  expect((await here.quorate('lint', 'repair.yml')).stdout).toContain('0 errors, 0 warnings');
  expect((await here.quorate('test', '--strict')).said).toContain('4 passed, 0 failed');
});
