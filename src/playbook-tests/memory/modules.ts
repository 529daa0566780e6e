// Adapts the modules of a tested playbook. A task that the test answers gets that answer; any other runs the real module.
import { Failure } from '../../core/failure.ts';
import type { Host, Probe, ReadCommand } from '../../core/host.ts';
import type { ActModule, ConvergeModule, Module, ObserveModule } from '../../core/module.ts';
import type { Json } from '../../core/value.ts';
import { readCommand } from '../../host/read-command.ts';
import type { WrittenStub } from '../schema.ts';
import { ANSWERED, FORESEEN, IS_ANSWERED, type Marking, markedHost, markedProbe } from './markers.ts';
import type { Params, Stubs } from './stubs.ts';

type Given = Parameters<ActModule['apply']>[1];

const COMMAND_MODULES: ReadonlySet<string> = new Set(['command', 'shell', 'raw', 'script']);
/** The parameters of other modules that hold a command of the playbook's author. */
const COMMAND_PARAMS = ['validate', 'reboot_command', 'test_command'];
/** The parameters by which a suggested answer is limited to one task. */
const SUBJECTS = ['dest', 'path', 'name', 'port', 'cmd'];
/** The ports of sshd and etcd, of which the model knows whether they are open. */
const KNOWN_PORTS: readonly unknown[] = [22, 2379, 2380];
/** The state of a `converge` module whose task is answered. */
const ANSWERED_STATE = { isAnswered: true };

/** Adapts a built-in or custom module. */
export function testedModule(module: Module, answers: Stubs): Module {
  const isAnswered = async (probe: Probe, given: Given): Promise<boolean> =>
    answers.hasModule(module.name) && (await probe.read(question(IS_ANSWERED, module, given))).code === 0;
  switch (module.kind) {
    case 'control':
      return module;
    case 'observe':
      return testedObserve(module, isAnswered, answers);
    case 'act':
      return testedAct(module, isAnswered);
    case 'converge':
      return testedConverge(module, isAnswered);
  }
}

/** Adapts a module of Ansible, which never runs. The risks of an action stay, so the guards still judge it. */
export function stubbedModule(module: Module): Module {
  const always = async (): Promise<boolean> => true;
  if (module.kind === 'act')
    return {
      ...testedAct(module, always),
      foresee: (probe: Probe, given: Given) => foreseeAnswer(module, probe, given),
    };
  return module.kind === 'observe'
    ? { ...module, observe: (probe: Probe, given: Given) => readAnswer(module, probe, given) }
    : module;
}

type IsAnswered = (probe: Probe, given: Given) => Promise<boolean>;

function testedObserve(module: ObserveModule, isAnswered: IsAnswered, answers: Stubs): ObserveModule {
  return {
    ...module,
    async observe(probe, given) {
      if (await isAnswered(probe, given)) return await readAnswer(module, probe, given);
      try {
        return await module.observe(markedProbe(probe, markingOf(module, given)), given);
      } catch (error) {
        const { port } = paramsOf(given);
        const hasTimedOut = error instanceof Failure && error.code === 'timed-out';
        if (hasTimedOut && module.name === 'wait_for' && port !== undefined && !KNOWN_PORTS.includes(port))
          answers.doubt ??= { text: `the module wait_for with the port ${port}`, example: exampleFor(module, given) };
        throw error;
      }
    },
  };
}

function testedAct(module: ActModule, isAnswered: IsAnswered): ActModule {
  const real = async (probe: Probe, given: Given): Promise<Probe | undefined> =>
    (await isAnswered(probe, given)) ? undefined : markedProbe(probe, markingOf(module, given));
  return {
    ...module,
    async done(probe, given) {
      const marked = module.done && (await real(probe, given));
      return marked && (await module.done?.(marked, given));
    },
    async foresee(probe, given, isAsked) {
      const marked = module.foresee && (await real(probe, given));
      return marked && (await module.foresee?.(marked, given, isAsked));
    },
    async apply(host, given) {
      if (await isAnswered(host, given)) return await runAnswer(module, host, given);
      return await module.apply(markedHost(host, markingOf(module, given)), given);
    },
  };
}

/** An answered task always differs at first, so that its answer is used once, as a change of unknown effect. */
function testedConverge(module: ConvergeModule, isAnswered: IsAnswered): ConvergeModule {
  const { name } = module;
  return {
    ...module,
    async observe(probe, given, applied) {
      if (!(await isAnswered(probe, given)))
        return await module.observe(markedProbe(probe, markingOf(module, given)), given, applied);
      if (applied !== undefined) return { kind: 'same', state: ANSWERED_STATE, result: blankOf(module.returns) };
      return { kind: 'differs', state: ANSWERED_STATE, changes: [{ what: name }] };
    },
    risks: (given, state) =>
      state === ANSWERED_STATE ? [{ kind: 'opaque', command: name }] : module.risks(given, state),
    byHand: (given, place, state) => (state === ANSWERED_STATE ? [] : (module.byHand?.(given, place, state) ?? [])),
    async apply(host, given, state) {
      if (state === ANSWERED_STATE) return await runAnswer(module, host, given);
      return await module.apply(markedHost(host, markingOf(module, given)), given, state);
    },
  };
}

const paramsOf = (given: Given): Params => JSON.parse(JSON.stringify(given));

function question(marker: string, { name }: Module, given: Given): ReadCommand {
  return { ...readCommand(['true'], { input: JSON.stringify(given) }), argv: [marker, name] };
}

async function readAnswer(module: Module, probe: Probe, given: Given): Promise<Params> {
  return resultFrom(module, (await probe.read(question(ANSWERED, module, given))).stdout);
}

/** An answer without a change is also that of the module's check mode. Any other is left to the task's own run. */
async function foreseeAnswer(module: ActModule, probe: Probe, given: Given): Promise<Params | undefined> {
  if (!module.foreseesExactly?.(given)) return undefined;
  const { stdout } = await probe.read(question(FORESEEN, module, given));
  return stdout === '' ? undefined : resultFrom(module, stdout);
}

async function runAnswer(module: Module, host: Host, given: Given): Promise<Params> {
  const { stdout } = await host.run([ANSWERED, module.name], { input: JSON.stringify(given) });
  return { changed: false, ...resultFrom(module, stdout) };
}

function resultFrom({ name, returns }: Module, output: string): Params {
  const result: Params = { ...blankOf(returns), ...JSON.parse(output) };
  if (result.failed !== true) return result;
  throw new Failure('task-failed', `${name} failed${result.msg ? `: ${result.msg}` : ''}`, { result });
}

interface Shape {
  readonly type?: unknown;
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Shape>>;
}

const BLANKS: Readonly<Record<string, Json>> = { string: '', integer: 0, number: 0, boolean: false, array: [] };

/** Returns a result with empty values in all fields that the module always returns. */
function blankOf({ required = [], properties = {} }: Shape): Params {
  const blank = (shape: Shape = {}): Json =>
    shape.type === 'object' ? blankOf(shape) : (BLANKS[String(shape.type)] ?? null);
  return Object.fromEntries(required.map(name => [name, blank(properties[name])]));
}

function exampleFor({ name, kind }: Module, given: Given): WrittenStub {
  const params = paramsOf(given);
  const subject = SUBJECTS.find(key => params[key] !== undefined);
  const example = { module: name, ...(subject && { params: { [subject]: params[subject] ?? null } }) };
  return { ...example, result: kind === 'observe' ? {} : { changed: true } };
}

/** Tells the commands that the author has written from those that the module makes up. */
function markingOf(module: Module, given: Given): Marking {
  if (module.file !== undefined) return () => ({ isTyped: true });
  const suggestion = exampleFor(module, given);
  if (COMMAND_MODULES.has(module.name))
    return (_, isRead) => ({ isTyped: true, suggestion: isRead || module.name === 'script' ? suggestion : undefined });
  const params = paramsOf(given);
  const programs = COMMAND_PARAMS.flatMap(key => String(params[key] ?? '').match(/[^\s'"]+/) ?? []);
  return ([program = ''], isRead) =>
    !isRead && programs.includes(program) ? { isTyped: true } : { isTyped: false, suggestion };
}
