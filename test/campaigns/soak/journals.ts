// Checks that each run has exactly one journal. Journals are kept between scenarios, as on a real head node.
import { cp, mkdir, readdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { StampedEvent } from '../../../src/core/event.ts';
import { hostPaths } from '../../../src/lab/paths.ts';
import { type Header, JOURNAL_FILE } from '../../../src/runner/journal/format.ts';
import type { TestLab } from '../../support/lab.ts';

const RUNS = 'root/.local/state/quorate/runs';
/** The files in a run's folder. The second names the process that holds or held the run's lock. */
const FILES = [JOURNAL_FILE, 'holder'];

/** A folder of a run. */
export interface Journal {
  /** The name of its folder. */
  readonly name: string;
  readonly files: readonly string[];
  /** The lines of its journal. A line may be incomplete if the process was killed while writing it. */
  readonly lines: readonly string[];
}

/**
 * Lists the problems with a scenario's journals: a run without one, a journal of no run or of two, or a stray file.
 * `runs` is how often the playbook was run. The runs that prepared the scenario are checked, but not counted.
 */
export function wrongJournals(journals: readonly Journal[], playbook: string, runs: number): readonly string[] {
  const told = journals.map(({ lines, ...journal }) => ({ ...journal, ...readLines(lines) }));
  const wrong = told.flatMap(({ name, files, headers, started }) => [
    ...(headers.length === 1 ? [] : [`${name} has ${headers.length} beginnings`]),
    ...headers.filter(({ run }) => run !== name).map(({ run }) => `${name} has the journal of ${run}`),
    ...(started === 1 ? [] : [`${name} tells of ${started} runs`]),
    ...files.filter(file => !FILES.includes(file)).map(file => `${name} has ${file}`),
  ]);
  const own = told.filter(({ headers }) => headers[0]?.about.playbook === playbook).length;
  return own === runs ? wrong : [...wrong, `${runs} runs of ${playbook} left ${own} journals`];
}

function readLines(lines: readonly string[]) {
  const values = lines.flatMap((line): readonly (Header | StampedEvent)[] => {
    try {
      return [JSON.parse(line)];
    } catch {
      return [];
    }
  });
  return {
    headers: values.flatMap(value => ('journal' in value ? [value] : [])),
    started: values.filter(value => 'type' in value && value.type === 'run-started').length,
  };
}

/** A lab whose head node keeps its journals when a checkpoint is restored. */
export interface History {
  readonly lab: TestLab;
  /** The journals that were created since a checkpoint was last restored. */
  recent(): Promise<readonly Journal[]>;
  /** The total number of journals. */
  count(): Promise<number>;
}

/** The journals are kept in `folder` between invocations of the campaign. */
export function keepingHistory(lab: TestLab, folder: string): History {
  const runs = join(hostPaths(lab.paths, 'headnode').upper, RUNS);
  const kept = () => readdir(folder).catch((): string[] => []);
  const read = async (from: string, name: string): Promise<Journal> => ({
    name,
    files: await readdir(join(from, name)),
    lines: (await readFile(join(from, name, JOURNAL_FILE), 'utf8').catch(() => '')).split('\n').filter(Boolean),
  });
  const recent = async () => {
    const old = await kept();
    const now = await readdir(runs).catch((): string[] => []);
    return Promise.all(now.filter(name => !old.includes(name)).map(name => read(runs, name)));
  };
  // The next scenario's `resume` would otherwise pick up an unfinished run from a different cluster.
  const isDone = ({ lines }: Journal) => /"type":"run-ended","outcome":"done"/.test(lines.at(-1) ?? '');
  return {
    recent,
    count: async () => (await readdir(runs).catch((): string[] => [])).length,
    lab: {
      ...lab,
      lab: async (verb, ...words) => {
        const [checkpoint = ''] = words;
        if (verb !== 'restore') return lab.lab(verb, ...words);
        await mkdir(folder, { recursive: true });
        for (const journal of (await recent()).filter(isDone))
          await cp(join(runs, journal.name), join(folder, journal.name), {
            recursive: true,
            filter: path => basename(path) !== 'lock',
          });
        const disk = join(lab.paths.checkpoints, checkpoint, 'headnode', RUNS);
        await mkdir(disk, { recursive: true, mode: 0o700 });
        await cp(folder, disk, { recursive: true });
        return lab.lab(verb, ...words);
      },
    },
  };
}
