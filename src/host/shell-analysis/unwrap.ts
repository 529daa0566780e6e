import { withoutUndefined } from '../../core/without-undefined.ts';
import type { Hosts } from './effects.ts';
import { readHosts } from './hosts.ts';
import { type Options, readOptions } from './options.ts';
import { nameOf } from './programs.ts';
import { OPTIONS_BEFORE, WRAPPERS, type Wrapper } from './wrappers.ts';

/** The command that a wrapper runs, as an argv or a shell script. */
export interface WrappedCommand {
  readonly words?: readonly string[];
  readonly text?: string;
  readonly hosts?: Hosts;
  readonly folder?: string;
  /** True if the command runs on this host and its wrapper changes nothing itself. */
  readonly transparent: boolean;
}

/**
 * Returns the commands that a wrapper runs, or undefined if the program is not a wrapper or its options are not
 * understood. `given` returns the words on stdin, for programs such as xargs.
 */
export function unwrap(
  words: readonly string[],
  given: () => readonly string[],
): readonly WrappedCommand[] | undefined {
  const [path = '', ...args] = words;
  const program = nameOf(path);
  switch (program) {
    case 'find':
      return unwrapFind(args);
    case 'xargs':
      return unwrapXargs(args, given);
    case 'parallel':
      return unwrapParallel(args, given);
  }
  const found = wrapperOf(program, args);
  return found && unwrapByTable(found.wrapper, found.args);
}

function wrapperOf(program: string, args: readonly string[]) {
  if (Object.hasOwn(WRAPPERS, program)) {
    const wrapper = WRAPPERS[program];
    return wrapper && { wrapper, args };
  }
  const before = Object.hasOwn(OPTIONS_BEFORE, program) ? OPTIONS_BEFORE[program] : undefined;
  if (before === undefined) return undefined;
  const { operands } = readOptions(args, before, 'leading');
  for (const length of [1, 2]) {
    const wrapper = WRAPPERS[[program, ...operands.slice(0, length)].join(' ')];
    if (wrapper) return { wrapper, args: operands.slice(length) };
  }
  return undefined;
}

function unwrapByTable(wrapper: Wrapper, args: readonly string[]): readonly WrappedCommand[] | undefined {
  const { options, command = [], hosts, folder = [], gives, isShell, transparent = false, writes = [] } = wrapper;
  const operandCount = hosts === 'first' ? 1 : (wrapper.before ?? 0);
  const text = command.length === 0 ? undefined : lastValue(readOptions(args, options, 'anywhere'), command);
  const first = readOptions(args, options, 'leading');
  // Some wrappers accept more options after their operands, as in `ssh node001 -p 22 reboot`.
  const rest = operandCount === 0 ? first : readOptions(first.operands.slice(operandCount), options, 'leading');
  if (text === undefined && !(first.understood && rest.understood)) return undefined;
  const named = hosts === 'first' ? first.operands.slice(0, 1) : hosts?.flatMap(name => first.given.get(name) ?? []);
  const inside = lastValue(first, folder);
  // Options can hold commands of their own: `ssh -o ProxyCommand=…`.
  const hidden = [...first.given.values(), ...rest.given.values()]
    .flat()
    .filter(value => /command\s*[= ]/i.test(value));
  const place = {
    ...withoutUndefined({
      hosts: named && (named.length > 0 || gives === 'text') ? readHosts(named) : undefined,
      folder: inside,
    }),
    transparent:
      transparent && hidden.length === 0 && !writes.some(name => first.given.has(name) || rest.given.has(name)),
  };
  const others = hidden.map(value => ({ text: value.replace(/^.*?command\s*[= ]/i, ''), transparent: false }));
  if (text !== undefined) return [{ ...place, text }, ...others];
  if (rest.operands.length === 0) return isShell ? [{ ...place, words: ['sh'] }, ...others] : undefined;
  if (gives === 'text') return [{ ...place, text: rest.operands.join(' ') }, ...others];
  return [{ ...place, words: gives === 'arguments' ? ['sh', ...rest.operands] : rest.operands }, ...others];
}

function lastValue({ given }: Options, names: readonly string[]): string | undefined {
  return names.flatMap(name => given.get(name) ?? []).at(-1);
}

/** Matches the tests by which `find` selects some of the files below its starting paths. */
const FIND_TEST =
  /^-(i?(name|path|wholename|regex|lname)|[acm](time|min|newer)|newer\w*|size|type|empty|user|group|nouser|perm)$/;

/** The actions of `find` apply to all of its starting paths, unless a test selects files whose names only the host knows. */
function unwrapFind(args: readonly string[]): readonly WrappedCommand[] | undefined {
  const first = args.findIndex(word => /^[-(!]/.test(word) && !/^-[HLP]$/.test(word));
  const roots = args.slice(0, first < 0 ? undefined : first).filter(word => !word.startsWith('-'));
  const isFiltered = args.some(word => FIND_TEST.test(word));
  const below = (roots.length === 0 ? ['.'] : roots).map(root => (isFiltered ? `${root}/FOUND` : root));
  const found: WrappedCommand[] = [];
  for (const [at, word] of args.entries()) {
    if (word === '-delete') found.push({ words: ['rm', ...below], transparent: false });
    if (/^-(fprint|fprint0|fls|fprintf)$/.test(word))
      found.push({ words: ['tee', args[at + 1] ?? ''], transparent: false });
    if (!/^-(exec|execdir|ok|okdir)$/.test(word)) continue;
    const rest = args.slice(at + 1);
    const end = rest.findIndex((one, i) => one === ';' || (one === '+' && rest[i - 1] === '{}'));
    const command = rest.slice(0, end < 0 ? undefined : end);
    found.push({ words: withArguments(command, below), transparent: true });
  }
  // All other expressions of `find` are read-only.
  return found.length > 0 ? found : [{ words: ['ls', ...below], transparent: true }];
}

const XARGS = `-0 --null -a: --arg-file: -d: --delimiter: -E: -e? --eof? -I: -i? --replace? -L: -l? --max-lines? -n: --max-args: -o --open-tty
  -P: --max-procs: -p --interactive --process-slot-var: -r --no-run-if-empty -s: --max-chars: -t --verbose -x --exit`;

function unwrapXargs(args: readonly string[], given: () => readonly string[]): readonly WrappedCommand[] | undefined {
  const options = readOptions(args, XARGS, 'leading');
  const { operands, understood } = options;
  if (!understood) return undefined;
  const name = lastValue(options, ['-I', '--replace', '-i']) ?? '{}';
  const command = operands.map(word => (word === name ? '{}' : word.replaceAll(name || '{}', '{}')));
  return [{ words: withArguments(command.length === 0 ? ['echo'] : command, given()), transparent: true }];
}

/** Extracts the command that GNU parallel runs, as in `parallel rm {} ::: a b`. */
function unwrapParallel(
  args: readonly string[],
  given: () => readonly string[],
): readonly WrappedCommand[] | undefined {
  const { operands, understood } = readOptions(
    args,
    '-j: --jobs: -k --keep-order -q --will-cite --halt: -0 -X -m --tag --bar -I:',
    'leading',
  );
  if (!understood) return undefined;
  const end = operands.findIndex(word => /^:::\+?$/.test(word));
  const values = end < 0 ? given() : operands.slice(end + 1);
  const command = operands.slice(0, end < 0 ? undefined : end);
  return [{ text: withArguments(command, values).join(' '), transparent: false }];
}

/** Substitutes the values for each `{}` in a command, or else appends them. */
function withArguments(command: readonly string[], values: readonly string[]): readonly string[] {
  const all = values.length === 1 ? (values[0] ?? '') : `{${values.join(',')}}`;
  return command.some(word => word.includes('{}'))
    ? command.map(word => word.replaceAll('{}', all))
    : [...command, ...values];
}
