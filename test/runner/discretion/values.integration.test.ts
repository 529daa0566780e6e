// No output of quorate, and no file that it writes for itself, has a value that ansible-playbook would keep to itself.
import { globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { exit } from '../../../src/io/io.ts';
import type { Site } from '../../support/cli.ts';
import { ENVIRONMENT, groupVars, marker, OPTIONS, SOURCES, sourcesIn, UNTIL_FINISHED } from './marked-project.ts';
import { stagedProject } from './staged-project.ts';

/** Answers the prompt where there is no terminal. */
const PROMPTED = ['-e', `of_prompt=${marker('of_prompt')}`];
/** The failed task needs a hidden result, which the journal does not have. */
const READ_AGAIN = ['--repeat', 'Read a key'];
const USED = SOURCES.filter(source => source !== 'unused' && source !== 'after_edit');

function answerTo(prompt) {
  const source = ['of_prompt', 'of_option'].find(name => prompt.includes(name));
  return source ? marker(source) : 'no';
}

/** Types commands in a project, and collects the sources that each place gives away. */
function watch(project: Site) {
  const leaks = new Map<string, readonly string[]>();
  const search = (place: string, text: string): void => {
    if (sourcesIn(text).length > 0) leaks.set(place, sourcesIn(text));
  };
  const type = async (place: string, words: readonly string[], isAtTerminal = true) => {
    const answer = isAtTerminal ? answerTo : undefined;
    const result = await project.quorateWith({ env: ENVIRONMENT, answer }, ...words);
    search(place, result.said);
    return result;
  };
  const searchRecords = async () => {
    const commands = ['report last', 'report last --output state/report.html', 'runs', 'runs show last -vv'];
    for (const command of [...commands, 'runs show last --json'])
      expect((await type(command, command.split(' '))).exitCode).toBe(exit.done);
    for (const path of globSync(join(project.folder, 'state/**')).filter(one => statSync(one).isFile()))
      search(path.replace(/.*\//, ''), readFileSync(path, 'utf8'));
    return Object.fromEntries(leaks);
  };
  return { type, searchRecords };
}

const noted = ({ folder }: Site): readonly string[] => sourcesIn(readFileSync(join(folder, 'out/noted'), 'utf8'));

test('a run that succeeds, its plan and its check mode give no value away', { timeout: 300_000 }, async () => {
  const project = await stagedProject(443);
  const { type, searchRecords } = watch(project);
  for (const line of ['plan', 'plan --json', 'run --check', 'run --check --json', 'run', 'run --json']) {
    const { exitCode, said } = await type(line, [...line.split(' '), ...OPTIONS, ...PROMPTED], false);
    expect(exitCode, said).toBe(exit.done);
  }
  expect(noted(project)).toEqual(USED);
  // Like Ansible's, the JSON of a run has the registered results and the facts.
  expect(await searchRecords()).toEqual({ 'run --json': UNTIL_FINISHED, 'run --check --json': ['result', 'fact'] });
});

test('a run that fails and is resumed after an edit gives no value away', { timeout: 300_000 }, async () => {
  const project = await stagedProject(80);
  const { type, searchRecords } = watch(project);
  const failed = await type('run', ['run', ...OPTIONS]);
  expect(failed.exitCode, failed.said).toBe(exit.failed);
  expect((await type('resume', ['resume', 'last', ...READ_AGAIN])).exitCode).toBe(exit.failed);

  await project.write('group_vars/all.yml', groupVars(443, 'after_edit'));
  const refused = await type(
    'resume after the edit',
    ['resume', 'last', ...PROMPTED, '-e', `of_option=${marker('of_option')}`],
    false,
  );
  expect(refused.exitCode, refused.said).toBe(exit.refused);
  const words = ['resume', 'last', '--accept-changes', '--from', 'Use the edited value', ...READ_AGAIN];
  const resumed = await type('resume that goes back', words);
  expect(resumed.exitCode, resumed.said).toBe(exit.done);

  expect(await searchRecords()).toEqual({});
  expect(noted(project)).toEqual([...USED, 'after_edit']);
  expect(refused.said).toMatch(/changed since the run began: \S+group_vars\/all\.yml$/m);
});

test('a value that a run shows as a message, an item or a handled failure does not outlast it', {
  timeout: 300_000,
}, async () => {
  const project = await stagedProject(443);
  const { type, searchRecords } = watch(project);
  const { exitCode, said } = await type('run', ['run', 'shown.yml', ...OPTIONS.slice(1)]);
  expect(exitCode, said).toBe(exit.done);
  expect(sourcesIn(said)).toEqual(expect.arrayContaining(['of_group_vars', 'env', 'pipe', 'url', 'result']));
  expect(Object.keys(await searchRecords())).toEqual(['run']);
});

test.each([['run -v'], ['plan --commands']])(
  '`%s` shows the values of commands except for declared secrets, and records none',
  { timeout: 300_000 },
  async line => {
    const project = await stagedProject(443);
    const { type, searchRecords } = watch(project);
    const { said } = await type(line, [...line.split(' '), ...OPTIONS]);
    expect(sourcesIn(said)).toEqual(expect.arrayContaining(['of_group_vars', 'of_option_file', 'env', 'file']));
    expect(sourcesIn(said).filter(source => source.includes('vault'))).toEqual([]);
    if (line === 'run -v') expect(Object.keys(await searchRecords())).toEqual([line]);
  },
);
