// One run of 1,000 tasks on 100 hosts: its memory, its output, and the share of a core that each view takes. The views are measured
// afterwards, on the events of the journal and with their times.
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { plainView } from '../src/cli/output/plain.ts';
import { terminalView } from '../src/cli/output/terminal/terminal.ts';
import { withVisibleEvents } from '../src/cli/output/text/visible-events.ts';
import type { StampedEvent, View } from '../src/core/event.ts';
import type { Clock } from '../src/core/host.ts';
import { JOURNAL_FILE } from '../src/runner/journal/format.ts';
import { readJournal } from '../src/runner/journal/read.ts';
import { ManualClock } from '../test/support/manual-clock.ts';
import { startSite } from '../test/support/site.ts';
import { printHead, printRow } from './compare-times.ts';
import { echoes, waysToRun } from './run.ts';

const TASKS = 1_000;
const HOSTS = 100;
const FRAME_MS = 80;

const views: Readonly<Record<string, (clock: Clock) => View>> = {
  log: () => plainView(() => {}),
  terminal: clock => terminalView({ columns: 120, write: () => {} }, { colour: true, clock }),
};

export async function measureLongRun(scratch: string): Promise<void> {
  await using site = await startSite({ nodes: HOSTS, gateways: 0 });
  const [program, ...args] = waysToRun(echoes(TASKS, HOSTS), site, scratch).quorate;
  const running = execa(program, args);
  printHead(`${TASKS} tasks × ${HOSTS} hosts`, '');
  let tasks = 0;
  for await (const line of running) {
    if (!/^\S+ task /.test(line)) continue;
    tasks += 1;
    if (tasks % (TASKS / 4) === 0) printRow(`memory at task ${tasks}`, megabytes(memoryOfChild(running.pid)));
  }
  const { durationMs, stdout } = await running;
  const state = join(scratch, 'state');
  const run = readdirSync(join(state, 'runs')).sort().at(-1) ?? '';
  printRow('time', `${Math.round(durationMs / 1000)} s`);
  printRow('log', `${stdout.split('\n').length} lines`);
  printRow('journal', megabytes(statSync(join(state, 'runs', run, JOURNAL_FILE)).size));
  const { events } = await readJournal(state, run);
  for (const [name, create] of Object.entries(views))
    printRow(`${name} view`, `${((100 * (await processorMs(create, events))) / durationMs).toFixed(1)} % of a core`);
}

async function processorMs(create: (clock: Clock) => View, events: readonly StampedEvent[]): Promise<number> {
  const clock = new ManualClock(0);
  const view = withVisibleEvents(create(clock));
  const before = process.cpuUsage();
  for (const event of events) {
    if (event.atMs - clock.now() >= FRAME_MS) {
      await clock.advance(event.atMs - clock.now());
    }
    view.event(event);
  }
  await view.close?.();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

/** Resident bytes of quorate, which is the only child of the process that entered the site. */
function memoryOfChild(parent: number | undefined): number {
  const pid = readFileSync(`/proc/${parent}/task/${parent}/children`, 'utf8').trim();
  return 1024 * Number(/^VmRSS:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
}

const megabytes = (bytes: number): string => `${Math.round(bytes / 1e6)} MB`;
