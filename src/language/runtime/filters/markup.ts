import { isMap, type Value } from '../../../core/value.ts';
import { anyMap, anything, booleanType, integerType, stringType } from '../../types/types.ts';
import { lookUp, whyMissing } from '../access.ts';
import { Missing } from '../missing.ts';
import { OperandError } from '../operand-error.ts';
import { type FilterSpec, orNone } from '../signature.ts';
import { pythonText } from '../text.ts';
import { toJson } from './json.ts';

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  "'": '&#39;',
  '"': '&#34;',
};
const escaped = (text: string): string => text.replace(/[&<>'"]/g, character => entities[character] ?? character);

function wrapped(text: string, width: number, breaksWords: boolean, newline: string): string {
  const lines = text.split('\n').map(line => {
    const out: string[] = [];
    let current = '';
    for (const word of line.match(/\s*\S+/g) ?? ['']) {
      if ((current + word).length <= width || current === '') current += word;
      else {
        out.push(current);
        current = word.trimStart();
      }
      while (breaksWords && current.length > width) {
        out.push(current.slice(0, width));
        current = current.slice(width);
      }
    }
    return [...out, current].join(newline);
  });
  return lines.join(newline);
}

/** Jinja's filters for HTML, and others that only Jinja has. */
export const markupFilters: readonly FilterSpec[] = [
  {
    name: 'escape',
    aliases: ['e', 'forceescape'],
    summary: 'The string with the special characters of HTML and XML escaped.',
    examples: [{ expression: '\'a < "b"\' | escape', value: 'a &lt; &#34;b&#34;' }],
    input: anything,
    parameters: [],
    returns: () => stringType,
    apply: call => escaped(call.text()),
  },
  {
    name: 'safe',
    summary: 'The string as it is: nothing is escaped unless `escape` says so.',
    examples: [{ expression: "'<a>' | safe", value: '<a>' }],
    input: anything,
    parameters: [],
    returns: () => stringType,
    apply: call => call.text(),
  },
  {
    name: 'urlize',
    summary: 'The string as HTML, with links in place of its URLs.',
    examples: [
      {
        expression: "'see https://etcd.io & more' | urlize",
        value: 'see <a href="https://etcd.io" rel="noopener">https://etcd.io</a> &amp; more',
      },
    ],
    input: stringType,
    parameters: [],
    returns: () => stringType,
    apply: call =>
      escaped(call.text()).replace(
        /\bhttps?:\/\/[^\s<>]*[^\s<>.,:;!?)]/g,
        url => `<a href="${url}" rel="noopener">${url}</a>`,
      ),
  },
  {
    name: 'striptags',
    summary: 'The string without HTML tags, and with its white space collapsed.',
    examples: [{ expression: "'<b>up</b>  again' | striptags", value: 'up again' }],
    input: stringType,
    parameters: [],
    returns: () => stringType,
    apply: call =>
      call
        .text()
        .replace(/<!--[\s\S]*?-->|<[^<>]*>/g, '')
        .replace(/\s+/g, ' ')
        .trim(),
  },
  {
    name: 'xmlattr',
    summary: 'The entries of a map as attributes of HTML or XML, without those that are none.',
    examples: [{ expression: "{'id': 'a', 'class': none} | xmlattr", value: ' id="a"' }],
    input: anyMap,
    parameters: [{ name: 'autospace', type: booleanType, default: true }],
    returns: () => stringType,
    apply: call => {
      const given = Object.entries(call.map()).filter(([, value]) => value !== null);
      const text = given.map(([key, value]) => `${escaped(key)}="${escaped(pythonText(value))}"`).join(' ');
      return text !== '' && call.flag('autospace') ? ` ${text}` : text;
    },
  },
  {
    name: 'tojson',
    summary: 'The value as JSON that is safe in HTML, with sorted keys; `to_json` writes plain JSON.',
    examples: [{ expression: "{'b': '<', 'a': 1} | tojson", value: '{"a": 1, "b": "\\u003c"}' }],
    input: anything,
    parameters: [orNone('indent', integerType)],
    returns: () => stringType,
    apply: call => {
      const indent = call.optionalWhole('indent');
      const text = toJson(call.exactInput, { sorted: true, ascii: true, indent });
      return text.replace(/[<>&']/g, character => `\\u00${character.charCodeAt(0).toString(16)}`);
    },
  },
  {
    name: 'pprint',
    summary: 'The value as Python writes it.',
    examples: [{ expression: "{'a': [1, 'b']} | pprint", value: "{'a': [1, 'b']}" }],
    input: anything,
    parameters: [],
    returns: () => stringType,
    apply: call => pythonText([call.exactInput]).slice(1, -1),
  },
  {
    name: 'wordwrap',
    summary: 'The string in lines of at most the given width, broken between words.',
    examples: [{ expression: "'one two three' | wordwrap(8)", value: 'one two\nthree' }],
    input: stringType,
    parameters: [
      { name: 'width', type: integerType, default: 79 },
      { name: 'break_long_words', type: booleanType, default: true },
      orNone('wrapstring', stringType),
      { name: 'break_on_hyphens', type: booleanType, default: true },
    ],
    returns: () => stringType,
    apply: call => {
      const width = call.wholeArgument('width');
      if (width < 1) throw new OperandError('`width` is a number from 1 on');
      return wrapped(call.text(), width, call.flag('break_long_words'), call.optionalText('wrapstring') ?? '\n');
    },
  },
  {
    name: 'attr',
    summary: 'The value of a key in a map, or undefined if the key is missing.',
    examples: [{ expression: "{'a': 1} | attr('a')", value: 1 }],
    input: anything,
    parameters: [{ name: 'name', type: stringType }],
    takesUnknownParts: true,
    returns: () => anything,
    apply: call => {
      const { input } = call;
      const name: Value = call.textArgument('name');
      const found = isMap(input) ? lookUp(input, name) : undefined;
      return found ?? new Missing(() => whyMissing(input, name));
    },
  },
];
