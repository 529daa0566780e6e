// The README and the pages that it hands its tables to. Its commands for a head node run in test/e2e/main-job/extend-to-three.test.ts, those
// that install in test/e2e/install.test.ts and test/e2e/full/install, and those after a `$` in examples.integration.test.ts.
import { readdir, readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { articleScenarios } from '../../src/reference/article.ts';
import { project } from '../playbook-tests/project.ts';
import { filesOfPage } from '../support/files-of-page.ts';

const read = (path: string): Promise<string> => readFile(path, 'utf8');
const readme = await read('README.md');
const reference = await read('docs/reference/playbooks.md');
const { scripts, version } = JSON.parse(await read('package.json'));
const found = (text: string, pattern: RegExp): readonly string[] =>
  [...text.matchAll(pattern)].map(([, part = '']) => part);

test("the README's shell blocks name only scripts that exist", () => {
  const blocks = found(readme, /^```sh\n([^`]*)^```$/gm).join('');
  const named = found(blocks, /^npm (?!install )(?:run )?(\S+)/gm);
  expect(named).toEqual(expect.arrayContaining(['start', 'test']));
  expect(Object.keys(scripts)).toEqual(expect.arrayContaining([...named]));
});

test('the release files in the README and the installation page have the current version', async () => {
  const versions = found(`${readme}${await read('docs/installing.md')}`, /quorate[-_](\d+\.\d+\.\d+)/g);
  expect(new Set(versions)).toEqual(new Set([version]));
});

test("the README's performance figures match the measured ones", async () => {
  const measured = found(await read('docs/performance.md'), /(?<=\| )(\d+\.\d+)(?= \|)/g);
  const quoted = found(found(readme, /^## Speed\n([^#]*)/gm).join(), /(\d+\.\d+)/g);
  expect(quoted).not.toEqual([]);
  expect(measured).toEqual(expect.arrayContaining([...quoted]));
});

test("the README's playbook and its test pass lint", async () => {
  const here = await project(filesOfPage(readme));
  expect((await here.quorate('lint', 'restart.yml', 'restart.test.yml')).said).toContain(
    '2 files checked: 0 errors, 0 warnings',
  );
});

test("the README's playbook gets no notice about differences from Ansible", async () => {
  const here = await project({ ...filesOfPage(readme), 'hosts.ini': '[etcd]\nnode001\nnode002\n' });
  const listed = await here.quorate('run', 'restart.yml', '-i', 'hosts.ini', '--list-hosts');
  expect(listed).toMatchObject({ exitCode: 0, stderr: '' });
});

test.each(articleScenarios)('the README has the command for “$title”', ({ command }) => {
  expect(readme).toContain(`| \`${command}\` |`);
});

test("the README names the article's five modules", async () => {
  const names = found(await read('docs/reference/modules/article.md'), /^## (\w+)$/gm);
  expect(names.filter(name => readme.includes(`\`${name}\``))).toHaveLength(5);
});

test("the README's CI job matches that of the manual", async () => {
  const path = '.github/workflows/playbooks.yml';
  expect(filesOfPage(readme)[path]).toContain('quorate lint');
  expect(filesOfPage(readme)[path]).toBe(filesOfPage(await read('docs/lint.md'))[path]);
});

test('the list of playbooks includes every shipped one', async () => {
  const playbooks = (await readdir('playbooks')).filter(name => name.endsWith('.yml'));
  expect(playbooks.filter(name => !reference.includes(`(../../playbooks/${name})`))).toEqual([]);
});

test('the chapter on Ansible has as many differences as it says', async () => {
  const [, count = '', list = ''] =
    /These (\w+) differences.*?\n\n(.*?)\n\n/s.exec(await read('docs/ansible.md')) ?? [];
  expect(list.match(/^- /gm)).toHaveLength(['five', 'six', 'seven', 'eight', 'nine'].indexOf(count) + 5);
});
