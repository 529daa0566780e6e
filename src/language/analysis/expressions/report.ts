import type { Code } from '../../../core/codes.ts';
import { type Diagnostic, type Hint, type MissingPlugin, withDoubt, withHint } from '../../../core/diagnostic.ts';
import type { Locate } from '../../../core/source.ts';
import type { NameUse } from '../../../core/template.ts';
import { spellingFix } from '../../hints/fixes.ts';
import type { Place, Word } from '../../syntax/expressions/syntax.ts';
import { describe, type MaybeUndefined, type Type } from '../../types/types.ts';
import type { CheckedExpression, LookupUse } from './checked.ts';
import type { MaybeUndefinedMessage } from './maybe-undefined.ts';
import { conversionHint, conversionOf } from './type-rules.ts';

/** The diagnostic for an unknown word, with the known words that it may be a typo of. */
export interface UnknownWord {
  readonly code: Code;
  readonly message: string;
  readonly hint?: Hint | undefined;
  readonly known?: Iterable<string>;
  /** The plugin that the unknown word may refer to. */
  readonly plugin?: MissingPlugin;
  readonly doubt?: Diagnostic['doubt'];
}

/** Collects the diagnostics, variable uses and lookups found while an expression is checked. */
export class Report implements Omit<CheckedExpression, 'type'> {
  readonly diagnostics: Diagnostic[] = [];
  readonly uses: NameUse[] = [];
  readonly lookups: LookupUse[] = [];
  readonly #locate: Locate;

  constructor(locate: Locate) {
    this.#locate = locate;
  }

  add(
    severity: Diagnostic['severity'],
    code: Code,
    at: Place,
    message: string,
    hint?: Hint,
    more: Pick<Diagnostic, 'doubt' | 'absent' | 'isMinor'> = {},
  ): void {
    const span = this.#locate(at.start, at.end);
    this.diagnostics.push({ code, severity, message, span, ...more, ...withHint(hint) });
  }

  /** Runs `inside` for a subexpression that may never be evaluated, and marks its errors as unproven. */
  inBranch<T>(inside: () => T): T {
    const from = this.diagnostics.length;
    const result = inside();
    for (const found of this.diagnostics.splice(from)) this.diagnostics.push(withDoubt(found, 'unproven'));
    return result;
  }

  mismatch(at: Place, message: string, hint?: Hint): void {
    this.add('error', 'type-mismatch', at, message, hint);
  }

  /**
   * Reports a type mismatch: as an error if Ansible fails too, or as a warning if Ansible makes a likely unintended
   * conversion.
   */
  expect(wanted: Type, actual: Type, at: Place, what: string): void {
    const how = conversionOf(actual, wanted);
    if (how === 'fits') return;
    const message = `${what} ${describe(wanted)}, not ${describe(actual)}`;
    // These cases are minor: using a value as a string is common, and none is often a placeholder that users override.
    const isMinor = (how === 'converted' && wanted.kind === 'string' && !/ of /.test(what)) || actual.kind === 'null';
    this.add(how === 'fails' ? 'error' : 'warning', 'type-mismatch', at, message, conversionHint(actual, wanted), {
      isMinor,
    });
  }

  unknownWord(word: Word, unknown: UnknownWord, severity: Diagnostic['severity'] = 'error'): void {
    const { code, message, hint, known = [], plugin, doubt } = unknown;
    const span = this.#locate(word.start, word.end);
    const fix = spellingFix(span, word.text, known);
    this.diagnostics.push({
      code,
      severity,
      message,
      span,
      doubt,
      ...withHint(hint),
      fix,
      plugin,
    });
  }

  maybeUndefined(place: Place, { message, hint, here }: MaybeUndefinedMessage, { at }: MaybeUndefined): void {
    const span = this.#locate(place.start, place.end);
    const related = [{ span: at, message: here }];
    this.diagnostics.push({ code: 'unsure-result', severity: 'warning', message, span, hint, related });
  }

  use(name: string, at: Place, tolerant: boolean): void {
    this.uses.push({ name, span: this.#locate(at.start, at.end), tolerant });
  }

  /**
   * Records a use of facts if a string may be a fact's name or a prefix of it, as in `vars['ansible_' ~ interface]`.
   */
  mayNameFact(text: string, at: Place): void {
    if (!text.startsWith('ansible_')) return;
    this.use(/^ansible_(?:$|[%{])/.test(text) ? 'ansible_facts' : text, at, true);
  }

  lookup(plugin: string | undefined, term: string | undefined, at: Place, tolerant: boolean): void {
    const span = this.#locate(at.start, at.end);
    this.lookups.push({ plugin, span, tolerant, term });
  }
}
