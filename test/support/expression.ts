import type { Diagnostic, Outcome } from '../../src/core/diagnostic.ts';
import type { Locate, Source } from '../../src/core/source.ts';
import type { Scope } from '../../src/core/template.ts';
import type { Value } from '../../src/core/value.ts';
import { ExactNumber } from '../../src/core/value.ts';
import { anyNames, type TypeScope } from '../../src/language/analysis/expressions/checked.ts';
import type { TypedTemplate } from '../../src/language/templates/template.ts';
import type { Type } from '../../src/language/types/types.ts';

/** Returns a function that creates spans in `text`, as if it were a whole file. */
export function locateIn(text: string): Locate {
  const source: Source = { name: 'test', text };
  return (start, end) => ({ source, start, end });
}

export function scopeOf(values: Readonly<Record<string, Value>>): Scope {
  return { get: name => (Object.hasOwn(values, name) ? values[name] : undefined) };
}

export function typesOf(types: Readonly<Record<string, Type>>): TypeScope {
  return { get: name => (Object.hasOwn(types, name) ? types[name] : undefined), names: () => Object.keys(types) };
}

export function mustCompile(
  compile: (text: string, locate: Locate) => Outcome<TypedTemplate>,
  text: string,
): TypedTemplate {
  const { value, diagnostics } = compile(text, locateIn(text));
  if (!value) throw new Error(`${text}: ${diagnostics.map(d => d.message).join('; ')}`);
  return value;
}

/** Returns the diagnostics of a template, assuming that every variable is defined. */
export function findingsIn({ value, diagnostics }: Outcome<TypedTemplate>): readonly Diagnostic[] {
  return [...diagnostics, ...(value?.check(anyNames).diagnostics ?? [])];
}

/** The text with its span marked: `{{ «nmae» }}`. */
export function markSpan(text: string, span: { readonly start: number; readonly end: number } | undefined): string {
  if (!span) return text;
  return `${text.slice(0, span.start)}«${text.slice(span.start, span.end)}»${text.slice(span.end)}`;
}

/** Serializes a value as JSON in which an exact number such as `3.0` is not a string. */
export function asJson(value: Value): string {
  return JSON.stringify(value, function (key, inner) {
    return this[key] instanceof ExactNumber ? JSON.rawJSON(String(this[key])) : inner;
  });
}
