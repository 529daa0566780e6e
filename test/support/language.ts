import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { executionKey, type RunEvent, type StampedEvent } from '../../src/core/event.ts';
import type { Inventory, InventoryHost } from '../../src/core/inventory.ts';
import type { RecordedRun } from '../../src/core/recorded-run.ts';
import { validators } from '../../src/generated/validators.js';
import { openConnection } from '../../src/host/transports/open.ts';
import type { Io } from '../../src/io/io.ts';
import { readInventory } from '../../src/language/inventory/inventory.ts';
import { varsBeside } from '../../src/language/inventory/vars-beside.ts';
import { Findings } from '../../src/language/syntax/findings.ts';
import { varsFolders } from '../../src/project/inventory/vars-folders.ts';
import { planFrom } from '../../src/project/plan.ts';
import { runDeps } from '../../src/project/run/run-deps.ts';
import { createEventSink } from '../../src/runner/journal/event-sink.ts';
import { recordedRunOf } from '../../src/runner/journal/recorded-run.ts';
import { shownEvent } from '../../src/runner/journal/user-values.ts';
import { run } from '../../src/runner/run.ts';
import { realClock } from './real-clock.ts';

/** The inventory of a case that has no inventory.yml. */
const HOSTS = 'nodes:\n  hosts:\n    node[001:003]: { connection: local }\n';

/** Overrides the connection settings of the hosts whose names begin with `node`. */
interface Transport {
  readonly host?: InventoryHost;
  readonly sshArgs?: readonly string[];
}

/**
 * Runs the folder's `playbook.yml` on real shells, with the arguments in `options.txt`, and returns a line for each
 * event. The host variable `scratch` names a temporary directory for this run.
 */
export async function runLanguageCase(folder: string, transport: Transport = {}): Promise<string> {
  return await inScratch(async scratch => {
    const { found, events } = await play(folder, scratch, transport);
    const lines = [...found, ...events.flatMap(lineOf)];
    return `${lines.join('\n')}\n`.replaceAll(scratch, 'SCRATCH').replaceAll(basename(scratch), 'RUN');
  });
}

/**
 * Runs a case, and then resumes it as if it had been killed after each execution of a task. Returns the outcomes of the
 * whole run and of each resume. Recalled executions keep their earlier outcome.
 */
export async function resumeAfterEachTask(folder: string): Promise<{ whole: Outcomes; resumed: readonly Outcomes[] }> {
  return await inScratch(async scratch => {
    const { events } = await play(folder, scratch, {});
    const resumed: Outcomes[] = [];
    for (const [i, { type }] of events.entries()) {
      if (type !== 'ended') continue;
      const before = events.slice(0, i + 1);
      const again = await play(folder, scratch, {}, recordedRunOf(before));
      resumed.push(endsOf([...before, ...again.events]));
    }
    return { whole: endsOf(events), resumed };
  });
}

/** The status and the message of each execution. */
type Outcomes = Readonly<Record<string, string>>;

function endsOf(events: readonly StampedEvent[]): Outcomes {
  const ends = events.flatMap((event): [string, string][] =>
    event.type === 'ended' ? [[executionKey(event.where), `${event.status} ${event.text ?? ''}`]] : [],
  );
  return Object.fromEntries(ends);
}

async function inScratch<T>(work: (scratch: string) => Promise<T>): Promise<T> {
  const scratch = await mkdtemp(join(tmpdir(), 'quorate-language-'));
  try {
    return await work(scratch);
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}

/** Returns the diagnostics from before the run, and the run's events. */
async function play(folder: string, scratch: string, transport: Transport, recall?: RecordedRun) {
  const words = (await readFile(join(folder, 'options.txt'), 'utf8').catch(() => '')).split(/\s+/).filter(Boolean);
  const output: string[] = [];
  const io = ioAt(folder, output);
  const inventory = await inventoryOf(folder, scratch, transport);
  const values = Object.fromEntries(after(words, '-e').map(one => one.split('=')));
  const options = { tags: after(words, '--tags'), skipTags: after(words, '--skip-tags') };
  const inputs = { value: { source: { name: '-e', text: '' }, values }, diagnostics: [] };
  const loaded = await planFrom(io, 'playbook.yml', options, { value: inventory, diagnostics: [] }, inputs);
  const planned = typeof loaded === 'number' ? undefined : loaded;
  const found = output.join('').split('\n').filter(Boolean);
  const events: StampedEvent[] = [];
  if (!planned) return { found, events };
  const eventSink = createEventSink(realClock, undefined, [{ event: event => events.push(shownEvent(event, true)) }]);
  const deps = runDeps(io, {
    ...planned,
    id: `language-${process.pid}-${scratch.slice(-6)}`,
    eventSink,
    interrupts: io.catchInterrupts(),
    prompts: {},
    options: { check: words.includes('--check'), forks: Number(after(words, '--forks')[0] ?? 1) },
    suggestions: { again: 'quorate run playbook.yml', details: 'quorate runs show r1' },
    ...(recall ? { recordedRun: recall } : {}),
  });
  const connect = (host: InventoryHost, signal: AbortSignal) =>
    openConnection(host, deps.run, {
      clock: realClock,
      environment: io.env,
      signal,
      ...(transport.sshArgs ? { sshArgs: transport.sshArgs } : {}),
    });
  await run(planned.plan, { ...deps, options: { ...deps.options, verbose: 1 }, connect });
  await eventSink.close();
  return { found, events };
}

function after(words: readonly string[], option: string): readonly string[] {
  return words.flatMap((word, i) => (word === option ? [words[i + 1] ?? ''] : []));
}

/** Formats an event for the expected output of a case. */
function lineOf(event: RunEvent): readonly string[] {
  switch (event.type) {
    case 'play-started':
      return [`play ${event.name}: ${event.hosts.join(' ')}`];
    case 'include-entered':
      return [`  enters ${[event.name, ...event.within].join(', ')}`];
    case 'ended': {
      const { where, status, changes, text, error, notified = [] } = event;
      // A job with `poll: 0` ends at an unpredictable time.
      if (where.item?.includes('@')) return [];
      const at = where.on === where.host ? where.host : `${where.host} on ${where.on}`;
      const round = [...where.within, ...(where.item === undefined ? [] : [where.item])];
      const name = [where.name, ...round].join(', ');
      const wakes = notified.length > 0 ? `, wakes ${notified.join(', ')}` : '';
      const changeTexts = changes.map(
        ({ what, before, after }) => `${what}${(before ?? after) ? ` ${before ?? ''} → ${after ?? ''}` : ''}`,
      );
      const words = [...changeTexts, text, error && `${error.code}: ${error.message}`].flatMap(one => one ?? []);
      return [`  ${name} | ${at}: ${status}${wakes}${words.length > 0 ? ` | ${words.join(' | ')}` : ''}`];
    }
    case 'warning':
      return [`warning: ${event.message}`];
    case 'run-ended':
      return [`ends ${event.outcome}${event.error ? ` | ${event.error.code}` : ''}`];
    default:
      return [];
  }
}

async function inventoryOf(folder: string, scratch: string, { host: by }: Transport): Promise<Inventory> {
  const name = 'inventory.yml';
  const text = await readFile(join(folder, name), 'utf8').catch(() => HOSTS);
  const given = varsBeside('.', 'playbook', varsFolders(ioAt(folder, [])), new Findings());
  const { value, diagnostics } = readInventory({ name, text }, validators.inventory, given);
  if (!value) throw new Error(`${folder}/${name}: ${diagnostics.map(d => d.message).join('; ')}`);
  const hosts = [...value.hosts.values()].map((host): [string, InventoryHost] => [
    host.name,
    { ...host, ...(by && host.name.startsWith('node') && { ...by, name: host.name }), vars: { ...host.vars, scratch } },
  ]);
  return { ...value, hosts: new Map(hosts) };
}

function ioAt(cwd: string, output: string[]): Io {
  const terminal = { isTTY: false, columns: 80, write: (text: string) => void output.push(text) };
  return {
    out: terminal,
    err: terminal,
    input: process.stdin,
    env: { PATH: process.env.PATH, HOME: cwd },
    cwd,
    packageRoot: process.cwd(),
    clock: realClock,
    user: 'tester',
    random: () => '00',
    catchInterrupts: () => ({ stop: new AbortController().signal, abort: new AbortController().signal }),
  };
}
