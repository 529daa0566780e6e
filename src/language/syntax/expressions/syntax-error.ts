import type { Doubt } from '../../../core/diagnostic.ts';

/** What stops the reading of an expression. Thrown inside the reader only; its callers get a diagnostic. */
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
