import type { ParsedTemplate } from '../../syntax/expressions/statements/syntax.ts';
import { anything, stringType } from '../../types/types.ts';
import type { Callable } from '../signature.ts';

/** What can be called in every template: the body of a `call`, and a recursive loop. */
const always: ReadonlyMap<string, Callable> = new Map([
  ['caller', { parameters: [{ name: 'arguments', type: anything, takes: 'rest-named' }], returns: () => stringType }],
  ['loop', { parameters: [{ name: 'items', type: anything }], returns: () => stringType }],
]);

/** The macros that a template can call, by the names that it calls them by. */
export function macroSignatures({ macros, imported, words }: ParsedTemplate): ReadonlyMap<string, Callable> {
  const mayTakeMore = words.has('varargs') || words.has('kwargs');
  const own = [...macros].map(([name, { parameters }]): [string, Callable] => {
    const specs = parameters.map(({ name: word }) => ({ name: word.text, type: anything, optional: true as const }));
    return [name, { parameters: specs, returns: () => stringType, mayTakeMore }];
  });
  const others = [...imported].flatMap(([called, { template, name }]): [string, Callable][] => {
    const callable = macroSignatures(template).get(name);
    return callable ? [[called, callable]] : [];
  });
  return new Map([...always, ...others, ...own]);
}
