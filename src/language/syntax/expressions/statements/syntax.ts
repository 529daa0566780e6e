import type { Locate, Source } from '../../../../core/source.ts';
import type { Node, Word } from '../syntax.ts';
import type { Markers } from './markers.ts';
import type { WhiteSpace } from './segments.ts';

/** A parameter of a macro. */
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

/** A statement of a template file, or what stands between statements. */
export type Statement =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'output'; readonly of: Node }
  | IfStatement
  | ForStatement
  | { readonly kind: 'set'; readonly targets: readonly Word[]; readonly value: Node }
  /** `{% set ns.found = true %}`, for what `{% set ns = namespace(…) %}` made. */
  | { readonly kind: 'set-member'; readonly of: Word; readonly member: Word; readonly value: Node }
  /** `{% set text %}…{% endset %}`. `filtered`: an expression over `BODY`. */
  | { readonly kind: 'set-block'; readonly target: Word; readonly filtered: Node; readonly body: Body }
  | { readonly kind: 'filter'; readonly filtered: Node; readonly body: Body }
  /** Worked out for what it does, as `{% do list.append(1) %}`. */
  | { readonly kind: 'do'; readonly value: Node }
  /** Ends a loop, or one round of it. */
  | { readonly kind: 'break' | 'continue' }
  /** `{% call box('title') %}…{% endcall %}`: a macro that writes the body where it calls `caller()`. */
  | { readonly kind: 'call'; readonly call: Node; readonly parameters: readonly MacroParameter[]; readonly body: Body }
  /** Another template in its place. */
  | { readonly kind: 'include'; readonly template: ParsedTemplate }
  /** The same for a name that an expression gives. */
  | { readonly kind: 'include-named'; readonly name: Node; readonly load: (file: string) => ParsedTemplate | undefined }
  /** What another template sets, by the names that it gets here, or as one map. Its macros are called by name. */
  | {
      readonly kind: 'import';
      readonly template: ParsedTemplate;
      readonly as: string | undefined;
      readonly names: ReadonlyMap<string, string>;
    }
  /** What a template that extends this one may replace. */
  | { readonly kind: 'block'; readonly name: string; readonly body: Body }
  | {
      readonly kind: 'with';
      readonly bindings: readonly { readonly name: Word; readonly value: Node }[];
      readonly body: Body;
    }
  | MacroStatement;

export type Body = readonly Statement[];

/** The text of a template file, as it is written. */
export interface ParsedTemplate {
  readonly body: Body;
  /** The macros defined at the template's top level. */
  readonly macros: ReadonlyMap<string, MacroStatement>;
  /** Macros of other templates, by the name that they are called by: `m.line`, or `line`. */
  readonly imported: ReadonlyMap<string, { readonly template: ParsedTemplate; readonly name: string }>;
  /** The template whose blocks this one replaces. */
  readonly extended: ParsedTemplate | undefined;
  /** Every name in its expressions. */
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

/** Finds the text of a template that another one names; undefined where there is none, which is reported unless `isQuiet`. */
export type FindTemplate = (name: string, isQuiet: boolean) => Source | undefined;

export interface TemplateOptions {
  readonly whiteSpace: WhiteSpace;
  /** The delimiters that differ from Jinja's defaults. */
  readonly markers?: Markers | undefined;
  /** Where the template begins in its text. */
  readonly from?: number;
  /** Absent: other templates cannot be included. */
  readonly find?: FindTemplate | undefined;
}
