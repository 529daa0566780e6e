// Uses the project and the recorded runs of the last release with today's program.

import { cp, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeEach, expect, test } from 'vitest';
import { planView } from '../../src/cli/output/plan.ts';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { digestOfInputs } from '../../src/runner/journal/variable-digests.ts';
import { project } from '../playbook-tests/project.ts';
import { operatorAt } from '../playbooks/midway/operator.ts';
import { builtProgram } from '../support/built-program.ts';
import type { Site } from '../support/cli.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { outputBreaks, unlisted, unused } from './breaks.ts';
import { addJournal, fixturePath, missingFields } from './fixtures.ts';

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
  const failed = await addJournal(here, '15-own-failed');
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

/** These runs name their folder in an input and in their tasks, so they get the digests for the folder of the test. */
const addMovedRun = (name: string, edit?: (text: string) => string): Promise<string> =>
  addJournal(here, name, edit, (values, run) => {
    const [header, ...tasks] = values.split(/(?<=\n)/);
    const ofFolder = digestOfInputs([['folder', here.folder]], run);
    const moved = header.replace(/(?<="names":\["folder"\],"digest":")[^"]+/, ofFolder);
    return [moved, ...tasks.map(line => line.replace('"digest"', '"unused"'))].join('');
  });

test('the digests of the completed tasks still tell the same value from another', async () => {
  // The escaped slashes keep the input as it was recorded.
  const keepFolder = (text: string) => text.replace('"folder":"/root/site"', '"folder":"\\/root\\/site"');
  const same = await quorate('resume', await addJournal(here, '15-own-failed', keepFolder), '--yes');
  expect(same).toMatchObject({ exitCode: 4, stderr: '', stdout: expect.stringContaining('test ended with status 1') });

  const other = await quorate('resume', await addJournal(here, '15-own-failed'), '--yes');
  expect(other).toMatchObject({ exitCode: 6, stderr: expect.stringContaining('“First” and “Greet”') });
});

test.each(['15-own-failed', '15-own-killed'])('the only unfinished run, %s, resumes with --yes alone', async name => {
  await addMovedRun('15-own-finished');
  await addMovedRun(name);
  await here.write('gate', '');
  expect(await quorate('resume')).toMatchObject({ exitCode: 2 });
  expect(await quorate('resume', '--yes')).toMatchObject(succeeds);
  expect(await textOf('log')).toBe('last 0\n');
});

test('of two unfinished runs, --yes resumes neither', async () => {
  await addMovedRun('15-own-failed');
  const latest = await addMovedRun('15-own-killed');
  const { exitCode, stderr } = await quorate('resume', '--yes');
  expect(exitCode).toBe(2);
  expect(stderr).toMatch(new RegExp(`several runs are unfinished.*\\n.*quorate resume ${latest}$`));
});

test('an earlier run that this version cannot resume does not keep --yes from resuming the latest one', async () => {
  await addMovedRun('14-own-failed');
  await addMovedRun('15-own-killed');
  await here.write('gate', '');
  expect(await quorate('resume', '--yes')).toMatchObject(succeeds);
});

test('a registered result of the last release reaches the remaining tasks, and does not outlast the run', async () => {
  const run = await addMovedRun('15-own-failed');
  await here.write('site.yml', (await textOf('site.yml')).replace('first.rc', 'first.delta'));
  await here.write('gate', '');
  expect(await quorate('resume', run)).toMatchObject({ exitCode: 0 });
  expect(await textOf('log')).toBe('last 0:00:00.010000\n');
  expect(await readdir(join(here.folder, 'state/runs', run))).not.toContain('values.jsonl');
});

test('an edit of a remaining task is shown, and the resume goes on', async () => {
  const run = await addMovedRun('15-own-failed');
  await here.write('site.yml', (await textOf('site.yml')).replace('echo last', 'echo final'));
  await here.write('gate', '');
  const { exitCode, stderr } = await quorate('resume', run);
  expect([exitCode, await textOf('log')]).toEqual([0, 'final 0\n']);
  expect(stderr).toContain(`changed since the run began: ${here.folder}/site.yml\n`);
});

test('a run of the release before the last one is left to the last one', async () => {
  const refused = await quorate('resume', await addMovedRun('14-own-failed'));
  expect(refused).toMatchObject({ exitCode: 6, stdout: '', stderr: expect.stringContaining('with quorate 0.16.0') });
});
