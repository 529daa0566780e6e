// A user finds the file of a shipped playbook, and copies it into a project.
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { project } from '../playbook-tests/project.ts';

test('doc names the file of a shipped playbook', async () => {
  const here = await project({});
  const [path] = /\/\S+\/playbooks\/remove-member\.yml/.exec((await here.quorate('doc', 'remove-member')).stdout);
  expect(readFileSync(path, 'utf8')).toBe(readFileSync('playbooks/remove-member.yml', 'utf8'));
});

const withSteps = readdirSync('playbooks').filter(
  name => name.endsWith('.yml') && /_tasks: "?(steps|platforms)\//.test(readFileSync(`playbooks/${name}`, 'utf8')),
);

test.each(withSteps)('a copy of %s without its steps gets one error, which says what to copy', async name => {
  const here = await project({ 'copy.yml': readFileSync(`playbooks/${name}`, 'utf8') });
  const { said } = await here.quorate('lint', 'copy.yml');
  expect(said).toMatch(/cp -rn \S+\/steps \S+\/platforms \./);
  expect(said).toContain('1 file checked: 1 error,');
});
