// Runs playbooks with the real language, runner and journal, on hosts whose whole state is the list of their changes.
// A process is "killed" by going back to the state that it had between two tasks.

import { hash } from 'node:crypto';
import { posix } from 'node:path';
import { hasErrors } from '../../../src/core/diagnostic.ts';
import type { StampedEvent } from '../../../src/core/event.ts';
import { Failure } from '../../../src/core/failure.ts';
import type { Out } from '../../../src/core/host.ts';
import { converge, type Module, observe } from '../../../src/core/module.ts';
import type { Plan } from '../../../src/core/plan.ts';
import { Type } from '../../../src/core/schema.ts';
import { paramsValidator } from '../../../src/core/validate.ts';
import type { Json } from '../../../src/core/value.ts';
import { readCommand } from '../../../src/host/read-command.ts';
import { analyzePlaybook } from '../../../src/language/analysis/analyze-playbook.ts';
import { resolve } from '../../../src/language/plan/resolve.ts';
import { machineOf } from '../../../src/project/machine.ts';
import { readOptions } from '../../../src/project/playbook.ts';
import { createEventSink } from '../../../src/runner/journal/event-sink.ts';
import { recordedRunOf } from '../../../src/runner/journal/recorded-run.ts';
import { startingAt } from '../../../src/runner/recovery/resume/starting-point.ts';
import { run } from '../../../src/runner/run.ts';
import type { RunOptions } from '../../../src/runner/run-deps.ts';
import { ioOf } from '../../support/memory-cluster/io.ts';
import { validatorsOf } from '../../support/playbook-world.ts';
import { fakeClock, world } from '../../support/world.ts';
import { SECRET } from './drawn-playbooks.ts';

const hosts = ['one', 'two', 'three'];
const about = { summary: 'A file.', description: '', examples: [], returns: Type.Object({ stdout: Type.String() }) };

const read = observe({
  ...about,
  name: 'read',
  foresees: false,
  params: Type.Object({ path: Type.String() }),
  observe: async (probe, { path }) => ({ stdout: (await probe.read(readCommand(['cat', path]))).stdout }),
});

const write = converge({
  ...about,
  name: 'write',
  guarded: false,
  params: Type.Object({ path: Type.String(), text: Type.String() }),
  async observe(probe, { path, text }) {
    const { stdout } = await probe.read(readCommand(['cat', path]));
    if (stdout === text) return { kind: 'same', state: null, result: { stdout } };
    return {
      kind: 'differs',
      state: null,
      changes: [{ what: path, before: stdout, after: text }],
      current: { stdout },
    };
  },
  risks: () => [],
  writes: ({ path }) => [path],
  apply: async (host, { path, text }) => void (await host.run(['/opt/write', text, path])),
  settleMs: () => 0,
});

/** A seeded stand-in for randomness, which goes on from one process to the next. */
let draws = 0;
const random = (bytes: number): string => hash('sha512', String(draws++)).slice(0, 2 * bytes);

const io = { ...ioOf(fakeClock(Date.UTC(2026, 0))), random, conventions: { settings: {} } };

/** A plan keeps the machine with which it was read, so that machine has to follow the trials. */
let currentState: State;
/** The command of a lookup is the name of a host, and prints its list. */
const machine = { ...machineOf(io), run: (host: string) => listOn(host, currentState.changes) };

const builtIn = readOptions(io);
const modules = new Map([...builtIn.modules, ['read', read], ['write', write]]);
const own = validatorsOf([read, write]);
const validators = {
  ...own,
  module: (name: string) => (builtIn.modules.has(name) ? builtIn.validators : own).module(name),
};

function validate(module: Module, params: Json): Json {
  const filled = structuredClone(params);
  const [error] = paramsValidator(module, validators)(filled);
  if (error) throw new Failure('invalid-value', `${module.name} ${error.message}`);
  return filled;
}

/** `files` has the data of site.yml and of the files that it includes. */
export async function planOf(files: Record<string, unknown>): Promise<Plan> {
  const { inventory } = world({ hosts }).deps;
  const readFile = (name: string): string | undefined => JSON.stringify(files[posix.normalize(name)]);
  const options = {
    ...readOptions(io),
    modules,
    validators,
    readFile,
    inventory,
    machine,
  };
  const found = await analyzePlaybook('site.yml', options);
  const inputs = { source: { name: '-e', text: '' }, values: {} };
  const selection = { tags: [], skip: [] };
  const plan = found.value && resolve(found.value, { inventory, inputs, limit: [], selection });
  const diagnostics = [...found.diagnostics, ...(plan?.diagnostics ?? [])];
  if (plan?.value && !hasErrors(diagnostics)) return plan.value;
  throw new Error(diagnostics.find(({ severity }) => severity === 'error')?.message);
}

/** All that a run has done so far. A change is a host, followed by the words of a command. */
export interface State {
  readonly changes: (readonly string[])[];
  readonly questions: string[];
  readonly journal: StampedEvent[];
}

export interface Trial extends State {
  /** The events of the last process as `-v` gets them, with the values that the journal lacks. */
  readonly shown: readonly StampedEvent[];
  readonly end: Extract<StampedEvent, { type: 'run-ended' }>;
  /** The states between two tasks, up to the first failure or undo, whose tasks a resume repeats by design. */
  readonly kills: readonly State[];
}

const copyOf = ({ changes, questions, journal }: State): State => ({
  changes: [...changes],
  questions: [...questions],
  journal: [...journal],
});

/** Each host has a list, from which `/opt/take TASK HOST ITEM` removes an item. */
function listOn(host: string, changes: State['changes']): string {
  const taken = changes.filter(([on, program]) => on === host && program === '/opt/take').map(change => change[4]);
  return ['x', 'y', 'z']
    .map(item => SECRET + item)
    .filter(item => !taken.includes(item))
    .join('\n');
}

function execute(host: string, argv: readonly string[], { changes }: State): Pick<Out, 'code' | 'stdout'> {
  const [program, first] = argv;
  if (program === 'cat')
    return { code: 0, stdout: changes.findLast(change => change[0] === host && change[3] === first)?.[2] ?? '' };
  if (program === '/opt/list') return { code: 0, stdout: listOn(host, changes) };
  if (program === '/opt/probe') return { code: 0, stdout: '' };
  if (argv[2]?.startsWith('# quorate: gather-facts')) return { code: 0, stdout: `\n== uname\nLinux\n${host}\n` };
  if (!program.startsWith('/opt/')) throw new Error(`unknown command: ${argv.join(' ')}`);
  const change = [host, ...argv];
  const repeats = changes.filter(other => other.join() === change.join()).length;
  changes.push(change);
  const fails = program === '/opt/broken' || (program === '/opt/flaky' && repeats === 0);
  return { code: fails ? 3 : 0, stdout: `${SECRET}${first}-${repeats}` };
}

/** `raw` and `shell` hand their command line to a shell. */
const withoutShell = (argv: readonly string[]): readonly string[] =>
  argv[1] === '-c' && argv[2].startsWith('/opt/') ? argv[2].trim().split(/ +/) : argv;

export interface TrialOptions extends Partial<RunOptions> {
  /** True if this command is to fail without an effect. */
  readonly fails?: (line: string, state: State) => boolean;
  /** True if Ctrl-C is pressed at this event. */
  readonly interrupts?: (event: StampedEvent) => boolean;
}

/** Runs a plan, or resumes it from a state that has a journal. */
export async function trial(
  plan: Plan,
  from?: State,
  { fails, interrupts, ...options }: TrialOptions = {},
): Promise<Trial> {
  const state = copyOf(from ?? { changes: [], questions: [], journal: [] });
  const kills: State[] = [];
  let hasFailed = false;
  const recorded = state.journal.length > 0 ? recordedRunOf(JSON.parse(JSON.stringify(state.journal))) : undefined;
  const { deps, clock, stop } = world({
    hosts,
    options,
    recordedRun: recorded && startingAt(recorded, plan, options),
    validate,
    async execute(host, job) {
      const argv = withoutShell(job.argv);
      const out = fails?.([host, ...argv].join(' '), state) ? { code: 9, stdout: '' } : execute(host, argv, state);
      return { ...out, stderr: '', durationMs: 1 };
    },
    answer: () => true,
    prompt: question => {
      state.questions.push(question);
      return 'yes';
    },
  });
  const event = (next: StampedEvent): void => {
    hasFailed ||=
      (next.type === 'ended' && next.status === 'failed') || (next.type === 'undo' && next.stage === 'started');
    if (next.type === 'task-started' && !hasFailed) kills.push(copyOf(state));
    state.journal.push(next);
    if (interrupts?.(next)) stop.abort();
  };
  const shown: StampedEvent[] = [];
  const { emit, hide, mask } = createEventSink(
    clock,
    { event },
    [{ event: one => shown.push(one) }],
    state.journal.length,
  );
  currentState = state;
  await run(plan, { ...deps, emit, hide, mask, machine, resume: 'quorate resume r1' });
  return { ...state, shown, kills, end: state.journal.findLast(last => last.type === 'run-ended') };
}

export const isUndecided = ({ end }: Trial): boolean => end.error?.code === 'outcome-unknown';

/** Returns the tasks that the advice of a stopped resume repeats. */
export const tasksToRepeat = ({ end }: Trial): readonly string[] =>
  [...end.error.hint.matchAll(/--repeat (p\d[\w.]+)/g)].map(([, task]) => task);
