import { type Classification, type Effect, type Hosts, restarts, type ServiceEffect } from './effects.ts';
import { isLocalhost } from './hosts.ts';
import { inputOf, pipeOf } from './pipes.ts';
import { shellCommandsOfCmsh } from './programs/cmsh.ts';
import { overwrite } from './programs/files.ts';
import { classifyCall, isSystemProgram, nameOf } from './programs.ts';
import { withReinstalls } from './reinstalls.ts';
import { readScript, type SimpleCommand } from './shell.ts';
import { isHarmlessVariable } from './shell-words.ts';
import { unwrap, type WrappedCommand } from './unwrap.ts';

/** The result of analysing a command line without running it. */
export interface CommandLine {
  /** The commands that finally run, without their wrappers. For `sudo sh -c 'a; b'`, they are `a` and `b`. */
  readonly commands: readonly (readonly string[])[];
  /** The effects on an etcd cluster, in order. */
  readonly effects: readonly Effect[];
  /** True if the whole line is understood and is read-only. */
  readonly isReadOnly: boolean;
  /** True if part of the line is known to make a change. */
  readonly changes: boolean;
  /** True if the line may affect a cluster in ways that its text does not reveal. */
  readonly opaque: boolean;
  /** True if the line does nothing but read, and refresh what systemd knows of its units. */
  readonly onlyReloads: boolean;
}

type Environment = Readonly<Record<string, string>>;

interface Context {
  readonly environment?: Environment | undefined;
  readonly folder?: string | undefined;
  readonly hosts?: Hosts;
  readonly input?: string | undefined;
  /** Set if the command follows others in a pipeline. */
  readonly pipe?: SimpleCommand | undefined;
  /** Set if the command appears in the arguments of an unknown program. */
  readonly mentioned?: true;
  /** The number of wrappers and scripts that enclose the command. */
  readonly depth: number;
}

/** The nesting limit for wrappers such as `sudo ssh node001 bash -c …`. It is deeper than people write. */
const MAX_DEPTH = 12;

const NOTHING: CommandLine = {
  commands: [],
  effects: [],
  isReadOnly: true,
  changes: false,
  opaque: false,
  onlyReloads: true,
};
const UNKNOWN = { isReadOnly: false, opaque: true, onlyReloads: false };

/** Analyses an argv. Anything that cannot be understood counts as a possible change, never as read-only. */
export function readCommandLine(
  argv: readonly string[],
  place: Pick<Context, 'folder' | 'input' | 'environment'> = {},
): CommandLine {
  const read = readWords(argv, { ...place, depth: 0 });
  const provisions = read.effects.some(({ kind }) => kind === 'full-install' || kind === 'exposure');
  const line = { ...read, effects: withReinstalls(read.effects), opaque: read.opaque || provisions };
  return Object.keys(place.environment ?? {}).every(isHarmlessVariable) ? line : { ...line, isReadOnly: false };
}

/** Analyses a command as systemd and /proc show it: with its words joined, so that the script of a shell has no quotes. */
export const readJoinedWords = (command: string): CommandLine =>
  readCommandLine(['sh', '-c', command.replace(/^\S*sh -[a-z]{0,4}c /, '')]);

const SHELLS = /^(ba|da|z|k|a|mk)?sh$/;

function readWords(argv: readonly string[], context: Context): CommandLine {
  const first = argv.findIndex(word => !ASSIGNMENT.test(word));
  const assigned = assignmentsIn(argv.slice(0, first < 0 ? undefined : first));
  const words = first < 0 ? [] : argv.slice(first);
  const inside = { ...context, environment: { ...context.environment, ...assigned } };
  const line = words.length === 0 ? { ...NOTHING, commands: [argv] } : readProgram(words, inside);
  return Object.keys(assigned).every(isHarmlessVariable) ? line : { ...line, isReadOnly: false };
}

const ASSIGNMENT = /^[A-Za-z_]\w*\+?=/;

function assignmentsIn(words: readonly string[]): Environment {
  const assignments = words.filter(word => ASSIGNMENT.test(word));
  return Object.fromEntries(assignments.map(word => [word.split('=', 1)[0], word.slice(word.indexOf('=') + 1)]));
}

/** Returns the variables that are known after a command of a script. A file that it loads may replace any of them. */
function environmentAfter([program = '', ...args]: readonly string[], before: Environment = {}): Environment {
  if (program === 'export') return { ...before, ...assignmentsIn(args) };
  return ['.', 'source', 'module', 'eval', 'unset'].includes(program) ? {} : before;
}

function readProgram(words: readonly string[], context: Context): CommandLine {
  const [path = ''] = words;
  if (context.depth >= MAX_DEPTH) return { ...NOTHING, commands: [words], ...UNKNOWN };
  const inside = { ...context, depth: context.depth + 1 };
  // A program name with spaces is treated as a shell command embedded in another language, as in `os.system("systemctl
  // stop etcd")`.
  const isText = /\s/.test(path) && !/^[$`]/.test(path);
  const line = isText ? readText(path, inside) : (readWrapped(words, inside) ?? readCall(words, context));
  return isSystemProgram(path) ? line : { ...line, ...UNKNOWN };
}

/** Analyses the commands that a wrapper program runs. */
function readWrapped(words: readonly string[], context: Context): CommandLine | undefined {
  const [path = '', ...args] = words;
  if (SHELLS.test(nameOf(path))) return readShell(args, context);
  const { input, pipe } = context;
  const given = (): readonly string[] => input?.split(/\s+/).filter(Boolean) ?? [pipe ? pipeOf(pipe) : '$INPUT'];
  const inner = unwrap(words, given);
  if (!inner) return undefined;
  const line = mergeLines(inner.map(one => readInner(one, context)));
  // Remote commands are not listed as commands of this host.
  return inner.some(isRemote) ? { ...line, commands: [words] } : line;
}

function readCall(words: readonly string[], context: Context): CommandLine {
  const [path = '', ...args] = words;
  const { folder, input, environment } = context;
  const classification = classifyCall(path, { args, folder, input, environment });
  const line =
    classification === undefined ? opaqueLine(words, context) : classifiedLine(words, classification, context);
  if (nameOf(path) !== 'cmsh') return line;
  const inside = { ...context, input: undefined, depth: context.depth + 1 };
  const shellLines = shellCommandsOfCmsh({ args, input }).map(command => {
    const shellLine = readInner({ ...command, transparent: true }, inside);
    return isRemote(command) ? { ...shellLine, commands: [] } : shellLine;
  });
  return mergeLines([line, ...shellLines]);
}

function readInner({ words, text, hosts, folder, transparent }: WrappedCommand, context: Context): CommandLine {
  const remote = isRemote({ hosts });
  const homeFolder = remote ? { folder: '/root' } : {};
  const inside: Context = {
    ...context,
    ...(remote && hosts ? { hosts, environment: {} } : {}),
    // A remote command starts in its user's home directory.
    ...(folder === undefined ? homeFolder : { folder }),
  };
  const line = words ? readWords(words, inside) : readText(text ?? '', inside);
  return transparent ? line : { ...line, isReadOnly: false };
}

const isRemote = ({ hosts }: { readonly hosts?: Hosts | undefined }): boolean =>
  hosts !== undefined && !isLocalhost(hosts);

/** Analyses the script that a shell gets after `-c` or on stdin. Returns undefined if the script is unknown. */
function readShell(args: readonly string[], context: Context): CommandLine | undefined {
  const at = args.findIndex(word => /^-(?=\w*c)\w+$/.test(word));
  const others = args.slice(at + 1);
  // Skip any further shell options. `-o` also takes a value.
  while (/^[-+]\w|^--$/.test(others[0] ?? '')) others.splice(0, others[0] === '-o' ? 2 : 1);
  const [text, ...parameters] = others;
  if (at >= 0 && text !== undefined) return readText(text, context, parameters);
  const readsFile = args.some(word => !word.startsWith('-')) && !args.some(word => /^-\w*s/.test(word));
  if (readsFile) return undefined;
  return context.input === undefined ? undefined : readText(context.input, context);
}

function readText(text: string, context: Context, parameters: readonly string[] = []): CommandLine {
  const { input: outer, folder: start, pipe: _pipe, ...others } = context;
  const variables = Object.fromEntries(parameters.map((value, at) => [String(at), value]));
  const script = readScript(text, { variables, folder: start });
  let { environment } = context;
  const lines = script.commands.map(command => {
    const { words, writes, folder, pipedFrom } = command;
    const input = inputOf(command) ?? (pipedFrom ? undefined : outer);
    const inside: Context = {
      ...others,
      environment,
      folder,
      input,
      pipe: pipedFrom ? command : undefined,
    };
    const line = words.length === 0 ? NOTHING : readWords(words, inside);
    environment = environmentAfter(words, environment);
    const written = writes.map(path => readWrite(path, inside));
    const commands = writes.length > 0 && line.commands.length === 1 ? [[...words, '>', ...writes]] : line.commands;
    return mergeLines([{ ...line, commands }, ...written]);
  });
  const all = mergeLines(lines);
  return script.understood ? all : { ...all, ...UNKNOWN };
}

/** Analyses the effect of redirecting output to a file. */
function readWrite(path: string, context: Context): CommandLine {
  if (/^\/dev\/(null|stdout|stderr|tty|fd\/\d+)$/.test(path)) return NOTHING;
  const { folder } = context;
  const written = overwrite({ program: '>', args: [path], folder });
  return {
    ...classifiedLine([], path === '/proc/sysrq-trigger' ? restarts : (written ?? 'changes'), context),
    commands: [],
  };
}

function classifiedLine(
  words: readonly string[],
  classification: NonNullable<Classification>,
  { hosts }: Context,
): CommandLine {
  const commands = [words];
  if (typeof classification !== 'string') {
    const effects = classification.map(effect =>
      (effect.kind === 'service' || effect.kind === 'start' || effect.kind === 'unit') && hosts && !effect.hosts
        ? { ...effect, ...at(hosts) }
        : effect,
    );
    return { commands, effects, isReadOnly: false, changes: true, opaque: false, onlyReloads: false };
  }
  const isReadOnly = classification === 'read-only';
  const onlyReloads = isReadOnly || classification === 'reloads';
  return { commands, effects: [], isReadOnly, changes: !isReadOnly, opaque: classification === 'changes', onlyReloads };
}

/**
 * Builds the host fields of an effect. Several hosts count as affected at the same time, because the command does not
 * wait between them.
 */
const at = (hosts: Hosts): Pick<ServiceEffect, 'hosts' | 'together'> =>
  hosts.known && hosts.names.length === 1 ? { hosts } : { hosts, together: true };

/**
 * An unknown program may run commands from its arguments or stdin, as in `firejail systemctl stop etcd`. Their effects
 * are reported if they concern etcd.
 */
function opaqueLine(words: readonly string[], context: Context): CommandLine {
  const { input } = context;
  const candidates = [...words.slice(1), ...(input === undefined ? [] : [`${input}\n`])];
  const effects = context.mentioned ? [] : effectsIn(candidates, { ...context, mentioned: true });
  return { commands: [words], effects, changes: effects.length > 0, ...UNKNOWN };
}

const MAX_MENTIONS = 100;

function effectsIn(words: readonly string[], context: Context): readonly Effect[] {
  for (const [at, word] of words.slice(0, MAX_MENTIONS).entries()) {
    const line = /\s/.test(word) ? readText(word, context) : readWords(words.slice(at, at + MAX_MENTIONS), context);
    if (line.effects.length > 0 && /etcd/.test(line.commands.flat().join(' '))) return line.effects;
  }
  return [];
}

function mergeLines(lines: readonly CommandLine[]): CommandLine {
  return {
    commands: lines.flatMap(line => line.commands),
    effects: lines.flatMap(line => line.effects),
    isReadOnly: lines.every(line => line.isReadOnly),
    changes: lines.some(line => line.changes),
    opaque: lines.some(line => line.opaque),
    onlyReloads: lines.every(line => line.onlyReloads),
  };
}
