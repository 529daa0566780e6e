import type { Locate, Source } from '../../../../core/source.ts';
import type { Node, Word } from '../syntax.ts';
import type { Markers } from './markers.ts';
import type { WhiteSpace } from './segments.ts';

export interface MacroParameter {
  readonly name: Word;
  /** The default value, if the parameter has one. */
  readonly default: Node | undefined;
}

export interface MacroStatement {
  readonly kind: 'macro';
  readonly name: Word;
  readonly parameters: readonly MacroParameter[];
  readonly body: Body;
}

export interface ForStatement {
  readonly kind: 'for';
  /** The loop variables. With several, each item is unpacked. */
  readonly targets: readonly Word[];
  readonly over: Node;
  /** The loop's `if` condition. Only matching items are visited and counted. */
  readonly filter: Node | undefined;
  /** True if the body may recurse, as in `{{ loop(item.children) }}`. */
  readonly recursive: boolean;
  readonly body: Body;
  /** The `else` body, rendered if there are no items. */
  readonly otherwise: Body;
}

export interface IfStatement {
  readonly kind: 'if';
  readonly branches: readonly { readonly condition: Node; readonly body: Body }[];
  readonly otherwise: Body;
}

/** A node of a template: a Jinja statement, an output expression or plain text. */
export type Statement =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'output'; readonly of: Node }
  | IfStatement
  | ForStatement
  | { readonly kind: 'set'; readonly targets: readonly Word[]; readonly value: Node }
  /** An assignment such as `{% set ns.found = true %}` to an object created by `namespace(…)`. */
  | { readonly kind: 'set-member'; readonly of: Word; readonly member: Word; readonly value: Node }
  /**
   * A block assignment, `{% set text %}…{% endset %}`. `filtered` applies any filters to the rendered body, which it
   * reads as `BODY`.
   */
  | { readonly kind: 'set-block'; readonly target: Word; readonly filtered: Node; readonly body: Body }
  | { readonly kind: 'filter'; readonly filtered: Node; readonly body: Body }
  /** An expression that is evaluated only for its side effects, such as `{% do list.append(1) %}`. */
  | { readonly kind: 'do'; readonly value: Node }
  /** Ends a loop or its current iteration. */
  | { readonly kind: 'break' | 'continue' }
  /** A call block, `{% call box('title') %}…{% endcall %}`. The macro renders the body by calling `caller()`. */
  | { readonly kind: 'call'; readonly call: Node; readonly parameters: readonly MacroParameter[]; readonly body: Body }
  /** An include of another template by a literal name. */
  | { readonly kind: 'include'; readonly template: ParsedTemplate }
  /** An include of a template whose name is computed at render time. */
  | { readonly kind: 'include-named'; readonly name: Node; readonly load: (file: string) => ParsedTemplate | undefined }
  /**
   * An import of another template's variables, either individually under local names or as one map. Its macros are
   * called by name.
   */
  | {
      readonly kind: 'import';
      readonly template: ParsedTemplate;
      readonly as: string | undefined;
      readonly names: ReadonlyMap<string, string>;
    }
  /** A named block that a child template may override. */
  | { readonly kind: 'block'; readonly name: string; readonly body: Body }
  | {
      readonly kind: 'with';
      readonly bindings: readonly { readonly name: Word; readonly value: Node }[];
      readonly body: Body;
    }
  | MacroStatement;

export type Body = readonly Statement[];

/** The syntax tree of a template file. */
export interface ParsedTemplate {
  readonly body: Body;
  /** The macros defined at the template's top level. */
  readonly macros: ReadonlyMap<string, MacroStatement>;
  /** The macros imported from other templates, keyed by their local name, such as `m.line` or `line`. */
  readonly imported: ReadonlyMap<string, { readonly template: ParsedTemplate; readonly name: string }>;
  /** The parent template that this one extends, if any. */
  readonly extended: ParsedTemplate | undefined;
  /** All identifiers that appear in the template's expressions. */
  readonly words: ReadonlySet<string>;
  readonly locate: Locate;
}

/** Finds the templates that statements name. */
export interface TemplateLoader {
  /**
   * Loads a template by literal name at parse time. Returns undefined if it is optional and missing, or has errors.
   * Throws `ExpressionSyntaxError`.
   */
  named(name: Node, mayBeMissing?: boolean): ParsedTemplate | undefined;
  /** Loads a template by computed name at render time. Throws `Fault`, or `Failure` for an error in that template. */
  computed(file: string, mayBeMissing: boolean): ParsedTemplate | undefined;
}

/** The internal variable that holds a block's rendered text for its filters. Users cannot type this name. */
export const BODY = '\u0001body';

/**
 * Finds the source of a template that another one refers to. If it is missing, returns undefined, and reports that
 * unless `isQuiet` is set.
 */
export type FindTemplate = (name: string, isQuiet: boolean) => Source | undefined;

export interface TemplateOptions {
  readonly whiteSpace: WhiteSpace;
  /** The delimiters that differ from Jinja's defaults. */
  readonly markers?: Markers | undefined;
  /** True if output that is a single value, or none at all, is not converted to a string. */
  readonly keepsType?: boolean;
  /** The offset at which the template begins in the source text. */
  readonly from?: number;
  /** Finds included templates. If it is absent, no other template can be included. */
  readonly find?: FindTemplate | undefined;
}
