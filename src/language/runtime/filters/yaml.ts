import { parseAllDocuments, visit, YAMLParseError } from 'yaml';
import { whyUnreadable } from '../../../core/limits/unreadable.ts';
import { ExactNumber, isList, isMap, type Key, mapFrom, type Value } from '../../../core/value.ts';
import { anyList, anything, booleanType, integerType, nullType, stringType, union } from '../../types/types.ts';
import type { Call } from '../call.ts';
import { MAX_LENGTH, textTooLong } from '../limits.ts';
import { floatOf, integerOf, isNumber } from '../numbers.ts';
import { OperandError } from '../operand-error.ts';
import { booleanWord, plainNumber } from '../python/plain-scalars.ts';
import { pythonYaml } from '../python/yaml.ts';
import { type FilterSpec, option, type ParameterSpec } from '../signature.ts';
import { kindOf } from '../text.ts';
import { MAX_JSON_DEPTH } from './json.ts';

/** The options that PyYAML accepts. */
const options: readonly ParameterSpec[] = [
  option('width', integerType, 80),
  option('sort_keys', booleanType, true),
  option('default_flow_style', union(booleanType, nullType), null),
  option('explicit_start', booleanType, false),
  option('explicit_end', booleanType, false),
  // This option has no effect, because Unicode is always written unescaped.
  option('allow_unicode', booleanType, true),
];

/** Serializes the input as PyYAML does. Ambiguous words are quoted, so that Ansible still reads `'no'` as a string. */
function write(call: Call, compact: boolean): string {
  const indent = call.wholeArgument('indent');
  if (indent < 1 || indent > 16) throw new OperandError('`indent` is a number from 1 to 16');
  const style = call.argument('default_flow_style');
  const text = pythonYaml(call.exactInput, {
    indent,
    width: Math.max(2 * indent, call.wholeArgument('width')),
    sorted: call.flag('sort_keys'),
    compact: style === null ? compact : style === true,
  });
  if (text.length > MAX_LENGTH) throw textTooLong();
  return (call.flag('explicit_start') ? '---\n' : '') + text + (call.flag('explicit_end') ? '...\n' : '');
}

/** Parses the YAML documents in a string as PyYAML does, so `no` is false. */
function read(call: Call): readonly Value[] {
  const text = call.text();
  const why = whyUnreadable({ name: '', text });
  if (why) throw new OperandError(`the string cannot be read as YAML: ${why.message}`);
  const documents = parseAllDocuments(text, { version: '1.2', merge: true, intAsBigInt: true, prettyErrors: false });
  const found = Array.isArray(documents) ? documents : [];
  return found.map(document => {
    const [error] = document.errors;
    // Report only the position, because the parser's message may quote a secret.
    if (error) throw notYaml(error);
    visit(document, {
      Scalar: (_key, node) => {
        const { source, type, tag } = node;
        if (type === 'PLAIN' && tag === undefined && source !== undefined)
          node.value = booleanWord(source) ?? plainNumber(source) ?? node.value;
        if (typeof node.value === 'number' && source?.includes('.')) node.value = floatOf(node.value);
      },
    });
    try {
      return asValue(document.toJS({ mapAsMap: true, maxAliasCount: 100 }));
    } catch (thrown) {
      if (thrown instanceof OperandError) throw thrown;
      throw new OperandError('the YAML has aliases to nothing, or too many of them');
    }
  });
}

function notYaml(error: unknown): OperandError {
  const place = error instanceof YAMLParseError ? ` (from character ${error.pos[0] + 1} on)` : '';
  return new OperandError(`the string is not YAML${place}`);
}

function asValue(parsed: unknown, depth = 0): Value {
  if (depth > MAX_JSON_DEPTH)
    throw new OperandError(`the YAML has more than ${MAX_JSON_DEPTH} lists and maps within each other`);
  if (parsed === null || parsed === undefined) return null;
  if (typeof parsed === 'bigint') return integerOf(parsed);
  if (parsed instanceof ExactNumber) return parsed;
  if (typeof parsed === 'boolean' || typeof parsed === 'number' || typeof parsed === 'string') return parsed;
  if (Array.isArray(parsed)) return parsed.map(item => asValue(item, depth + 1));
  if (!(parsed instanceof Map)) throw new OperandError('the YAML has a value that cannot stand here');
  return mapFrom([...parsed].map(([key, inner]) => [keyOf(asValue(key)), asValue(inner, depth + 1)]));
}

function keyOf(key: Value): Key {
  if (isList(key) || isMap(key)) throw new OperandError(`a key of the YAML is ${kindOf(key)}`);
  return isNumber(key) ? key : String(key);
}

export const yamlFilters: readonly FilterSpec[] = [
  {
    name: 'to_yaml',
    summary: 'The value as YAML, with lists and maps of single values on one line.',
    examples: [{ expression: "{'a': [1, 'no']} | to_yaml", value: "a: [1, 'no']\n" }],
    input: anything,
    parameters: [{ name: 'indent', type: integerType, default: 2 }, ...options],
    returns: () => stringType,
    apply: call => write(call, true),
  },
  {
    name: 'to_nice_yaml',
    summary: 'The value as YAML, with one entry per line. Keys are sorted unless `sort_keys` is false.',
    examples: [
      {
        expression: "{'b': [1, 2], 'a': {'c': true}} | to_nice_yaml",
        value: 'a:\n    c: true\nb:\n- 1\n- 2\n',
      },
    ],
    input: anything,
    parameters: [{ name: 'indent', type: integerType, default: 4 }, ...options],
    returns: () => stringType,
    apply: call => write(call, false),
  },
  {
    name: 'from_yaml',
    summary:
      'The value parsed from a YAML string, by the same rules as playbooks. Integers beyond 2^53 become strings, so that they stay exact.',
    examples: [{ expression: "'a: [1, no]' | from_yaml", value: { a: [1, false] } }],
    input: stringType,
    parameters: [],
    returns: () => anything,
    apply: call => {
      // As in Ansible, a value that is not a string is returned unchanged.
      if (typeof call.input !== 'string') return call.exactInput;
      const documents = read(call);
      if (documents.length > 1)
        throw new OperandError('the string has several documents', 'read them with `| from_yaml_all`');
      return documents[0] ?? null;
    },
  },
  {
    name: 'from_yaml_all',
    summary: 'The values of all documents in a YAML string, as a list.',
    examples: [{ expression: "'a: 1\n---\nb' | from_yaml_all", value: [{ a: 1 }, 'b'] }],
    input: anything,
    parameters: [],
    returns: input => (input.kind === 'string' ? anyList : anything),
    apply: call => (typeof call.input === 'string' ? read(call) : call.exactInput),
  },
];
