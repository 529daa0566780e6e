// Hosts and linted files supply untrusted text. Our regular expressions must run in linear time on it, and those of
// playbooks must time out.

import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { matchWithTimeout, readPattern } from '../src/language/runtime/pattern.ts';
import { compileExpression } from '../src/language/templates/template.ts';
import { locateIn, scopeOf } from './support/expression.ts';

const root = fileURLToPath(new URL('../src/', import.meta.url));
const files = (await readdir(root, { recursive: true })).filter(f => /\.ts$/.test(f) && !/^(generated|lab)\//.test(f));

/** A regular expression literal can only appear where an expression may begin. */
const LITERAL =
  /(?<=(?:[(,=:[!&|?{};]|=>|\breturn|^)\s*)\/(?![*/])((?:[^\\/[\n]|\\.|\[(?:[^\]\\\n]|\\.)*\])+)\/([dgimsuvy]*)(?=[\s.,;)\]}]|$)/gm;

interface Found {
  readonly file: string;
  readonly line: number;
  readonly expression: RegExp;
}

async function literals(): Promise<readonly Found[]> {
  const found = await Promise.all(
    files.map(async file => {
      const text = await readFile(join(root, file), 'utf8');
      return [...text.matchAll(LITERAL)].map(({ index, 1: source = '', 2: flags = '' }) => ({
        file,
        line: text.slice(0, index).split('\n').length,
        expression: new RegExp(source, flags),
      }));
    }),
  );
  return found.flat();
}

const USUAL = [' ', '\n', '\r', '\t', 'a', '0', '_', '.', '/', ':', '-'];
const ENDS = ['\u0000', '\n\u0000'];

/** The fragments that are repeated to build a long input. They come from the expression, singly and in pairs. */
function pieces({ source }: RegExp): readonly string[] {
  const spoken = source.replace(/\\[bBdDwWsSnrtpPukxc]|\(\?<?[:!=]/g, ' ').replace(/\\(.)/g, '$1');
  const characters = [...new Set([...spoken.replace(/\w{2,}/g, '')])].slice(0, 8);
  const pairs = characters.flatMap(one => [...characters, 'a', '0', ' '].map(other => one + other));
  const words = spoken.match(/[^\s()[\]|*+?^$]+/g) ?? [];
  return [...new Set([...USUAL, ...characters, ...pairs, ...words.slice(0, 6)])];
}

/** The prefixes that get an attack past the beginning of the expression. */
function beginnings({ source }: RegExp): readonly string[] {
  const plain = source.replace(/\\[bBdDwWsSnrtpPu]/g, ' ').replace(/\\(.)/g, '$1');
  return ['', ...(plain.match(/[\w#:"'./{[-]+/g) ?? []).slice(0, 2)];
}

function shortest(work: () => unknown, times: number): number {
  let least = Number.POSITIVE_INFINITY;
  for (let i = 0; i < times; i += 1) {
    const before = performance.now();
    work();
    least = Math.min(least, performance.now() - before);
  }
  return least;
}

function readWhole(text: string): number {
  let sum = 0;
  for (let i = 0; i < text.length; i += 1) sum += text.charCodeAt(i);
  return sum;
}

/** The allowed multiple of the time for reading the text once. Quadratic expressions take thousands of times as long. */
const MARGIN = 1000;

/** The short input catches the expressions that would never finish on the long one. */
const LENGTHS = [24, 5000];

function slowOn(expression: RegExp): string | undefined {
  for (const length of LENGTHS) {
    for (const piece of pieces(expression)) {
      for (const beginning of beginnings(expression)) {
        for (const end of ENDS) {
          const text = beginning + piece.repeat(length / piece.length) + end;
          const work = () => text.replace(expression, '');
          const once = () => readWhole(text);
          if (shortest(work, 1) > MARGIN * shortest(once, 1) && shortest(work, 5) > MARGIN * shortest(once, 5))
            return JSON.stringify(`${beginning}${piece}…${end}`);
        }
      }
    }
  }
  return undefined;
}

test('every regular expression in the source runs in linear time', { timeout: 600_000 }, async () => {
  const all = await literals();
  expect(all.length).toBeGreaterThan(500);
  // An expression that repeats nothing does a bounded amount of work at each position.
  const repeating = all.filter(({ expression }) => /[*+{]/.test(expression.source));
  const slow = repeating.flatMap(({ file, line, expression }) => {
    const by = slowOn(expression);
    return by === undefined ? [] : [`${file}:${line} ${expression} by ${by}`];
  });
  expect(slow.join('\n')).toBe('');
});

const TOO_DEEP = 'lists and maps within each other';

test.each([
  ['JSON', 'from_json', '['.repeat(50_000) + ']'.repeat(50_000), TOO_DEEP],
  ['JSON of maps', 'from_json', '{"a":'.repeat(9000) + '1' + '}'.repeat(9000), TOO_DEEP],
  ['JSON of quotes', 'from_json', '"\\'.repeat(50_000), 'the string is not JSON'],
  ['YAML', 'from_yaml', '['.repeat(200) + ']'.repeat(200), TOO_DEEP],
  ['YAML in many brackets', 'from_yaml', '['.repeat(50_000), 'more than 10000 brackets are open'],
  ['YAML of many lines', 'from_yaml', '- a\n'.repeat(200_000), 'has more than 100000 lines'],
])('what a host printed as %s is refused, and fails its own task', (_name, filter, x, why) => {
  const { value } = compileExpression(`x | ${filter}`, locateIn('x'));
  expect(() => value?.render(scopeOf({ x }))).toThrow(why);
});

test("a playbook's pattern that backtracks endlessly is timed out", () => {
  const slow = readPattern('(\\w+).*(\\w+).*(\\w+).*(\\w+)!');
  expect(() => matchWithTimeout(slow, 'a'.repeat(10_000), (regExp, text) => regExp.test(text), 10)).toThrow(
    'the pattern takes too long on this text',
  );
});
