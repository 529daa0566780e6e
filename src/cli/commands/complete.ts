import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { risks } from '../../core/risk-names.ts';
import { exit, type Io } from '../../io/io.ts';
import { shippedNames } from '../../io/playbook-paths.ts';

/** Possible completions: words with their descriptions, and whether file names are possible too. */
interface Offer {
  readonly words: readonly (readonly [word: string, about: string])[];
  readonly files?: true;
}

const nothing: Offer = { words: [] };
const files: Offer = { words: [], files: true };
const named = (words: readonly string[]): Offer => ({ words: words.map(word => [word, '']) });

/**
 * Implements `quorate complete -- WORD…`, which the scripts of `quorate completion` call. It prints the completions of
 * the last word, one per line, with a tab and a description, and the line `:files` if file names are possible. `top` is
 * the real command line, so that the completions are always up to date.
 */
export async function completeCommand(io: Io, top: CommandUnknownOpts, words: readonly string[]): Promise<number> {
  const last = words.at(-1) ?? '';
  const offer = await offerFor(io, top, words.slice(0, -1), last);
  const fitting = offer.words.filter(([word]) => word.startsWith(last));
  for (const [word, about] of fitting) io.out.write(`${word}\t${about.split('\n')[0] ?? ''}\n`);
  if (offer.files) io.out.write(':files\n');
  return exit.done;
}

async function offerFor(io: Io, top: CommandUnknownOpts, before: readonly string[], last: string): Promise<Offer> {
  const { command, given, option } = placeAfter(top, before);
  if (command.name() === 'lab') {
    // `lab` has its own command line, which parses the words after its name.
    const { labProgram } = await import('./lab.ts');
    const { lab } = labProgram(io, new AbortController().signal);
    return offerFor(io, lab, before.slice(before.indexOf('lab') + 1), last);
  }
  if (option) {
    if (option.argChoices) return named(option.argChoices);
    if (option.long === '--allow') return risksAfter(last);
    if (option.long === '--extra-vars' && command.name() !== 'resume') {
      const { inputsOf } = await import('../../reference/input-names.ts');
      const inputs = given[0] === undefined ? [] : await inputsOf(io, given[0]);
      return { words: inputs.map(({ name, description = '' }) => [`${name}=`, description]) };
    }
    return /<(file|folder|path)>/.test(option.flags) ? files : nothing;
  }
  if (last.startsWith('-')) {
    const options = command.createHelp().visibleOptions(command);
    return { words: options.flatMap(({ long, description }) => (long ? [[long, description] as const] : [])) };
  }
  const commands = given.length > 0 ? [] : command.createHelp().visibleCommands(command);
  const argument = await argumentOf(io, command, given);
  return { ...argument, words: [...commands.map(one => [one.name(), one.description()] as const), ...argument.words] };
}

/** Offers the risks, also after others in a list with commas. */
function risksAfter(typed: string): Offer {
  const start = typed.slice(0, typed.lastIndexOf(',') + 1);
  const others = Object.entries(risks).filter(([name]) => !start.split(',').includes(name));
  return { words: others.map(([name, { summary }]) => [`${start}${name}`, summary]) };
}

/**
 * Parses the words typed so far. Returns the current command, its arguments, and any option that still needs a value.
 */
function placeAfter(top: CommandUnknownOpts, words: readonly string[]) {
  let command = top;
  let given: readonly string[] = [];
  let option: CommandUnknownOpts['options'][number] | undefined;
  for (const word of words) {
    if (option) option = undefined;
    else if (word.startsWith('-')) {
      const known = command.options.find(one => one.short === word || one.long === word);
      option = known?.required || known?.optional ? known : undefined;
    } else {
      const sub = given.length === 0 ? command.commands.find(one => one.name() === word) : undefined;
      if (sub) command = sub;
      else given = [...given, word];
    }
  }
  return { command, given, option };
}

async function argumentOf(io: Io, command: CommandUnknownOpts, given: readonly string[]): Promise<Offer> {
  const all = command.registeredArguments;
  const argument = all[given.length] ?? (all.at(-1)?.variadic ? all.at(-1) : undefined);
  if (!argument) return nothing;
  if (argument.argChoices) return named(argument.argChoices);
  switch (`${command.name()} ${argument.name()}`) {
    case 'run playbook':
    case 'plan playbook':
      return { ...named(await shippedNames(io)), files: true };
    case 'resume run':
    case 'undo run':
    case 'report run':
    case 'show run': {
      const { listRecordedRuns: pastRuns } = await import('../../history/run-summaries.ts');
      const { stateDirectory } = await import('../../history/state.ts');
      const runs = await pastRuns(stateDirectory(io));
      return named(runs.map(({ run }) => run));
    }
    case 'fault fault': {
      const { faults } = await import('../../lab/faults.ts');
      return named([...faults, 'cmsh-profile', 'cmdaemon']);
    }
    case 'schema name': {
      const { schemas } = await import('../../reference/schemas.ts');
      return { words: Object.entries(schemas).map(([name, { about }]) => [name, about]) };
    }
    case 'doc kind':
    case 'doc name': {
      const { docEntries, kinds } = await import('../../reference/doc-entries.ts');
      const [kind] = given;
      const listed = (await docEntries(io)).filter(entry => !entry.isUnlisted);
      const entries = listed.filter(entry => kind === undefined || entry.kind === kind);
      const lists = kind === undefined ? Object.values(kinds) : [];
      return { words: [...named(lists).words, ...entries.map(({ name, summary }) => [name, summary] as const)] };
    }
    default:
      return argument.name() === 'path' ? files : nothing;
  }
}
