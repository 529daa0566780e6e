// The vendor's article can be found in the playbooks: in the flat examples, and by the sections that the steps name.
import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { project } from '../playbook-tests/project.ts';
import { full } from '../support/full.ts';

const read = path => readFileSync(path, 'utf8');
const sectionsIn = file => [...read(`playbooks/${file}`).matchAll(/# Section (\d(?:\.\d)?)/g)].map(match => match[1]);

/** Lists a playbook and all files that it includes under BCM. */
function filesOf(file) {
  const text = read(`playbooks/${file}`).replaceAll('{{ site.steps }}', 'bcm');
  const names = [...text.matchAll(/(?:include|import)_tasks: (\S+\.yml)/g)].map(match => match[1]);
  const folder = dirname(file);
  const included = names.flatMap(
    name => [join(folder, name), name].find(path => existsSync(`playbooks/${path}`)) ?? [],
  );
  return [file, ...included.flatMap(filesOf)];
}

const rows = [...read('docs/article.md').matchAll(/^\| ([\d.]+) .* \| `(.+)` \| \[(.+)\]\(.+\) \| (.+) \|$/gm)];

test('the table of the manual has every section that a step names', () => {
  const named = globSync('**/*.yml', { cwd: 'playbooks' }).flatMap(sectionsIn);
  expect(named).toContain('6.3');
  expect(new Set(rows.map(([, section]) => section))).toEqual(new Set(named));
});

test.each(rows.map(row => row.slice(1)))('section %s is in %s, in %s', (section, playbook, file, modules) => {
  expect(filesOf(`${playbook}.yml`)).toContain(file);
  expect(sectionsIn(file)).toContain(section);
  for (const module of modules.match(/\w+/g)) expect(read(`playbooks/${file}`)).toContain(` ${module}:`);
});

test.each(['extend-to-three', 'replace-failed-member', 'migrate-member', 'replace-online-member'])(
  'the steps that %s lists are in its files',
  name => {
    const steps = [...read(`playbooks/${name}.yml`).matchAll(/^# {3}([\d.]*) .* (\S+\.yml)$/gm)];
    expect(steps.length).toBeGreaterThan(4);
    for (const [, section, file] of steps) {
      expect(filesOf(`${name}.yml`)).toContain(file);
      if (section) expect(sectionsIn(file)).toContain(section);
    }
  },
);

test("the manual's excerpt has tasks of the first example, in their order", () => {
  const shown = parse(/^```yaml\n([^`]*)^```$/m.exec(read('docs/article.md'))[1]);
  const tasks = parse(read('docs/article/add-member.yml'))[0].tasks.flatMap(task => task.block ?? task);
  expect(tasks.filter(task => shown.some(({ name }) => name === task.name))).toEqual(shown);
});

test.each(globSync('docs/article/*.test.yml'))('%s passes, and its playbook passes lint', async file => {
  const playbook = basename(file).replace('.test', '');
  // Only `npm run e2e:full` kills the runs at every step.
  const tests = full ? read(file) : read(file).replaceAll('  repeat: [kill]\n', '');
  const here = await project({ [playbook]: read(file.replace('.test', '')), 'example.test.yml': tests });
  expect((await here.quorate('lint', '--strict', playbook)).said).toContain('0 errors, 0 warnings');
  expect((await here.quorate('test', '--strict', 'example.test.yml')).said).toMatch(/[1-9]\d* passed, 0 failed/);
});
