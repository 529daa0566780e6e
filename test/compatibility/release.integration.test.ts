// Uses the project and the recorded runs of the last release with today's program.

import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeEach, expect, test } from 'vitest';
import { planView } from '../../src/cli/output/plan.ts';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { parseJournalHeader } from '../../src/runner/journal/read.ts';
import { project } from '../playbook-tests/project.ts';
import { operatorAt } from '../playbooks/midway/operator.ts';
import { builtProgram } from '../support/built-program.ts';
import type { Site } from '../support/cli.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { outputBreaks, unlisted, unused } from './breaks.ts';
import { addJournal, fixture, fixturePath, missingFields } from './fixtures.ts';

let here: Site;

beforeEach(async () => {
  here = await project({});
  await cp(fixturePath('release/site'), here.folder, { recursive: true });
});

async function quorate(...words: string[]) {
  const { exitCode, stdout, stderr } = await execa(process.execPath, [builtProgram, ...words], {
    cwd: here.folder,
    env: { PATH: process.env.PATH, HOME: here.folder, QUORATE_STATE_DIR: join(here.folder, 'state') },
    extendEnv: false,
    reject: false,
    stdin: 'ignore',
  });
  return { exitCode, stdout, stderr };
}

const succeeds = { exitCode: 0, stderr: '' };
const textOf = (file: string): Promise<string> => readFile(join(here.folder, file), 'utf8');
const json = async (...words: string[]) => JSON.parse((await quorate(...words, '--json')).stdout);
const ownPlaybook = () => ['site.yml', '-i', 'hosts.yml', '-e', `folder=${here.folder}`];

test('what `quorate new` wrote passes lint and its tests', async () => {
  expect(await quorate('lint', '--modules', 'modules', 'site.yml', 'starter.yml', 'roles')).toMatchObject(succeeds);
  expect(await quorate('test')).toMatchObject(succeeds);
});

test('the playbook runs with its module', async () => {
  expect(await quorate('run', ...ownPlaybook())).toMatchObject(succeeds);
  expect(await textOf('motd')).toBe('welcome');
});

async function planOfRemoval() {
  const { events } = await runOn(
    await memoryCluster({ voters: 3 }),
    'remove-member',
    { node: 'node003' },
    { check: true },
  );
  const view = planView();
  for (const event of events) view.event(event);
  const { simulation } = await json('plan', ...ownPlaybook(), '--simulate');
  return { ...view.report(), simulation };
}

async function statusOfExtension() {
  const cluster = await memoryCluster({ voters: 1 });
  await runOn(cluster, 'snapshot');
  const at = ({ event }) =>
    event?.type === 'changing' && /^Start node002/.test(event.where.name) ? 'kill' : undefined;
  const operator = operatorAt(cluster);
  await operator.type('quorate run extend-to-three -e nodes=node001,node002,node003', at);
  await cluster.pass(600);
  const learner = await operator.status();
  await operator.type(learner.advice.command);
  const healthy = await operator.status();
  // The release was recorded while a member was starting, so that its advice is to wait.
  cluster.slowDownStarts(60);
  for (const machine of cluster.nodes.slice(1, 3)) machine.stop();
  for (const machine of cluster.nodes.slice(1, 3)) machine.start();
  return { learner, healthy, starting: await operator.status() };
}

test('the JSON output lacks only the fields that the list of breaks names', async () => {
  const failed = await addJournal(here, '14-own-failed');
  const status = await statusOfExtension();
  const missing = [
    ...missingFields('runs', await json('runs')),
    ...missingFields('runs-show', await json('runs', 'show', failed)),
    // The test of an update on a practice cluster has the estimate of the time, and the inventory.
    ...missingFields('plan', await planOfRemoval()).filter(field => !field.includes('.runTime.')),
    ...missingFields('status-learner', status.learner, status.starting),
    ...missingFields('status-healthy', status.healthy),
  ];
  expect(unlisted(missing, outputBreaks)).toEqual([]);
  expect(unused(outputBreaks, missing)).toEqual([]);
});

/** The tasks of these runs name their folder, so their digests do not hold in the folder of a test. */
const addMovedRun = (name: string, edit = (text: string) => text): Promise<string> =>
  addJournal(here, name, text => edit(text).replaceAll(/"digest":"\w+",/g, ''));

test('the digests of the completed tasks still tell the same value from another', async () => {
  // The escaped slashes keep the input as it was recorded.
  const keepFolder = (text: string) => text.replace('"folder":"/root/site"', '"folder":"\\/root\\/site"');
  const same = await quorate('resume', await addJournal(here, '13-own-failed', keepFolder), '--yes');
  expect(same).toMatchObject({ exitCode: 4, stderr: '', stdout: expect.stringContaining('test ended with status 1') });

  const other = await quorate('resume', await addJournal(here, '13-own-failed'), '--yes');
  expect(other).toMatchObject({ exitCode: 6, stderr: expect.stringContaining('“First” and “Greet”') });
});

test.each(['13-own-failed', '13-own-killed'])('the only unfinished run, %s, resumes with --yes alone', async name => {
  await addMovedRun('13-own-finished');
  await addMovedRun(name);
  await here.write('gate', '');
  expect(await quorate('resume')).toMatchObject({ exitCode: 2 });
  expect(await quorate('resume', '--yes')).toMatchObject(succeeds);
  expect(await textOf('log')).toBe('last 0\n');
});

test('of two unfinished runs, --yes resumes neither', async () => {
  await addMovedRun('13-own-failed');
  const latest = await addMovedRun('13-own-killed');
  const { exitCode, stderr } = await quorate('resume', '--yes');
  expect(exitCode).toBe(2);
  expect(stderr).toMatch(new RegExp(`several runs are unfinished.*\\n.*quorate resume ${latest}$`));
});

test('an earlier run that this version cannot resume does not keep --yes from resuming the latest one', async () => {
  await addMovedRun('12-own-failed');
  await addMovedRun('13-own-killed');
  await here.write('gate', '');
  expect(await quorate('resume', '--yes')).toMatchObject(succeeds);
});

test('an edit of the playbook still has to be accepted', async () => {
  const run = await addMovedRun('13-own-failed');
  await here.write('site.yml', (await textOf('site.yml')).replace('echo last', 'echo final'));
  const { exitCode, stderr } = await quorate('resume', run);
  expect(exitCode).toBe(6);
  expect(stderr).toContain(`changed since the run began: ${here.folder}/site.yml [plan-changed]`);
});

test.each([
  ['`serial`', '- hosts: all\n', '- hosts: all\n  serial: 1\n'],
  ['`run_once`', '      register: first\n', '      register: first\n      run_once: true\n'],
])('a run with %s resumes only if it began with the meaning of Ansible', async (_, before, after) => {
  const inJson = (text: string): string => JSON.stringify(text).slice(1, -1);
  const begunWith = (semantics: string) => (journal: string) =>
    journal.replace(inJson(before), inJson(after)).replace('"semantics":"quorate"', `"semantics":"${semantics}"`);
  await here.write('site.yml', (await textOf('site.yml')).replace(before, after));
  await here.write('gate', '');

  const refused = await quorate('resume', await addMovedRun('13-own-failed', begunWith('quorate')));
  expect(refused).toMatchObject({ exitCode: 6, stdout: '', stderr: expect.stringContaining('with quorate 0.14.0') });
  expect(await quorate('resume', await addMovedRun('13-own-killed', begunWith('ansible')))).toMatchObject(succeeds);
});

test("the shipped files in a run's journal read the address under its new name", () => {
  const [line] = fixture('stored/journal/13-extend-killed.jsonl').split('\n');
  const file = 'playbooks/platforms/bcm/update-member-lists.yml';
  expect(JSON.parse(line).about.files[file]).toContain("hostvars, 'address'");
  expect(parseJournalHeader(line, 'journal').about.files[file]).toContain("hostvars, 'quorate_address'");
});
