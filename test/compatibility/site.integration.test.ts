// Uses the project files and recorded runs of a release with today's program.
import { cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import packageJson from '../../package.json' with { type: 'json' };
import { readJournal } from '../../src/runner/journal/read.ts';
import { builtProgram } from '../support/built-program.ts';
import { faultsIn } from '../support/journal-lines.ts';
import { fixture, fixturePath, missingFields, releases } from './releases.ts';

/** The folder in which the fixtures were made, on the head node of a practice cluster. */
const MADE_IN = '/root/site';

let folder: string;
afterEach(() => rm(folder, { recursive: true, force: true }));

async function quorate(...words: string[]) {
  const { exitCode, stdout, stderr } = await execa(process.execPath, [builtProgram, ...words], {
    cwd: folder,
    env: { PATH: process.env.PATH, HOME: folder, QUORATE_STATE_DIR: join(folder, 'state') },
    extendEnv: false,
    reject: false,
    stdin: 'ignore',
  });
  return { exitCode, stdout, stderr };
}

const succeeds = { exitCode: 0, stderr: '' };
const textOf = (file: string): Promise<string> => readFile(join(folder, file), 'utf8');

describe.each(releases)('a project made with release %s', release => {
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'quorate-release-'));
    await cp(fixturePath(release, 'site'), folder, { recursive: true });
  });

  /** Puts a journal into the state directory, as if its run had begun in the folder. Returns the name of the run. */
  async function recorded(name: string, edit = (text: string) => text): Promise<string> {
    const text = edit(fixture(release, `runs/${name}/journal.jsonl`)).replaceAll(MADE_IN, folder);
    const { run } = JSON.parse(text.slice(0, text.indexOf('\n')));
    await mkdir(join(folder, 'state/runs', run), { recursive: true, mode: 0o700 });
    await writeFile(join(folder, 'state/runs', run, 'journal.jsonl'), text, { mode: 0o600 });
    return run;
  }

  /** The codes in lint's report that the release had too. Rules that were added since may find more. */
  function releasedCodesIn(report: string): readonly string[] {
    const { codes }: { readonly codes: readonly string[] } = JSON.parse(fixture(release, 'surface.json'));
    return codes.filter(code => report.includes(`[${code}]`));
  }

  test('the configuration, the baseline and the comments still suppress exactly the same lint findings', async () => {
    const known = await quorate('lint', 'plays');
    expect(known.stdout).toContain('1 ignored, 5 in the baseline');
    expect(releasedCodesIn(known.stderr)).toEqual([]);
    const one = '    - command: etcdctl member add node003 --peer-urls=https://node003:2380\n';
    await writeFile(join(folder, 'plays/members.yml'), `${await textOf('plays/members.yml')}${one}`);
    expect(releasedCodesIn((await quorate('lint', 'plays')).stderr)).toContain('voter-added');
  });

  test('copies of the shipped playbooks pass lint', async () => {
    await rm(join(folder, 'quorate.yml'));
    await cp(fixturePath(release, 'playbooks'), join(folder, 'playbooks'), { recursive: true });
    const { exitCode, stderr } = await quorate('lint', 'playbooks');
    expect({ exitCode, codes: releasedCodesIn(stderr) }).toEqual({ exitCode: 0, codes: [] });
  });

  test('what `quorate new` wrote passes lint and its tests', async () => {
    expect(await quorate('lint', '--modules', 'modules', 'site.yml', 'starter.yml', 'roles')).toMatchObject(succeeds);
    expect(await quorate('test')).toMatchObject(succeeds);
  });

  test('the playbook runs with its module, and prints the JSON that scripts read', async () => {
    const words = ['site.yml', '-i', 'hosts.yml', '-e', `folder=${folder}`, '--json'];
    const plan = JSON.parse((await quorate('plan', ...words, '--simulate')).stdout);
    expect(missingFields(release, 'output/plan.json', plan).filter(it => /^\.(yes|simulation)\./.test(it))).toEqual([]);
    expect(await quorate('run', ...words)).toMatchObject(succeeds);
    expect(await textOf('motd')).toBe('welcome');
    const runs = JSON.parse((await quorate('runs', '--json')).stdout);
    expect(missingFields(release, 'output/runs.json', runs)).toEqual([]);
  });

  test('every journal is listed, is valid today, and is shown with all that the release showed', async () => {
    const names = await readdir(fixturePath(release, 'runs'));
    for (const name of names) {
      const run = await recorded(name);
      expect(faultsIn((await readJournal(join(folder, 'state'), run)).events)).toEqual([]);
      const [text, json] = await Promise.all([quorate('runs', 'show', run), quorate('runs', 'show', run, '--json')]);
      expect(text).toMatchObject(succeeds);
      expect(text.stdout).not.toMatch(/undefined|NaN/);
      const before = fixture(release, `runs/${name}/show.json`).replaceAll(MADE_IN, folder);
      expect(JSON.parse(json.stdout)).toMatchObject(JSON.parse(before.replace('consent-missing', 'not-confirmed')));
    }
    const outcomes: { outcome: string }[] = JSON.parse((await quorate('runs', '--json')).stdout);
    expect(outcomes.map(({ outcome }) => outcome).join(' ')).toBe('unfinished refused done unfinished failed done');
  });

  test.each(['own-failed', 'own-killed'])('the only unfinished run, %s, resumes with --yes alone', async name => {
    await recorded('own-finished');
    await recorded(name);
    await writeFile(join(folder, 'gate'), '');
    expect(await quorate('resume')).toMatchObject({ exitCode: 2 });
    expect(await quorate('resume', '--yes')).toMatchObject(succeeds);
    expect(await textOf('log')).toBe('last 0\n');
  });

  // The other tests are about how today's program chooses what to resume, so the journals of one release are enough.
  if (release !== releases[0]) return;

  test('of two unfinished runs, --yes resumes neither', async () => {
    await recorded('own-failed');
    const latest = await recorded('own-killed');
    const { exitCode, stderr } = await quorate('resume', '--yes');
    expect(exitCode).toBe(2);
    expect(stderr).toMatch(new RegExp(`2 runs are unfinished.*\\n.*quorate resume ${latest}$`));
  });

  test.each([
    ['snapshot', '0.0.1'],
    ['/opt/gone/playbooks/snapshot.yml', '0.0.1'],
    ['snapshot', packageJson.version],
  ])(
    'a run of the shipped playbook %s of version %s continues with the text in its journal',
    async (playbook, version) => {
      const asShipped = (text: string): string =>
        text
          .replace(/"version":"[\d.]+"/, `"version":"${version}"`)
          .replace('"playbook":"site.yml","options":{', `"playbook":"${playbook}","options":{"modules":["modules"],`)
          .replace(`"${MADE_IN}/site.yml":`, '"playbooks/snapshot.yml":')
          .replaceAll(/,\{"name":"[^"]+","address":"127\.0\.0\.1".*?\}\}/g, '');
      const run = await recorded('own-failed', asShipped);
      await rm(join(folder, 'site.yml'));
      await writeFile(join(folder, 'gate'), '');
      expect(await quorate('resume', run)).toMatchObject(succeeds);
      expect(await textOf('log')).toBe('last 0\n');
    },
  );

  test("a change of the user's own playbook still has to be accepted", async () => {
    const run = await recorded('own-failed');
    await writeFile(join(folder, 'site.yml'), (await textOf('site.yml')).replace('echo last', 'echo final'));
    const { exitCode, stderr } = await quorate('resume', run);
    expect(exitCode).toBe(6);
    expect(stderr).toContain(`changed since the run began: ${folder}/site.yml [plan-changed]`);
  });
});
