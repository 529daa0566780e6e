import type { Doubt } from '../../../core/diagnostic.ts';

/** A syntax error in an expression. It is internal to the parser, whose callers get a diagnostic. */
export class ExpressionSyntaxError extends Error {
  readonly start: number;
  readonly end: number;
  readonly hint: string | undefined;
  /** Set if Jinja may accept the text. */
  readonly doubt: Doubt | undefined;

  constructor(message: string, start: number, end: number, hint?: string, doubt?: Doubt) {
    super(message);
    this.start = start;
    this.end = end;
    this.hint = hint;
    this.doubt = doubt;
  }
}
