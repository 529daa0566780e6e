// Checks the manual's examples: its playbooks pass lint, its findings are real, and its commands exist.
import { existsSync, globSync, readFileSync } from 'node:fs';
import { afterAll, describe, expect, test } from 'vitest';
import { commands, fullName } from '../../scripts/commands-page.ts';
import { environmentVariables } from '../../src/cli/help/command-reference.ts';
import { project } from '../playbook-tests/project.ts';
import { site } from '../support/cli.ts';
import { filesOfPage } from '../support/files-of-page.ts';
import { manualPages, manualPlaybooks, textOf } from './pages.ts';

const here = await site();
afterAll(() => here.remove());

async function findingsIn(playbook: string): Promise<readonly string[]> {
  await here.write('site.yml', playbook);
  const { findings } = JSON.parse((await here.quorate('lint', 'site.yml', '--format', 'json')).stdout);
  return findings.map(({ severity, code }: Record<string, string>) => `${severity} ${code}`);
}

test.each(manualPlaybooks)('a playbook of $page passes lint', async ({ yaml }) => {
  expect(await findingsIn(yaml)).toEqual([]);
});

function examplesLike(pattern: RegExp) {
  return manualPages.flatMap(page => [...textOf(page).matchAll(pattern)].map(([, ...parts]) => ({ page, parts })));
}

test.each(examplesLike(/^```ini\n(\[etcd\][\s\S]*?)^```/gm))('an inventory of $page passes lint', async ({ parts }) => {
  await here.write('hosts.ini', parts.join(''));
  expect((await here.quorate('lint', 'hosts.ini')).stdout).toBe('1 file checked: 0 errors, 0 warnings');
});

// Commands after the prompt `$` need no cluster. Those of a head node are recorded by `npm run transcripts`.
test.each(examplesLike(/^```console\n\$ quorate (.*)\n([\s\S]*?)\n```/gm))(
  'a command of $page prints what the page shows',
  async ({ page, parts: [line = '', output = ''] }) => {
    const withoutTimes = (text: string): string => text.replace(/[\d.]+ s$/gm, '');
    const folder = await project(filesOfPage(textOf(page)));
    const { stdout, stderr } = await folder.quorate(...line.split(' '));
    expect(withoutTimes(`${stderr}\n${stdout}`.trim())).toBe(withoutTimes(output));
  },
);

describe("the manual's table of lint findings", () => {
  const rows = [...textOf('docs/writing-playbooks.md').matchAll(/^\| `(.+)` \| (error|warning) `(.+)` \|$/gm)];

  test('exists', () => expect(rows).not.toEqual([]));

  test.each(rows.map(([, task, severity, code]) => [task, `${severity} ${code}`]))(
    'shows the real finding for %s',
    async (task, finding) => {
      const playbook = `- hosts: all\n  tasks:\n    - { command: uptime, register: up }\n    - ${task}\n`;
      expect(await findingsIn(playbook)).toContain(finding);
    },
  );
});

/** Command lines at the start of a line of code, after a prompt, or between backticks. */
function commandLinesOf(page: string): readonly string[] {
  const text = textOf(page);
  const code = [...text.matchAll(/^```(\w*)\n([\s\S]*?)^```/gm)]
    .flatMap(([, language = '', block]) => (['', 'sh', 'console'].includes(language) ? [block] : []))
    .join('');
  const lines = [
    ...code.matchAll(/^(?:\$ |\[.+\]# )?(quorate [^#|>\n]+)/gm),
    ...text.matchAll(/`(quorate [a-z][^`\n]*)`/g),
  ];
  return lines.map(([, line = '']) => line.trim());
}

async function faultsOf(line: string): Promise<readonly string[]> {
  const named = commands.filter(one => `${line} `.startsWith(`${fullName(one)} `));
  const meant =
    named.length > 0 ? named : commands.filter(one => fullName(one).startsWith(line.replace(/ [-…A-Z].*/, '')));
  if (meant.length === 0) return line.startsWith('quorate help') ? [] : [`${line}: no such command`];
  // The words after these are a command for a host.
  if (/^quorate lab (exec|shell)/.test(line)) return [];
  const flags = new Set(meant.flatMap(({ options }) => options.flatMap(({ short, long }) => [short, long])));
  const unknown = (line.replace(/'.*'|".*"/, '').match(/(?<= )--?[a-z][a-z-]*/g) ?? []).filter(
    flag => !flags.has(flag),
  );
  return [...unknown, ...(await unknownInputs(line))].map(word => `${line}: ${word}`);
}

const pagesOfPlaybooks = new Map<string, ReturnType<typeof here.quorate>>();

async function unknownInputs(line: string): Promise<readonly string[]> {
  const [, playbook] = /^quorate (?:run|plan) ([a-z-]+)(?: |$)/.exec(line) ?? [];
  if (playbook === undefined || playbook.startsWith('-')) return [];
  if (!existsSync(`playbooks/${playbook}.yml`)) return [playbook];
  const page = pagesOfPlaybooks.get(playbook) ?? here.quorate('doc', 'playbook', playbook, '--format', 'markdown');
  pagesOfPlaybooks.set(playbook, page);
  const { stdout } = await page;
  return (line.match(/(?<=-e '?)\w+(?==)/g) ?? []).filter(input => !stdout.includes(`\`${input}\``));
}

test.each(manualPages)('the commands, options and inputs in %s exist', async page => {
  expect((await Promise.all(commandLinesOf(page).map(faultsOf))).flat()).toEqual([]);
});

test('the reference has every environment variable of quorate', () => {
  const used = globSync('src/{cli,entry,modules}/**/*.ts').flatMap(
    file => readFileSync(file, 'utf8').match(/\bQUORATE_[A-Z_]+/g) ?? [],
  );
  expect(environmentVariables.map(([name]) => name)).toEqual(expect.arrayContaining([...new Set(used)]));
});
