import type { TypedTemplate } from '../../templates/template.ts';
import type { Type } from '../../types/types.ts';
import type { VariableDefinition } from './layers.ts';

interface Checks {
  /** Returns the type of a value and reports its mistakes. */
  check(template: TypedTemplate): Type;
  /** Returns the type of a value and reports nothing. */
  typeOnly(template: TypedTemplate): Type;
}

/** Computes the type of a variable where it is used, and remembers it until the visible names change. */
export class VariableTypes {
  private readonly checks: Checks;
  private readonly underway = new Set<VariableDefinition>();
  private readonly workedOut = new Set<VariableDefinition>();
  /** The cached types of the variables in the current scope. */
  private types = new Map<VariableDefinition, Type>();
  /** Counts the variable changes that outlive their scope. */
  private changes = 0;
  /** Counts the uses of variables that may be overridden in a run. */
  guesses = 0;
  /** The variables whose types depend on values that may be overridden. */
  private readonly guessed = new Set<VariableDefinition>();
  /** True while errors are suppressed, because the expression being checked handles undefined values. */
  private tolerating = false;

  constructor(checks: Checks) {
    this.checks = checks;
  }

  /** True while the value of any variable is being checked. */
  get isInVariable(): boolean {
    return this.underway.size > 0;
  }

  /** True while the value of this variable is being checked, in which the variable itself is not visible. */
  isUnderway(named: VariableDefinition): boolean {
    return this.underway.has(named);
  }

  /** True if the value of this variable uses the other variable whose value is being checked. */
  isUnderwayOutside(named: VariableDefinition): boolean {
    return [...this.underway].slice(0, -1).includes(named);
  }

  isChecked(named: VariableDefinition): boolean {
    return this.workedOut.has(named);
  }

  typeOf(named: VariableDefinition): Type {
    if (!('check' in named)) return named;
    if (this.guessed.has(named)) this.guesses += 1;
    const guessesBefore = this.guesses;
    const known = this.types.get(named);
    if (known && (this.tolerating || this.workedOut.has(named))) return known;
    if (!this.tolerating) this.workedOut.add(named);
    this.underway.add(named);
    const type = this.tolerating ? this.checks.typeOnly(named) : this.checks.check(named);
    this.underway.delete(named);
    this.types.set(named, type);
    if (this.guesses > guessesBefore) this.guessed.add(named);
    return type;
  }

  /**
   * Infers a variable's type without reporting errors, for a use that tolerates undefined. Errors are reported at a
   * strict use, or at the end.
   */
  tolerated(named: VariableDefinition): Type {
    const before = this.tolerating;
    this.tolerating = true;
    const type = this.typeOf(named);
    this.tolerating = before;
    return type;
  }

  /** Runs `inside`, then restores the cached types, unless a change outlives the scope. */
  restoring<T>(inside: () => T): T {
    const { types, changes } = this;
    const result = inside();
    this.types = changes === this.changes ? types : new Map();
    return result;
  }

  /** Clears the cached types until the enclosing `restoring` call ends. */
  forget(): void {
    this.types = new Map();
  }

  /** Clears the cached types permanently, so that `restoring` does not bring them back. */
  changed(): void {
    this.changes += 1;
    this.types = new Map();
  }
}
