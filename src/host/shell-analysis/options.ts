/**
 * A program's options in getopt style, such as `-n -u: --user: --color?`. A `:` marks a required value, attached or in
 * the next word. A `?` marks an optional value, which must be attached. Other options take no value.
 */
export type OptionTable = string;

export interface Options {
  /** Maps each option to its values, in the order given. An option that takes no value gets an empty one. */
  readonly given: ReadonlyMap<string, readonly string[]>;
  readonly operands: readonly string[];
  /** False if an option is not in the table, in which case the operands are a guess. */
  readonly understood: boolean;
}

type Arity = ':' | '?' | '';

const tables = new Map<OptionTable, ReadonlyMap<string, Arity>>();

/**
 * Parses options as getopt does, including combined (`-nu root`), attached (`-k5`, `--signal=9`) and abbreviated ones
 * (`--sig 9`). With `leading`, parsing stops at the first operand, because the rest belongs to another command.
 */
export function readOptions(words: readonly string[], table: OptionTable, where: 'leading' | 'anywhere'): Options {
  const known = arities(table);
  const given = new Map<string, string[]>();
  const operands: string[] = [];
  let understood = true;
  const give = (name: string, value: string): void => {
    const values = given.get(name);
    if (values) values.push(value);
    else given.set(name, [value]);
  };
  for (let at = 0; at < words.length; at += 1) {
    const word = words[at] ?? '';
    if (word === '--') {
      operands.push(...words.slice(at + 1));
      break;
    }
    if (!word.startsWith('-') || word === '-') {
      if (where === 'leading') {
        operands.push(...words.slice(at));
        break;
      }
      operands.push(word);
      continue;
    }
    for (const { name, value } of optionsIn(word, known)) {
      const arity = known.get(name);
      if (arity === undefined || (arity === '' && value !== undefined)) understood = false;
      if (arity === ':' && value === undefined) {
        at += 1;
        give(name, words[at] ?? '');
      } else give(name, value ?? '');
    }
  }
  return { given, operands, understood };
}

interface Option {
  readonly name: string;
  readonly value?: string;
}

/**
 * Parses the options in one word. A known long option with one dash (`-exec`) takes precedence over combined letters.
 */
function optionsIn(word: string, known: ReadonlyMap<string, Arity>): readonly Option[] {
  const equals = word.indexOf('=');
  const name = equals < 0 ? word : word.slice(0, equals);
  const joined = equals < 0 ? {} : { value: word.slice(equals + 1) };
  if (word.startsWith('--') || (known.has(name) && name.length > 2))
    return [{ name: fullName(name, known), ...joined }];
  const found: Option[] = [];
  for (let at = 1; at < word.length; at += 1) {
    const letter = `-${word[at]}`;
    const rest = word.slice(at + 1);
    if (known.get(letter) === undefined || known.get(letter) === '' || rest === '') found.push({ name: letter });
    else return [...found, { name: letter, value: rest }];
  }
  return found;
}

function fullName(name: string, known: ReadonlyMap<string, Arity>): string {
  if (known.has(name)) return name;
  const longer = [...known.keys()].filter(other => other.startsWith(name));
  return longer.length === 1 && longer[0] !== undefined ? longer[0] : name;
}

function arities(table: OptionTable): ReadonlyMap<string, Arity> {
  return tables.getOrInsertComputed(table, () => new Map(table.split(/\s+/).filter(Boolean).map(arityOf)));
}

function arityOf(entry: string): readonly [string, Arity] {
  if (entry.endsWith(':')) return [entry.slice(0, -1), ':'];
  return entry.endsWith('?') ? [entry.slice(0, -1), '?'] : [entry, ''];
}
