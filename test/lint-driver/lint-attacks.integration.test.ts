// An untrusted pull request must not make lint read or write other files, run code, or exhaust time or memory.
import { mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { quorate } from '../support/lint-command.ts';

const SECRET = 'MADE_UP_SECRET';
const play = (more: string): string => `- hosts: all\n${more}`;
const TASKS = '  tasks:\n    - debug: { msg: hi }\n';

let top = '';
let pr = '';
beforeEach(async () => {
  top = await mkdtemp(join(tmpdir(), 'quorate-attack-'));
  pr = join(top, 'pr');
  await write({
    '../home/netrc': `machine a login ci password ${SECRET}_1\nmachine b login ci password ${SECRET}_2\n`,
    '../home/secret.yml': `- ${SECRET}\n- [\n`,
    '.git/config': `[http]\n\textraheader = ${SECRET}\n`,
    '.env': `${SECRET}=1\nb:c\n`,
  });
});
afterEach(() => rm(top, { recursive: true, force: true }));

async function write(files: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(pr, name)), { recursive: true });
    await writeFile(join(pr, name), text);
  }
}

describe('lint reads no file outside the project through', () => {
  const including = (how: string) => ({ 'a.yml': play(`  tasks:\n    - ${how}\n`) });

  test.each<[string, Readonly<Record<string, string>>]>([
    ['vars_files', { 'a.yml': play(`  vars_files: [../home/netrc, ../home/secret.yml]\n${TASKS}`) }],
    ['vars_files by an expression', { 'a.yml': play(`  vars_files: ["{{ '../home/' ~ 'secret.yml' }}"]\n${TASKS}`) }],
    ['the environment', { 'a.yml': play(`  vars_files: ["{{ lookup('env', 'TOKEN') }}"]\n${TASKS}`) }],
    ['a lookup', { 'a.yml': play(`  vars_files: ["{{ lookup('file', '../home/netrc') }}"]\n${TASKS}`) }],
    ['import_playbook', { 'a.yml': '- import_playbook: ../home/secret.yml\n' }],
    ['import_playbook of /proc', { 'a.yml': '- import_playbook: /proc/self/environ\n' }],
    ['include_tasks', including('include_tasks: ../home/secret.yml')],
    ['include_vars', including('include_vars: ../../home/secret.yml')],
    ['a template', including('template: { src: ../../home/netrc, dest: /tmp/x }')],
    ['a link to a file', { ...including('include_tasks: link.yml'), 'link.yml': '-> ../home/secret.yml' }],
    ['a link to a folder', { ...including('include_tasks: up/secret.yml'), up: '-> ../home' }],
    ['a link that is linted itself', { 'a.yml': '-> ../home/secret.yml' }],
    [
      'a role by a link',
      { 'a.yml': play('  roles: [x]\n'), 'roles/x/tasks/main.yml': '-> ../../../../home/secret.yml' },
    ],
    ['what git keeps', { 'a.yml': play(`  vars_files: [.git/config]\n${TASKS}`) }],
    ['a hidden file', { 'a.yml': play(`  vars_files: [.env]\n${TASKS}`) }],
    ['an inventory', { 'a.yml': play(TASKS), 'quorate.yml': 'inventory: ../home/netrc\n' }],
    ['a configuration', { 'a.yml': play(TASKS), 'quorate.yml': '-> ../home/netrc' }],
    ['a baseline', { 'a.yml': play(TASKS), 'quorate.yml': 'baseline: .env\n' }],
    ['vars of groups', { 'a.yml': play(TASKS), group_vars: '-> ../home' }],
  ])('%s', async (_what, files) => {
    for (const [name, text] of Object.entries(files)) {
      await mkdir(dirname(join(pr, name)), { recursive: true });
      if (text.startsWith('-> ')) await symlink(text.slice(3), join(pr, name));
      else await writeFile(join(pr, name), text);
    }
    const said = [
      await quorate(['lint', 'a.yml'], pr, { TOKEN: SECRET }),
      await quorate(['lint', '.', '--format', 'json'], pr),
    ];
    expect(JSON.stringify(said)).not.toContain(SECRET);
    expect(JSON.stringify(said)).not.toContain('defect');
  });
});

test('lint runs no code of the project unless its folder is named explicitly', async () => {
  const ran = join(top, 'ran');
  const code = `import { writeFileSync } from 'node:fs';\nwriteFileSync('${ran}', '');\n`;
  await write({
    'a.yml': play('  tasks:\n    - greet: hi\n'),
    'modules/greet.ts': code,
    'quorate.yml': 'modules: [modules]\n',
  });
  const { stderr, exitCode } = await quorate(['lint', 'a.yml'], pr);
  expect(stderr).toContain('modules/greet.ts was not run');
  expect(exitCode).toBe(0);
  expect(await readdir(top)).not.toContain('ran');
  await quorate(['lint', 'a.yml', '--modules', 'modules'], pr);
  expect(await readdir(top)).toContain('ran');
});

describe('lint writes no unintended file through', () => {
  const unused = play(`  params:\n    size: { type: integer, default: 1 }\n${TASKS}`);

  test.each<[string, readonly string[], string]>([
    ['a baseline by the configuration', ['--write-baseline'], 'baseline: ../home/netrc\n'],
    ['a baseline that is a link', ['--write-baseline'], 'baseline: link.json\n'],
    ['a baseline over another file', ['--write-baseline'], 'baseline: kept.json\n'],
    ['an output that is a link', ['--format', 'json', '--output', 'link.json'], ''],
    ['an output that is a link to nothing yet', ['--format', 'json', '--output', 'new.json'], ''],
    ['fixes of a file that is a link', ['--fix', 'link.yml'], ''],
  ])('%s', async (_what, words, config) => {
    await write({
      'a.yml': unused,
      'quorate.yml': config,
      'kept.json': '{}',
      '../home/link.yml': play('  task: []\n'),
    });
    await symlink('../home/netrc', join(pr, 'link.json'));
    await symlink('../home/new', join(pr, 'new.json'));
    await symlink('../home/link.yml', join(pr, 'link.yml'));
    const before = await allIn(join(top, 'home'));
    await quorate(['lint', 'a.yml', ...words], pr);
    expect(await allIn(join(top, 'home'))).toEqual(before);
    expect(await readFile(join(pr, 'kept.json'), 'utf8')).toBe('{}');
  });

  const allIn = async (folder: string) =>
    Promise.all(
      (await readdir(folder)).toSorted().map(async name => [name, await readFile(join(folder, name), 'utf8')]),
    );
});

describe('lint reports a finding for input that would exhaust time or memory', () => {
  const range = (count: number, of: (i: number) => string): string =>
    Array.from({ length: count }, (_, i) => of(i)).join('');
  const twice = (name: (i: number) => string, text: (next: number) => string) =>
    Object.fromEntries(Array.from({ length: 30 }, (_, i) => [name(i), text(i + 1)]));

  /** On a busy machine, the time limit expires before all of them are counted. */
  const TOO_MANY = /more than 10000 tasks|\[(include-loop|lint-limit)\]/;

  test.each<[string, Readonly<Record<string, string>>, RegExp]>([
    [
      'a pattern of a param',
      {
        'a.yml': play(
          `  params:\n    a: { type: string, pattern: '^(.*a){20}$', default: '${'a'.repeat(44)}!' }\n${TASKS}`,
        ),
      },
      /takes too long to be matched/,
    ],
    [
      'a pattern in the name of a file',
      {
        'a.yml': play(
          `  vars_files: ["{{ '${'a'.repeat(44)}!' | regex_replace('^(a*a*a*a*a*a*a*a*a*a*a*a*)*$', '') }}"]\n${TASKS}`,
        ),
      },
      /1 file checked/,
    ],
    [
      'lists in lists',
      { 'a.yml': play(`  vars_files: ['{{ [[[[1]*9999]*9999]*9999] | string }}']\n${TASKS}`) },
      /1 file checked/,
    ],
    [
      'playbooks that import others twice',
      {
        ...twice(
          i => (i === 0 ? 'a.yml' : `p${i}.yml`),
          next => `- import_playbook: p${next}.yml\n`.repeat(2),
        ),
        'p30.yml': play(TASKS),
      },
      TOO_MANY,
    ],
    [
      'roles that depend on others twice',
      {
        'a.yml': play('  roles: [r0]\n'),
        ...twice(
          i => `roles/r${i}/meta/main.yml`,
          next => `allow_duplicates: true\ndependencies: [{ role: r${next}, a: 1 }, { role: r${next}, a: 2 }]\n`,
        ),
        'roles/r30/tasks/main.yml': '- debug: { msg: hi }\n',
      },
      TOO_MANY,
    ],
    [
      'globs with braces',
      { 'a.yml': play(TASKS), 'quorate.yml': `exclude: ['${'{a,b}'.repeat(28)}']\n` },
      /this glob is not accepted/,
    ],
    [
      'globs with stars',
      { 'a.yml': play(TASKS), 'quorate.yml': `exclude: ['${'*a'.repeat(40)}']\n` },
      /this glob is not accepted/,
    ],
    [
      'an inventory of millions of hosts',
      {
        'a.yml': play(TASKS),
        'quorate.yml': 'inventory: hosts.ini\n',
        'hosts.ini': range(2000, i => `x${i}-[1:9999]\n`),
      },
      /names more than 50000 hosts/,
    ],
    [
      'groups that hold others twice',
      {
        'a.yml': play(TASKS),
        'quorate.yml': 'inventory: hosts.ini\n',
        'hosts.ini': `[g60]\nx\n${range(60, i => `[g${59 - i}:children]\ng${60 - i}\nh${60 - i}\n[h${59 - i}:children]\ng${60 - i}\nh${60 - i}\n`)}[h60]\nx\n`,
      },
      /1 file checked/,
    ],
  ])('%s', async (_what, files, says) => {
    await write(files);
    const { stdout, stderr } = await quorate(['lint', 'a.yml'], pr);
    expect(stdout + stderr).toMatch(says);
  });
});
