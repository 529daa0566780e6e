/**
 * Thrown by an operator, filter or test for invalid values. The calling expression adds the source span by converting
 * it to a `Failure`.
 */
export class OperandError extends Error {
  readonly hint: string | undefined;
  /** Ansible's wording of the error, used as the result's `msg` because playbooks may match on it. */
  readonly msg: string | undefined;
  constructor(message: string, hint?: string, msg?: string) {
    super(message);
    this.hint = hint;
    this.msg = msg;
  }
}

/** Thrown if a lookup finds nothing. `default(…)` handles it only within the same expression. */
export class NotFound extends OperandError {}
