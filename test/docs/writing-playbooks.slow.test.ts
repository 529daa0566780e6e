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
