// Lint checks the names of the risks in a task's `allow`.
import { expect, test } from 'vitest';
import { project } from '../support/lint-project.ts';

const HOSTS = 'one ansible_connection=local\n';
const playOf = (play: object): string => JSON.stringify([{ hosts: 'one', gather_facts: false, ...play }]);

async function sarifMessagesFor(allow: readonly string[]): Promise<string> {
  const here = await project({ hosts: HOSTS, 'site.yml': playOf({ tasks: [{ debug: { msg: 'hello' }, allow }] }) });
  const { stdout } = await here.quorate('lint', '-i', 'hosts', '--format', 'sarif', 'site.yml');
  return JSON.parse(stdout)
    .runs[0].results.map(({ message }) => message.text)
    .join('\n');
}

test('lint reports wrong risk names in `allow`, and accepts a valid one', async () => {
  const messages = await sarifMessagesFor(['voters-dwn', 'voter-down', 'unseen']);
  expect(messages).toMatch(/`voters-dwn` is not a risk.*\n.*voters-down/);
  expect(messages).toContain('`voter-down` does not accept');
  expect(messages).not.toContain('unseen');
});

test('a risk name that looks like a Markdown link is escaped in SARIF', async () => {
  expect(await sarifMessagesFor(['[a](url)'])).toContain('`\\[a\\](url)` is not a risk');
});
