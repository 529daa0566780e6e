// Runs on a practice cluster that are killed again and again, resumed each time, and compared with undisturbed ones.
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { type Finished, succeeded, type TestLab } from '../support/lab.ts';
import { losses, votersOn } from '../support/losses.ts';
import { newestRun } from '../support/runs.ts';
import { DisturbedLab } from './disturbances.ts';
import { type EndState, endState } from './end-state.ts';
import { NODES, prepare } from './faults/prepared.ts';
import type { KillProgress } from './kill-progress.ts';
import { BASE, keepsWrites, MEMBERS, prepared } from './prepare.ts';

const KILL_AT = '/root/kill-at.mjs';
const COVERED = '/root/covered';
/** A random kill happens within this many seconds. The next process continues from that point. */
const LONGEST_S = 40;
/** Done, failed, unreachable, refused. */
const ORDERLY_ENDS: readonly number[] = [0, 4, 5, 6];
/** A run that was killed before this journal line counts as never started. */
const HAS_BEGUN = `grep -qs '"type":"run-started"' /root/.local/state/quorate/runs/*/journal.jsonl`;

/** Creates the lab for these runs, and the checkpoint from which they start. */
export async function makeLab(lab: TestLab): Promise<void> {
  await lab.lab('down');
  succeeded(await lab.lab('up', '--nodes', String(NODES.length), '--members', String(MEMBERS)));
  const killer = await readFile(fileURLToPath(new URL('./kill-at.mjs', import.meta.url)), 'utf8');
  await lab.must('headnode', ['tee', KILL_AT], killer);
  succeeded(await lab.lab('checkpoint', BASE));
}

interface Undisturbed {
  readonly end: EndState;
  readonly seconds: number;
  /** The number of journal lines at which `kill-at.mjs` can kill the run. */
  readonly boundaries: number;
}

interface Killing {
  /**
   * Runs a scenario with a limited number of kills, and resumes it to its end. Returns a one-line summary. Throws if it
   * ends differently from an undisturbed run.
   */
  chain(playbook: string, most: number): Promise<string>;
  /**
   * One run of a scenario, killed once, and resumed after the cluster has changed. Throws if the resume costs an acknowledged write, or a
   * healthy voter that the command did not name.
   */
  inChangedWorld(playbook: string): Promise<string>;
}

/** Progress is added to `done`. Boundaries that it already lists as killed are left for later. */
export function killing(lab: TestLab, random: () => number, done: KillProgress): Killing {
  const undisturbed = new Map<string, Undisturbed>();

  /** The end state of an undisturbed run, which is determined only once. */
  async function reference(playbook: string): Promise<Undisturbed> {
    const known = undisturbed.get(playbook);
    if (known) return known;
    const { words, asked } = await prepared(lab, playbook);
    const begunMs = Date.now();
    const { stdout } = succeeded(await lab.exec('headnode', ['quorate', 'run', ...words, '--yes', '--json']));
    const seconds = (Date.now() - begunMs) / 1000;
    const boundaries = stdout.split('\n').filter(line => /^\{"type":"(?!progress|dry-run)/.test(line)).length;
    const found = { end: await settled(asked), seconds, boundaries };
    undisturbed.set(playbook, found);
    return found;
  }

  /** One run, killed again and again, and resumed to its end. */
  async function chain(playbook: string, most: number): Promise<string> {
    const { end, seconds } = await reference(playbook);
    const { words, asked } = await prepared(lab, playbook);
    if (keepsWrites(playbook)) succeeded(await lab.lab('writer', 'start'));
    await lab.must('headnode', ['tee', COVERED], (done.covered[playbook] ?? []).map(key => `${key}\n`).join(''));
    const begunMs = Date.now();
    let kills = 0;
    let last: Finished | undefined;
    let begun = false;
    while (last?.exitCode !== 0) {
      const argv = begun
        ? ['quorate', 'resume', (await newestRun(lab)).run, '--yes', '--json']
        : ['quorate', 'run', ...words, '--yes', '--json'];
      last = await lab.exec('headnode', kills < most ? doomed(argv, seconds) : argv);
      begun ||= (await lab.exec('headnode', ['sh', '-c', HAS_BEGUN])).exitCode === 0;
      if (last.exitCode === 0) break;
      if (last.exitCode !== 137)
        throw new Error(`after ${kills} kills it ended with ${last.exitCode}: ${lastLines(last)}`);
      kills += 1;
      // Killed after the last line of its journal.
      if (begun && (await newestRun(lab)).outcome === 'done') break;
    }
    await compare(playbook, end, asked);
    const covered = (await lab.must('headnode', ['cat', COVERED])).split('\n').filter(Boolean);
    done.covered[playbook] = covered;
    done.kills += kills;
    done.chains += 1;
    return (
      `${playbook}: killed ${kills} times, the same end after ${Math.round((Date.now() - begunMs) / 1000)} s ` +
      `(undisturbed: ${Math.round(seconds)} s); ${covered.length} boundaries so far`
    );
  }

  async function inChangedWorld(playbook: string): Promise<string> {
    const { boundaries } = await reference(playbook);
    const { words, scenario, subjects } = await prepare(lab, playbook);
    const world = new DisturbedLab(lab, random);
    const kept = scenario.running ?? scenario.voters;
    const taken = playbook === 'replace-online-member' ? subjects : NODES.filter(node => !kept.includes(node));
    const confirmed = votersOn(await world.assets(), taken);

    // After the header and the line that begins the run, and before the last lines.
    const line = 2 + Math.floor(random() * 0.9 * (boundaries - 2));
    const killed = await lab.exec('headnode', killedAt(line, ['quorate', 'run', ...words, '--yes', '--json']));
    if (killed.exitCode !== 137)
      return `${playbook}: ended with ${killed.exitCode} before line ${line}, so it does not count`;
    const { run } = await newestRun(lab);
    const what = await world.disturb();
    const before = await world.assets();
    const resumed = await lab.exec('headnode', ['quorate', 'resume', run, '--yes', '--json']);
    const lost = losses(before, await world.assets(), confirmed);
    done.kills += 1;
    done.disturbed += 1;
    const story = `killed at line ${line} of ${boundaries}; ${what}; the resume ended with ${resumed.exitCode}`;
    if (lost !== '' || !ORDERLY_ENDS.includes(resumed.exitCode))
      throw new Error(`${story}: ${lost || lastLines(resumed)}`);
    return `${playbook}: ${story}, and nothing is lost`;
  }

  /** Wraps the command so that it is killed, usually at a journal boundary and sometimes in the middle of a line. */
  function doomed(argv: readonly string[], seconds: number): readonly string[] {
    const way = random();
    if (way < 0.25)
      return ['timeout', '--signal=KILL', (0.3 + random() * Math.min(seconds, LONGEST_S)).toFixed(2), ...argv];
    const line = Math.floor(random() * (way < 0.5 ? 12 : 3));
    return killedAt(line, argv, { onlyNew: way >= 0.5, torn: random() < 0.3 });
  }

  /** Waits for the cluster to settle, and returns its state. */
  async function settled(asked: string): Promise<EndState> {
    let before = '';
    for (let look = 0; look < 30; look += 1) {
      const now = await endState(lab, NODES, asked);
      if (JSON.stringify(now) === before) return now;
      before = JSON.stringify(now);
    }
    throw new Error(`it does not come to rest: ${before}`);
  }

  async function compare(playbook: string, wantedEnd: EndState, asked: string): Promise<void> {
    if (keepsWrites(playbook)) succeeded(await lab.lab('writer', 'stop'));
    const end = await settled(asked);
    const differing = Object.keys(wantedEnd).filter(key => textOf(wantedEnd, key) !== textOf(end, key));
    if (differing.length > 0) {
      const told = differing.map(key => `${key} is ${textOf(end, key)} and was ${textOf(wantedEnd, key)}`);
      throw new Error(`another end than that of an undisturbed run: ${told.join('; ')}`);
    }
    if (!keepsWrites(playbook)) return;
    const written = JSON.parse((await lab.lab('writer', 'check', '--json')).stdout);
    if (written.lost !== 0 || !written.hashesEqual)
      throw new Error(`acknowledged writes are lost: ${JSON.stringify(written)}`);
    done.longestGapMs = Math.max(done.longestGapMs, written.longestGapMs);
  }

  return { chain, inChangedWorld };
}

/**
 * Wraps the command so that it is killed after a number of journal boundaries. With `onlyNew`, only boundaries at which
 * no run has been killed yet are counted.
 */
function killedAt(skipped: number, argv: readonly string[], { onlyNew = false, torn = false } = {}): readonly string[] {
  return [
    'env',
    `NODE_OPTIONS=--import=${KILL_AT}`,
    `QUORATE_KILL_COVERED=${COVERED}`,
    `QUORATE_KILL_ANYWHERE=${onlyNew ? 'no' : 'yes'}`,
    `QUORATE_KILL_SKIP=${skipped}`,
    `QUORATE_KILL_TORN=${torn ? 'yes' : 'no'}`,
    ...argv,
  ];
}

function textOf(state: EndState, key: string): string {
  return JSON.stringify(Object.entries(state).find(([name]) => name === key)?.[1]);
}

function lastLines({ stdout, stderr }: Finished): string {
  return `${stdout}\n${stderr}`.trim().split('\n').slice(-3).join('\n').slice(-2000);
}
