// The settings in docs/integrations, in the real Vim and Neovim.
import { existsSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
import { site } from '../support/cli.ts';
import { packageRoot } from '../support/lint-command.ts';

const settingsIn = (file: string): string => readFileSync(`docs/integrations/${file}`, 'utf8');

const FILE = 'my plays/site.yml';
const SAVED = '- hosts: all\n  tasks:\n    - include_tasks: more.yml\n';
const here = await site({
  [FILE]: SAVED,
  'my plays/more.yml': '- ping:\n',
  'broken.yml': '- hosts: all\n  tasks:\n    - debgu: { msg: hi }\n',
  vimrc: settingsIn('quorate.vim'),
});
afterAll(() => here.remove());

test.for([
  ['/usr/bin/vim.basic', '-es', '-N'],
  ['/usr/bin/nvim', '--headless'],
])('%s lists the findings of a buffer that is not saved', async ([editor = '', ...flags], { skip }) => {
  skip(!existsSync(editor) && process.env.CI !== 'true', `${editor} is missing`);
  const commands = [
    "call append('$', ['    - debgu: { msg: hi }', '    - { ping: , become: yes }'])",
    'QuorateLint',
    "call writefile([json_encode(map(getloclist(0), {_, e -> [bufname(e.bufnr), e.lnum, e.col, e.type, e.text]}))], 'list')",
    'qall!',
  ];
  const env = { HOME: here.folder, PATH: [join(packageRoot, 'bin'), process.env.PATH].join(delimiter) };
  const args = [...flags, '-n', '-i', 'NONE', '-u', 'vimrc', ...commands.flatMap(command => ['-c', command]), FILE];
  await execa(editor, args, { cwd: here.folder, env, stdin: 'ignore' });
  expect(JSON.parse(readFileSync(join(here.folder, 'list'), 'utf8'))).toEqual([
    [FILE, 4, 7, 'e', 'there is no module `debgu`; did you mean `debug`? [unknown-module]'],
    [FILE, 5, 25, 'w', expect.stringContaining('[boolean-string]')],
  ]);
  expect(readFileSync(join(here.folder, FILE), 'utf8')).toBe(SAVED);
});

test("the pattern of the task for VS Code reads the output of the task's command", async () => {
  const [{ args, problemMatcher }] = JSON.parse(settingsIn('vscode-tasks.json')).tasks;
  const { regexp, ...groups } = problemMatcher.pattern;
  const { stdout } = await here.quorate(...args);
  const match = new RegExp(regexp).exec(stdout);
  const found = Object.entries<number>(groups).map(([name, group]) => [name, match?.[group]]);
  expect(Object.fromEntries(found)).toEqual({
    file: 'broken.yml',
    line: '3',
    column: '7',
    severity: 'error',
    message: 'there is no module `debgu`; did you mean `debug`?',
    code: 'unknown-module',
  });
});
