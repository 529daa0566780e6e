// Releases from 0.2.0 on. They are recorded like those in releases/, whose tests count on the task names and lint rules of 0.1.0.
import { cp, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { withFormerStatusFields } from '../../src/compatibility/status.ts';
import { parseMemory } from '../../src/diagnosis/evidence/memory.ts';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import type { AtMoment } from '../../src/memory-cluster/process.ts';
import { statusOn } from '../../src/memory-cluster/status.ts';
import { readJournal } from '../../src/runner/journal/read.ts';
import { type Site, site } from '../support/cli.ts';
import { faultsIn } from '../support/journal-lines.ts';
import { rememberFor } from '../support/memory-cluster/record.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { copyOfPlaybook, fixture, fixturePath, missingFields } from './releases.ts';

/** Each release is listed with the task in which its recorded extend-to-three was killed. */
const RELEASES = [
  { commit: 'fd0cb673', killedIn: '6.3 Start node002' },
  { commit: '543e2508', killedIn: 'Start node002' },
  { commit: '4a95258d', killedIn: 'Start node002' },
  { commit: '89a3474f', killedIn: 'Start node002' },
  { commit: '784cf994', killedIn: 'Start node002' },
  { commit: 'e306d91a', killedIn: 'Start node002' },
  { commit: 'acffd98d', killedIn: 'Start node002' },
  { commit: '93da7241', killedIn: 'Start node002' },
  { commit: '186ec79a', killedIn: 'Start node002' },
  { commit: '7b3a61ae', killedIn: 'Start node002' },
  { commit: '6293ac46', killedIn: 'Start node002' },
];

const nodes = ['node001', 'node002', 'node003'];

async function emptySite(): Promise<Site> {
  const here = await site();
  onTestFinished(() => here.remove());
  return here;
}

/** Puts a journal into the state directory, and returns the name of its run. */
async function record(here: Site, journal: string): Promise<string> {
  const { run } = JSON.parse(journal.slice(0, journal.indexOf('\n')));
  await here.write(`state/runs/${run}/journal.jsonl`, journal);
  return run;
}

describe.each(RELEASES)('the fixtures of release $commit', ({ commit, killedIn }) => {
  const release = `../later-releases/${commit}`;

  test('the baseline still silences lint', async () => {
    const here = await emptySite();
    await cp(fixturePath(release, 'site'), here.folder, { recursive: true });
    expect((await here.quorate('lint', 'plays')).said).toMatch(/0 errors, 0 warnings, 1 ignored, \d+ in the baseline/);
  });

  test('every journal is valid today, and is shown with all that the release showed', async () => {
    const here = await emptySite();
    for (const name of await readdir(fixturePath(release, 'runs'))) {
      const run = await record(here, fixture(release, `runs/${name}/journal.jsonl`));
      expect(faultsIn((await readJournal(join(here.folder, 'state'), run)).events)).toEqual([]);
      const { stdout } = await here.quorate('runs', 'show', run, '--json');
      expect(JSON.parse(stdout)).toMatchObject(JSON.parse(fixture(release, `runs/${name}/show.json`)));
    }
  });

  test('a killed extend-to-three resumes to three voters, and adds no member twice', async () => {
    const cluster = await memoryCluster({ voters: 1 });
    const at: AtMoment = moment =>
      'event' in moment && moment.event.type === 'changing' && moment.event.where.name.startsWith(killedIn)
        ? 'kill'
        : undefined;
    const killed = await runOn(cluster, copyOfPlaybook(release, 'extend-to-three'), { nodes }, { at });

    // etcd derives the ID of a new member from the time, so it differs from that in the journal.
    const idIn = (text: string): string => /"member_id":"(\w+)"[^\n]*"started":false/.exec(text)?.[1] ?? 'none';
    const text = fixture(release, 'runs/extend-killed/journal.jsonl');
    const here = await emptySite();
    const run = await record(
      here,
      text.replaceAll(idIn(text), idIn(killed.events.map(event => JSON.stringify(event)).join('\n'))),
    );
    const { events } = await readJournal(join(here.folder, 'state'), run);
    const { error, commands } = await killed.resume({ journal: events });
    expect(error).toBeUndefined();
    expect(cluster.healthyVoters.map(({ host }) => host.name)).toEqual(nodes);
    expect(commands.flatMap(command => /member add (\w+)/.exec(command)?.[1] ?? [])).toEqual(['node003']);
  });
});

describe('the fixtures of release 4a95258d', () => {
  const release = '../later-releases/4a95258d';

  test('the fixtures have the formats journal 5, baseline 2 and memory 2', () => {
    expect(fixture(release, 'runs/extend-killed/journal.jsonl')).toMatch(/^\{"journal":5,/);
    expect(JSON.parse(fixture(release, 'site/quorate-baseline.json'))).toMatchObject({ version: 2 });
    expect(JSON.parse(fixture(release, 'stored/status-memory.json'))).toMatchObject({ format: 2 });
  });

  test('the cluster record that status stored is read without loss', () => {
    const text = fixture(release, 'stored/status-memory.json');
    const { format: _, ...stored } = JSON.parse(text);
    expect(parseMemory(text)).toMatchObject(stored);
  });

  test('with that record, status notices that the same cluster has come back empty', async () => {
    const kinds = async (memory: string): Promise<readonly string[]> => {
      const cluster = await memoryCluster({ voters: 1 });
      rememberFor(cluster, memory);
      return (await statusOn(cluster)).causes.map(({ kind }) => kind);
    };
    expect(await kinds('')).not.toContain('cluster-reset');
    expect(await kinds(fixture(release, 'stored/status-memory.json'))).toContain('cluster-reset');
  });

  test('status --json still has all fields of that release', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    await runOn(cluster, 'snapshot');
    const printed = withFormerStatusFields(await statusOn(cluster));
    expect(missingFields(release, 'output/status-healthy.json', printed)).toEqual([]);
  });
});
