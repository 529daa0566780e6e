// A person on call who does what `quorate status` says and nothing else, until it finds nothing more.
import { setTimeout as sleep } from 'node:timers/promises';
import type { FindingKind } from '../../src/diagnosis/finding.ts';
import type { StatusReport } from '../../src/diagnosis/report.ts';
import { type, untilWell } from './advice.ts';
import { succeeded, type TestLab } from './lab.ts';
import { memberList } from './runs.ts';

/** What the person can do by hand, by the finding that asks for it. Each is done once. */
export type Repairs = Partial<Record<FindingKind, (report: StatusReport) => Promise<unknown>>>;

/** They say to wait. */
const PASSING = ['node-starting', 'node-slow', 'etcd-starting', 'no-leader'];
/** They tell how busy the machine is on which the test runs. */
const LATENCY = ['disk-slow', 'peers-slow'];
export const withoutLatency = causes => causes.filter(({ kind }) => !LATENCY.includes(kind));
/** They tell of the last minutes, or only ask for a first snapshot. */
const HARMLESS = ['etcd-unsteady', 'leader-unstable', ...LATENCY, 'backup-missing'];
const PATIENCE_MS = 60_000;
const MOST_STEPS = 8;

export async function statusOf(lab: TestLab): Promise<StatusReport> {
  const { stdout, stderr } = await lab.exec('headnode', ['quorate', 'status', '--json']);
  if (stdout === '') throw new Error(`status gives no report: ${stderr}`);
  return JSON.parse(stdout);
}

/** Returns what was typed or done. Throws on a dead end, on a circle, and if a guard refuses an advised command. */
export async function heal(lab: TestLab, given: readonly Repairs[] = []): Promise<readonly string[]> {
  const repairs = given.map(some => Object.entries(some));
  const done: string[] = [];
  for (let sinceMs = Date.now(); ; ) {
    const report = await statusOf(lab);
    const { advice, causes } = report;
    const kind = causes.map(cause => cause.kind).find(one => !HARMLESS.includes(one));
    if (kind === undefined) return done;
    const stuck = (why: string) => new Error(`${why}: ${advice.reason}\n  after: ${done.join('\n         ')}`);
    const command = causes.find(cause => cause.kind === kind)?.command;
    const fitting = repairs.filter(some => some.some(([cured]) => cured === kind));
    if (done.length === MOST_STEPS) throw stuck('too many steps');
    if (fitting.length > 0 && (command === undefined || command === done.at(-1))) {
      for (const some of fitting)
        await some
          .splice(0)
          .find(([cured]) => cured === kind)?.[1](report);
      done.push(`by hand: ${kind}`);
    } else if (command === undefined || command === done.at(-1)) {
      // What was done may take a moment to show.
      if (Date.now() - sinceMs > PATIENCE_MS) throw stuck(PASSING.includes(kind) ? 'waited in vain' : 'dead end');
      await sleep(2000);
      continue;
    } else {
      done.push(command);
      if ((await type(lab, command)) === REFUSED) throw stuck('refused');
    }
    sinceMs = Date.now();
  }
}

const REFUSED = 6;

/** By plain etcdctl and the client that wrote all the time. Returns the members, and how many acknowledged writes are lost. */
export async function judge(lab: TestLab): Promise<{ members: readonly string[]; lost: number; hashesEqual: boolean }> {
  // It ends with 4 if writes are lost.
  const { voters, lost, hashesEqual } = JSON.parse((await lab.lab('writer', 'check', '--json')).stdout);
  await untilWell(lab, voters);
  return { members: await memberList(lab, voters[0]), lost, hashesEqual };
}

export const fault = async (lab: TestLab, ...words: string[]) => succeeded(await lab.lab('fault', ...words));

/** In a login shell with etcd's environment module. A status other than 0 is part of many a fault. */
export const on = async (lab: TestLab, host: string, script: string): Promise<string> =>
  (await lab.exec(host, ['bash', '-lc', `module load etcd; ${script}`])).stdout;
