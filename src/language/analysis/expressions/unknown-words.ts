import type { NearMiss } from '../../../core/diagnostic.ts';
import { nearMiss } from '../../hints/did-you-mean.ts';
import { unsupportedHint } from '../../hints/unsupported.ts';
import { lookupHint } from '../../runtime/lookups/lookup-functions.ts';
import {
  filterNamed,
  filtersByName,
  functionsByName,
  methodsByName,
  testNamed,
  testsByName,
} from '../../runtime/vocabulary.ts';
import type { UnknownWord } from './report.ts';

/** The word exists, but is used in another way. */
const asOtherKind = (kind: 'filter' | 'test', meant: string): NearMiss => ({
  meant,
  text: `it is a ${kind}: write \`${meant}\``,
});

export function unknownFilter(name: string): UnknownWord {
  const message = `there is no filter \`${name}\``;
  const hint = testNamed(name) ? asOtherKind('test', `is ${name}`) : unsupportedHint(name);
  const plugin = { kind: 'filter', name } as const;
  return { code: 'unknown-filter', message, plugin, ...(hint ? { hint } : resembling(name, filtersByName)) };
}

export function unknownTest(name: string): UnknownWord {
  const message = `there is no test \`${name}\``;
  const hint = filterNamed(name) ? asOtherKind('filter', `| ${name}`) : unsupportedHint(name);
  const plugin = { kind: 'test', name } as const;
  return { code: 'unknown-test', message, plugin, ...(hint ? { hint } : resembling(name, testsByName)) };
}

export function unknownLookup(name: string): UnknownWord {
  const message = `there is no lookup \`${name}\``;
  return { code: 'undefined-name', message, hint: lookupHint(name), plugin: { kind: 'lookup', name } };
}

export function unknownFunction(name: string): UnknownWord {
  const hint = filterNamed(name) ? asOtherKind('filter', `value | ${name}`) : nearMiss(name, functionsByName.keys());
  const doubt = ['cycler', 'joiner', 'lipsum'].includes(name) ? 'unsupported' : undefined;
  return { code: 'undefined-name', message: `there is no function \`${name}\``, hint, doubt };
}

/** The methods of Python's strings, lists, maps, sets, numbers and dates, whether quorate has them or not. */
const PYTHON_METHODS: ReadonlySet<string> = new Set(
  `add append astimezone bit_length capitalize casefold center clear copy count date decode difference discard encode
  endswith expandtabs extend find format format_map fromkeys get hex index insert intersection is_integer isalnum isalpha
  isascii isdecimal isdigit isidentifier islower isnumeric isoformat isoweekday isprintable isspace issubset issuperset
  istitle isupper items join keys ljust lower lstrip maketrans partition pop popitem remove removeprefix removesuffix
  replace reverse rfind rindex rjust rpartition rsplit rstrip setdefault sort split splitlines startswith strftime strip
  swapcase time timestamp title total_seconds translate union update upper values weekday zfill`.split(/\s+/),
);

export function unknownMethod(name: string): UnknownWord {
  const hint = filterNamed(name) ? asOtherKind('filter', `| ${name}`) : nearMiss(name, methodsByName.keys());
  return {
    code: 'unknown-attribute',
    message: `there is no method \`.${name}()\``,
    hint,
    doubt: PYTHON_METHODS.has(name) ? 'unsupported' : undefined,
  };
}

const resembling = (name: string, known: ReadonlyMap<string, unknown>): Pick<UnknownWord, 'hint' | 'known'> => ({
  hint: nearMiss(name, known.keys()),
  known: [...known.keys()],
});
