import type { Diagnostic, Doubt, Outcome } from '../../core/diagnostic.ts';
import { Failure } from '../../core/failure.ts';
import type { Locate, Source } from '../../core/source.ts';
import { Unknown } from '../../core/value.ts';
import { checkStatements } from '../analysis/expressions/check-statements.ts';
import { literalText } from '../analysis/expressions/walk.ts';
import { OperandError } from '../runtime/operand-error.ts';
import { Renderer } from '../runtime/statements/renderer.ts';
import { textOf } from '../runtime/text.ts';
import { withStandardMarkers } from '../syntax/expressions/statements/markers.ts';
import { parseStatements } from '../syntax/expressions/statements/parser.ts';
import { type Segment, splitTemplate } from '../syntax/expressions/statements/segments.ts';
import type { ParsedTemplate, TemplateLoader, TemplateOptions } from '../syntax/expressions/statements/syntax.ts';
import type { Node } from '../syntax/expressions/syntax.ts';
import { ExpressionSyntaxError } from '../syntax/expressions/syntax-error.ts';
import { withVerbatimStrings } from '../syntax/expressions/tokens.ts';
import { anything } from '../types/types.ts';
import { createTemplate, render, syntaxErrors, type TypedTemplate } from './typed-template.ts';

/** The maximum length of a template, in characters. */
const longestTemplate = 1_000_000;

/**
 * Compiles a template file with Jinja expressions and statements. The result renders to a string, or to Unknown if it
 * depends on an unknown value. Never throws.
 */
export function compileTemplate(source: Source, options: TemplateOptions): Outcome<TypedTemplate> {
  const locate: Locate = (start, end) => ({ source, start, end });
  try {
    const loader = new Loader(options);
    const value = templateOf(loader.parse(source.text, locate, options.from), source.text, options.keepsType);
    return { value, diagnostics: loader.diagnostics };
  } catch (error) {
    return syntaxErrors(error, locate);
  }
}

/** Compiles a playbook value that contains Jinja statements. Throws `ExpressionSyntaxError`. */
export function compileStatements(text: string, locate: Locate): TypedTemplate {
  const loader = new Loader({ whiteSpace: WHITE_SPACE_OF_VALUES });
  const template = templateOf(parseStatements(segmentsOfValue(text), locate, loader), text, true);
  return {
    ...template,
    render: scope => {
      const written = template.render(scope);
      return typeof written === 'string' ? withBreaksOf(text, written) : written;
    },
    check: types => ({ ...template.check(types), type: anything }),
  };
}

const WHITE_SPACE_OF_VALUES = { trimBlocks: true, lstripBlocks: false };

/** Splits a YAML value at its expressions and statements. Throws `ExpressionSyntaxError`. */
export function segmentsOfValue(text: string): readonly Segment[] {
  return splitTemplate(text, WHITE_SPACE_OF_VALUES).map(segment =>
    segment.kind === 'output' ? { ...segment, tokens: withVerbatimStrings(segment.tokens) } : segment,
  );
}

const breaksAtEnd = (text: string): number => /(?<!\n)\n*$/.exec(text.replaceAll('\r\n', '\n'))?.[0].length ?? 0;

/** Pads the output so that it ends with at least as many line breaks as the template. */
export function withBreaksOf(template: string, written: string): string {
  return written + '\n'.repeat(Math.max(0, breaksAtEnd(template) - breaksAtEnd(written)));
}

/** Parses a template and the templates that it refers to, each only once. */
class Loader implements TemplateLoader {
  readonly #options: TemplateOptions;
  readonly #loaded = new Map<string, ParsedTemplate | 'in work'>();
  /** The syntax errors in the referenced templates, each located in its own file. */
  readonly diagnostics: Diagnostic[] = [];

  constructor(options: TemplateOptions) {
    this.#options = options;
  }

  /** Parses the text of a template. Throws `ExpressionSyntaxError`. */
  parse(text: string, locate: Locate, from = 0): ParsedTemplate {
    if (text.length > longestTemplate) {
      throw new ExpressionSyntaxError(
        `the template is longer than ${longestTemplate} characters`,
        0,
        0,
        undefined,
        'unsupported',
      );
    }
    const { whiteSpace, markers = {} } = this.#options;
    const own = withStandardMarkers(text.slice(from), markers, (start, end) => locate(start + from, end + from));
    return parseStatements(splitTemplate(own.text, whiteSpace), own.locate, this);
  }

  named(name: Node, mayBeMissing = false): ParsedTemplate | undefined {
    const fail = (doubt: Doubt, message: string, hint?: string) =>
      new ExpressionSyntaxError(message, name.start, name.end, hint, doubt);
    const file = literalText(name);
    if (file === undefined)
      throw fail('unsupported', 'which template it is must be written out', 'only `include` takes an expression');
    const known = this.#loaded.get(file);
    if (known === 'in work')
      throw fail('unsupported', `the template ${file} includes itself`, 'write a macro that calls itself');
    if (known) return known;
    const source = this.#options.find?.(file, mayBeMissing);
    if (!source && mayBeMissing) return undefined;
    if (!source) throw fail('not-checked', `there is no template ${file} that can be read`);
    this.#loaded.set(file, 'in work');
    const parsed = this.#parseOther(source);
    if (parsed) this.#loaded.set(file, parsed);
    return parsed;
  }

  computed(file: string, mayBeMissing: boolean): ParsedTemplate | undefined {
    const known = this.#loaded.get(file);
    if (typeof known === 'object') return known;
    const source = this.#options.find?.(file, true);
    if (!source && mayBeMissing) return undefined;
    if (!source) throw new OperandError(`there is no template ${file} that can be read`);
    const before = this.diagnostics.length;
    const parsed = this.#parseOther(source);
    const [error] = this.diagnostics.splice(before);
    if (error) throw new Failure(error.code, error.message, error);
    if (parsed) this.#loaded.set(file, parsed);
    return parsed;
  }

  #parseOther(source: Source): ParsedTemplate | undefined {
    const locate: Locate = (start, end) => ({ source, start, end });
    try {
      return this.parse(source.text, locate);
    } catch (error) {
      this.diagnostics.push(...syntaxErrors(error, locate).diagnostics);
      return undefined;
    }
  }
}

function templateOf(parsed: ParsedTemplate, text: string, keepsType = false): TypedTemplate {
  const span = parsed.locate(0, text.length);
  const renderer = new Renderer(parsed, compileTemplate);
  return createTemplate({
    span,
    render: scope => {
      const output = render(names => renderer.render(names), scope, span);
      return keepsType || output instanceof Unknown ? output : textOf(output);
    },
    check: types => checkStatements(parsed, types),
  });
}
