import type { ParsedTemplate } from '../../syntax/expressions/statements/syntax.ts';
import { anything } from '../../types/types.ts';
import type { Callable } from '../signature.ts';

/**
 * The functions available in every template: `caller()` for the body of a `call` block, and `loop()` for a recursive
 * loop.
 */
const always: ReadonlyMap<string, Callable> = new Map([
  ['caller', { parameters: [{ name: 'arguments', type: anything, takes: 'rest-named' }], returns: () => anything }],
  ['loop', { parameters: [{ name: 'items', type: anything }], returns: () => anything }],
]);

/** Returns the signatures of the macros that a template can call, keyed by the names used in that template. */
export function macroSignatures({ macros, imported, words }: ParsedTemplate): ReadonlyMap<string, Callable> {
  const mayTakeMore = words.has('varargs') || words.has('kwargs');
  const own = [...macros].map(([name, { parameters }]): [string, Callable] => {
    const specs = parameters.map(({ name: word }) => ({ name: word.text, type: anything, optional: true as const }));
    return [name, { parameters: specs, returns: () => anything, mayTakeMore }];
  });
  const others = [...imported].flatMap(([called, { template, name }]): [string, Callable][] => {
    const callable = macroSignatures(template).get(name);
    return callable ? [[called, callable]] : [];
  });
  return new Map([...always, ...others, ...own]);
}
