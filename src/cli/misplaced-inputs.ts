import type { CommanderError, CommandUnknownOpts } from '@commander-js/extra-typings';
import { shellCommand } from '../core/manual-steps.ts';
import { visibleLine } from '../core/visible.ts';
import type { Param } from '../language/analysis/params.ts';
import { namesNodes } from '../language/schemas/param-schema.ts';
import type { Io } from './io.ts';
import { loadPlaybook } from './load/playbook.ts';

/** A command line of `run` or `plan`, taken apart. */
interface Words {
  readonly playbook: string | undefined;
  /** Those that the command knows, with their values, except for inputs. */
  readonly options: readonly string[];
  /** What follows `-e`, and all that the command does not know. */
  readonly others: readonly string[];
}

/**
 * For a command line that was refused because an input lacks its `-e` (`nodes=…`, `--nodes …`, or just the nodes), or has
 * unquoted spaces: returns the error, with the line as it was meant. Undefined if the mistake is another one.
 */
export async function misplacedInputs(
  io: Io,
  top: CommandUnknownOpts,
  [verb, ...argv]: readonly string[],
  { code }: CommanderError,
): Promise<string | undefined> {
  const command = top.commands.find(one => one.name() === verb && (verb === 'run' || verb === 'plan'));
  if (!command || (code !== 'commander.excessArguments' && code !== 'commander.unknownOption')) return undefined;
  const { playbook, options, others } = takeApart(command, argv);
  if (playbook === undefined) return undefined;
  const { value } = await loadPlaybook(io, playbook);
  const params = value?.plays.flatMap(play => play.params) ?? [];
  const inputs = inputsIn(others, params);
  if (!inputs) return undefined;
  const given = [...inputs].flatMap(([name, text]) => {
    const isPublic = params.some(param => param.name === name && !param.secret);
    return ['-e', `${name}=${isPublic ? text : '…'}`];
  });
  const meant = shellCommand(['quorate', command.name(), playbook, ...given, ...options]);
  return `error: an input of the playbook is given as one word, -e NAME=VALUE\n  → ${visibleLine(meant)}\n`;
}

function takeApart(command: CommandUnknownOpts, argv: readonly string[]): Words {
  const rest = [...argv];
  const options: string[] = [];
  const others: string[] = [];
  let playbook: string | undefined;
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [flag] = word.split('=');
    const known = command.options.find(({ short, long }) => flag === short || flag === long);
    const value = known?.required && word === flag ? rest.splice(0, 1) : [];
    if (known?.short === '-e' && /^\w+=/.test(value.join())) others.push(...value);
    else if (known) options.push(word, ...value);
    else if (playbook === undefined && !/^-|=/.test(word)) playbook = word;
    else others.push(word);
  }
  return { playbook, options, others };
}

/** Values by name; undefined if a word can't be placed. A word without a name continues nodes, or is the only required input. */
function inputsIn(words: readonly string[], params: readonly Param[]): ReadonlyMap<string, string> | undefined {
  const inputs = new Map<string, string>();
  const required = params.filter(param => !param.default);
  let name = required.length === 1 ? required[0]?.name : undefined;
  for (const word of words) {
    const [, dashes, written, text = ''] = /^(--)?([\w-]+)(?:=(.*))?$/s.exec(word) ?? [];
    const hasName = written !== undefined && (dashes !== undefined || word.includes('='));
    if (hasName) name = written.replaceAll('-', '_');
    const param = params.find(one => one.name === name);
    const isKnown = param !== undefined || (hasName && dashes === undefined);
    if (name === undefined || !isKnown || (!hasName && word.startsWith('-'))) return undefined;
    const before = inputs.get(name) ?? '';
    if (before !== '' && !(param && namesNodes(param.schema))) return undefined;
    inputs.set(name, [before.replace(/,$/, ''), hasName ? text : word].filter(Boolean).join(','));
  }
  return inputs.size === 0 || [...inputs.values()].includes('') ? undefined : inputs;
}
