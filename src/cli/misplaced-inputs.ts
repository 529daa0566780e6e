import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { shellCommand } from '../core/manual-steps.ts';
import { visibleLine } from '../core/visible.ts';
import type { Io } from '../io/io.ts';
import { playbookPath } from '../io/playbook-paths.ts';
import { readText } from '../io/text-file.ts';
import type { Param } from '../language/analysis/checked-play.ts';
import { namesNodes } from '../language/schemas/param-schema.ts';
import { loadPlaybook } from '../project/playbook.ts';

/** A `run` or `plan` command line, split into its parts. */
interface Words {
  readonly playbooks: readonly string[];
  /** The options that the command accepts, with their values, except for inputs. */
  readonly options: readonly string[];
  /** The values of `-e`, and all words that the command does not recognize. */
  readonly others: readonly string[];
  /** True if any word in `others` is not preceded by `-e`. */
  readonly hasStrays: boolean;
}

/**
 * Detects a command line in which an input lacks its `-e` (`nodes=…`, `--nodes …`, or just the node names) or has
 * unquoted spaces. Returns an error message with the corrected command line, or undefined if there is no such mistake.
 */
export async function misplacedInputs(
  io: Io,
  top: CommandUnknownOpts,
  [verb, ...argv]: readonly string[],
): Promise<string | undefined> {
  const command = top.commands.find(one => one.name() === verb && (verb === 'run' || verb === 'plan'));
  if (!command) return undefined;
  const { playbooks, options, others, hasStrays } = takeApart(io, command, argv);
  if (!hasStrays) return undefined;
  const loaded = await Promise.all(playbooks.map(name => loadPlaybook(io, name)));
  const params = loaded.flatMap(({ value }) => value?.plays ?? []).flatMap(play => play.params);
  const inputs = inputsIn(others, params);
  if (!inputs || playbooks.length === 0) return undefined;
  const given = [...inputs].flatMap(([name, text]) => {
    const isPublic = params.some(param => param.name === name && !param.secret);
    return ['-e', `${name}=${isPublic ? text : '…'}`];
  });
  const meant = shellCommand(['quorate', command.name(), ...playbooks, ...given, ...options]);
  return `error: an input of the playbook is given as one word, -e NAME=VALUE\n  → ${visibleLine(meant)}\n`;
}

function takeApart(io: Io, command: CommandUnknownOpts, argv: readonly string[]): Words {
  const rest = [...argv];
  const playbooks: string[] = [];
  const options: string[] = [];
  const others: string[] = [];
  let hasStrays = false;
  const isPlaybook = (word: string): boolean =>
    /^[^-=][^=]*\.ya?ml$/.test(word) || readText(io)(playbookPath(io, word)) !== undefined;
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [flag] = word.split('=');
    const known = command.options.find(({ short, long }) => flag === short || flag === long);
    const takesValue = known ? known.required : /^--\w/.test(word) && !rest[0]?.startsWith('-');
    const value = takesValue && word === flag ? rest.splice(0, 1) : [];
    if (known?.short === '-e' && /^\w+=/.test(value.join())) others.push(...value);
    else if (known) options.push(word, ...value);
    else if (isPlaybook(word)) playbooks.push(word);
    else {
      others.push(word, ...value);
      hasStrays = true;
    }
  }
  return { playbooks, options, others, hasStrays };
}

/**
 * Parses stray words into input values by name; undefined if a word fits no input. An unnamed word continues a list of
 * nodes, or is the value of the only required input.
 */
function inputsIn(words: readonly string[], params: readonly Param[]): ReadonlyMap<string, string> | undefined {
  const inputs = new Map<string, string>();
  const required = params.filter(param => !param.default && !words.some(word => word.startsWith(`${param.name}=`)));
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
