// The README and the pages that it hands its tables to. Its commands for a head node run in test/e2e/main-job/extend-to-three.test.ts, those
// that install in test/e2e/install.test.ts and test/e2e/full/install.
import { readdir, readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { project } from '../playbook-tests/project.ts';

const read = (path: string): Promise<string> => readFile(path, 'utf8');
const readme = await read('README.md');
const reference = await read('docs/operate/playbooks.md');
const { scripts, version } = JSON.parse(await read('package.json'));
const found = (text: string, pattern: RegExp): readonly string[] =>
  [...text.matchAll(pattern)].map(([, part = '']) => part);

test('its shell blocks name scripts that there are', () => {
  const blocks = found(readme, /^```sh\n([^`]*)^```$/gm).join('');
  const named = found(blocks, /^npm (?!install )(?:run )?(\S+)/gm);
  expect(named).toEqual(expect.arrayContaining(['start', 'test']));
  expect(Object.keys(scripts)).toEqual(expect.arrayContaining([...named]));
});

test('the files of a release have the present version, there and on the page about installing', async () => {
  const versions = found(`${readme}${await read('docs/installing.md')}`, /quorate[-_](\d+\.\d+\.\d+)/g);
  expect(new Set(versions)).toEqual(new Set([version]));
});

test('its figures of speed are those that were measured', async () => {
  const measured = found(await read('docs/performance.md'), /(?<=\| )(\d+\.\d)(?= \|)/g);
  const quoted = found(found(readme, /^(\|.*docs\/performance\.md#.*)$/gm).join(), /(\d+\.\d)/g);
  expect(quoted).not.toEqual([]);
  expect(measured).toEqual(expect.arrayContaining([...quoted]));
});

test('its playbook passes lint and its test', async () => {
  const [, playbook, itsTest] = found(readme, /^```yaml\n([^`]*)^```$/gm);
  const here = await project({ 'restart.yml': playbook, 'restart.test.yml': itsTest });
  expect((await here.quorate('lint', '.')).said).toContain('2 files checked: 0 errors, 0 warnings');
  expect((await here.quorate('test')).said).toContain('1 passed, 0 failed');
});

test('the list of playbooks has every one', async () => {
  const playbooks = (await readdir('playbooks')).filter(name => name.endsWith('.yml'));
  expect(playbooks.filter(name => !reference.includes(`(../../playbooks/${name})`))).toEqual([]);
});
