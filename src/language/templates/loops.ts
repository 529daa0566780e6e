import type { Diagnostic } from '../../core/diagnostic.ts';
import { Undefined } from '../../core/failure.ts';
import { type Scope, scopeWithin, type Template } from '../../core/template.ts';
import { isList, isMap, keysOfMap, Unknown, type Value } from '../../core/value.ts';
import { anyNames } from '../analysis/expressions/checked.ts';
import { lookupNamed } from '../runtime/lookups/lookup-functions.ts';
import { alternatives, anyList, anything, keyTypeOf, listOf, recordOf, type Type, union } from '../types/types.ts';
import { compileExpression, type TypedTemplate } from './template.ts';

const PREFIX = 'with_';

/**
 * Returns the lookup that a loop keyword names, such as `items` for `with_items`. It may be a plugin. Returns undefined
 * for other keywords.
 */
export function loopLookup(keyword: string): string | undefined {
  return keyword.startsWith(PREFIX) ? keyword.slice(PREFIX.length) : undefined;
}

/**
 * Compiles `with_NAME: terms` to a template that runs the lookup NAME on the terms. `subdir` is the folder in which the
 * task's module searches for files.
 */
export function loopTemplate(name: string, terms: TypedTemplate, subdir = 'files'): TypedTemplate {
  const { span } = terms;
  const isFirstFound = /(?:^|\.)first_found$/.test(name);
  const options = isFirstFound ? [`subdir='${subdir}'`] : [];
  // Cache one compiled call per number of terms, which are passed as `term_0`, `term_1` and so on.
  const calls = new Map<number, TypedTemplate>();
  const callWith = (count: number): TypedTemplate | undefined => {
    const names = Array.from({ length: count }, (_, i) => `term_${i}`);
    const call =
      calls.get(count) ??
      compileExpression(`query(${[`'${name}'`, ...names, ...options].join(', ')})`, () => span).value;
    if (call) calls.set(count, call);
    return call;
  };
  const render = (scope: Scope): Value => {
    const value = isFirstFound ? definedTerms(terms, scope) : terms.render(scope);
    if (value instanceof Unknown) return value;
    const values = termsOf(name, value);
    const get = (asked: string): Value | undefined => {
      const [, index] = /^term_(\d+)$/.exec(asked) ?? [];
      return index === undefined ? scope.get(asked) : values[Number(index)];
    };
    return callWith(values.length)?.render(scopeWithin(scope, get)) ?? [];
  };
  return {
    ...terms,
    literal: false,
    render,
    check: types => {
      const checked = terms.check(types);
      const call = lookupNamed(name) ? undefined : callWith(1)?.check(anyNames);
      const ofTerms = isFirstFound && terms.items ? checked.diagnostics.map(undefinedAsWarning) : checked.diagnostics;
      const diagnostics = [...ofTerms, ...(call?.diagnostics ?? [])];
      return { ...checked, diagnostics, type: itemsOf(name, checked.type) };
    },
  };
}

/** Renders the terms of `with_first_found`. As in Ansible, an item of any list is left out if it is undefined. */
function definedTerms(terms: Template, scope: Scope): Value {
  if (terms.entries) return Object.fromEntries(terms.entries.map(([key, value]) => [key, definedTerms(value, scope)]));
  if (!terms.items) return terms.render(scope);
  return terms.items.flatMap(item => {
    try {
      return [definedTerms(item, scope)];
    } catch (error) {
      if (error instanceof Undefined) return [];
      throw error;
    }
  });
}

const undefinedAsWarning = (diagnostic: Diagnostic): Diagnostic =>
  diagnostic.code === 'undefined-name' ? { ...diagnostic, severity: 'warning' } : diagnostic;

/** Converts a loop's value to lookup terms. An empty map is a common default for a list, so it gives no item. */
function termsOf(name: string, value: Value): readonly Value[] {
  if (isList(value)) return value;
  const isEmptyMap = isMap(value) && keysOfMap(value).length === 0;
  return isEmptyMap && (name === 'items' || name === 'flattened') ? [] : [value];
}

function itemsOf(name: string, terms: Type): Type {
  switch (name) {
    case 'items':
    case 'list': {
      const items = alternatives(terms).map(one => (one.kind === 'list' ? one.items : one));
      if (name === 'list') return listOf(union(...items));
      return listOf(union(...items.flatMap(alternatives).map(one => (one.kind === 'list' ? one.items : one))));
    }
    case 'dict':
      return listOf(recordOf({ key: keyTypeOf(terms), value: anything }));
    default:
      return anyList;
  }
}
