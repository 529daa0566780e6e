// The vendor's article can be found in the playbooks: in the flat examples, and by the sections that the steps name.
import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { project, testFile } from '../playbook-tests/project.ts';
import { fixedTest, isWideSweep } from '../support/sweeps.ts';

const read = path => readFileSync(path, 'utf8');
const sectionsIn = file => [...read(`playbooks/${file}`).matchAll(/# Section (\d(?:\.\d)?)/g)].map(match => match[1]);

/** The README's commands do not take these includes under BCM. */
const NOT_TAKEN =
  /include_tasks: .*\n(?: +vars: .*\n)? +when: (?:>-\n)?.*(?:not site\.traits\.(?:writes_settings|updates_api_servers)|way == 'rsync')/g;

/** Lists a playbook and all files that it includes under BCM, down to `depth` includes. */
function filesOf(file, depth = 9) {
  const text = read(`playbooks/${file}`).replaceAll(NOT_TAKEN, '').replaceAll('{{ site.steps }}', 'bcm');
  const names = [...text.matchAll(/(?:include|import)_tasks: (\S+\.yml)/g)].map(match => match[1]);
  const folder = dirname(file);
  const included = names.flatMap(
    name => [join(folder, name), name].find(path => existsSync(`playbooks/${path}`)) ?? [],
  );
  return [...new Set([file, ...(depth > 0 ? included.flatMap(one => filesOf(one, depth - 1)) : [])])];
}

const rows = [
  ...read('docs/reference/playbooks.md').matchAll(/^\| ([\d.]+) .* \| `(.+)` \| \[(.+)\]\(.+\) \| (.+) \|$/gm),
];

fixedTest('the table of the manual has every section that a step names', () => {
  const named = globSync('**/*.yml', { cwd: 'playbooks' }).flatMap(sectionsIn);
  expect(named).toContain('6.3');
  expect(new Set(rows.map(([, section]) => section))).toEqual(new Set(named));
});

fixedTest.each(rows.map(row => row.slice(1)))('section %s is in %s, in %s', (section, playbook, file, modules) => {
  expect(filesOf(`${playbook}.yml`)).toContain(file);
  expect(sectionsIn(file)).toContain(section);
  for (const module of modules.match(/\w+/g)) expect(read(`playbooks/${file}`)).toContain(` ${module}:`);
});

fixedTest.each(['extend-to-three', 'replace-failed-member', 'migrate-member', 'replace-online-member', 'snapshot'])(
  'under BCM, %s can be followed in nine files, with two levels of includes',
  name => {
    const files = filesOf(`${name}.yml`);
    expect(files.length, files.join()).toBeLessThanOrEqual(9);
    expect(new Set(filesOf(`${name}.yml`, 2))).toEqual(new Set(files));
  },
);

const [, excerpt] = /## The five modules.*?```yaml\n([^`]*)/s.exec(read('docs/writing-playbooks.md'));

fixedTest("the manual's excerpt uses the five modules, and runs as it is printed", async () => {
  for (const [, name] of read('docs/reference/modules/article.md').matchAll(/^## (\w+)$/gm))
    expect(excerpt).toContain(` ${name}:`);
  const keys = [
    'given: { members: 2, spare: 1 }',
    'run: { playbook: excerpt.yml, inputs: { node: node003 } }',
    'expect: { voters: [node001, node002, node003], healthy: [node001, node002, node003], quorum: interrupted }',
  ];
  const here = await project({ 'excerpt.yml': excerpt, 'excerpt.test.yml': testFile(keys.join('\n')) });
  expect((await here.quorate('test', '--strict')).said).toContain('1 passed, 0 failed');
});

fixedTest("the named tasks of the manual's excerpt are those of the first example, in their order", () => {
  // Section 6 of the article has no use for rsync.
  const shown = parse(excerpt)[0].tasks.filter(task => 'name' in task && !('rsync_dir' in task));
  const tasks = parse(read('docs/article/add-member.yml'))[0].tasks.flatMap(task => task.block ?? task);
  expect(tasks.filter(task => shown.some(({ name }) => name === task.name))).toEqual(shown);
});

test.each(globSync('docs/article/*.test.yml'))('%s passes, and its playbook passes lint', async file => {
  const playbook = basename(file).replace('.test', '');
  // Only `npm run sweeps` kills the runs at every step.
  const tests = isWideSweep ? read(file) : read(file).replaceAll('  repeat: [kill]\n', '');
  const here = await project({ [playbook]: read(file.replace('.test', '')), 'example.test.yml': tests });
  expect((await here.quorate('lint', '--strict', playbook)).said).toContain('0 errors, 0 warnings');
  expect((await here.quorate('test', '--strict', 'example.test.yml')).said).toMatch(/[1-9]\d* passed, 0 failed/);
});
