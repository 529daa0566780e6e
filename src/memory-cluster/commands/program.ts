import { type ParseArgsOptionsConfig, parseArgs } from 'node:util';
import type { Exit, Program, Shell } from '../model.ts';

export type { Exit, Program, Shell };

export const failed = (code: number, message = ''): Exit => ({ code, stdout: '', stderr: message && `${message}\n` });
export const succeedsIf = (holds: boolean): Exit => failed(holds ? 0 : 1);
export const lines = (texts: Iterable<string>): string => [...texts].map(text => `${text}\n`).join('');

/** Formats one section of what quorate's scripts print. */
export const section = (title: string, body: readonly string[] = []): string =>
  `== ${title}\n${lines(body.map(line => `|${line}`))}`;

/** Fails the test for anything that the model does not implement, so that no answer is ever made up. */
export function unknown(what: string): never {
  throw new Error(`unknown ${what}`);
}

/** Thrown for an option that the imitation of a program lacks. */
export class UnknownOption extends Error {
  readonly option: string;
  readonly program: string | undefined;

  constructor(option: string, program?: string) {
    super(`the imitation of ${program ?? 'a program'} lacks the option ${option}`);
    this.option = option;
    this.program = program;
  }
}

export interface Options {
  /** Option values by long name or letter. An option without a value maps to ''. */
  readonly flags: ReadonlyMap<string, string>;
  readonly operands: readonly string[];
}

/** A run repeats the same few commands, and parsing one takes longer than simulating it. */
const parsed = new Map<string, Options>();
const MAX_PARSED = 1_000;

/**
 * Parses command-line options according to a list such as `p m= format=`, in which `=` marks an option with a value.
 * Throws `UnknownOption` for any other option.
 */
export function optionsOf(words: readonly string[], known: string): Options {
  if (parsed.size >= MAX_PARSED) parsed.clear();
  const key = [known, ...words].join('\0');
  return parsed.getOrInsertComputed(key, () => parseOptions(words, known));
}

function parseOptions(words: readonly string[], known: string): Options {
  const options: ParseArgsOptionsConfig = {};
  for (const option of known.split(' ').filter(Boolean))
    options[option.replace('=', '')] = { type: option.endsWith('=') ? 'string' : 'boolean' };
  const { values, positionals, tokens } = parseArgs({ args: [...words], options, strict: false, tokens: true });
  for (const token of tokens) {
    if (token.kind !== 'option') continue;
    const type = options[token.name]?.type;
    if (type === undefined) throw new UnknownOption(token.rawName);
    const hasValue = token.value !== undefined;
    if (hasValue !== (type === 'string'))
      throw new UnknownOption(`${token.rawName} ${hasValue ? 'with' : 'without'} a value`);
  }
  const flags = new Map(Object.entries(values).map(([name, value]) => [name, value === true ? '' : String(value)]));
  return { flags, operands: positionals };
}
