import { Failure, Undefined } from '../../core/failure.ts';
import type { Locate } from '../../core/source.ts';
import type { Place, Word } from '../syntax/expressions/syntax.ts';
import { type Evaluate, Missing, type Slot } from './missing.ts';
import { NotFound, OperandError } from './operand-error.ts';
import { PartlyDefined } from './partly-defined.ts';

/** Converts the faults of an evaluation into failures that have a source location. */
export class PlacedFailures {
  readonly #locate: Locate;

  constructor(locate: Locate) {
    this.#locate = locate;
  }

  /** Converts a `OperandError` to a `Failure` at the given source location. Other errors are returned unchanged. */
  of(place: Place, error: unknown): unknown {
    if (!(error instanceof OperandError)) return error;
    return new Failure('evaluation-failed', error.message, this.#details(place, error));
  }

  /** Adds a source location to the error caused by using an undefined value. */
  ofUndefined(place: Place, error: unknown): Error {
    if (error instanceof OperandError && !(error instanceof NotFound))
      return new Undefined('evaluation-failed', error.message, this.#details(place, error));
    const failure = this.of(place, error);
    return failure instanceof Error ? failure : new Error(String(failure));
  }

  #details({ start, end }: Place, { hint, msg }: OperandError): ConstructorParameters<typeof Failure>[2] {
    return { span: this.#locate(start, end), note: hint, ...(msg ? { result: { msg } } : {}) };
  }

  at<T>(place: Place, work: () => T): T {
    try {
      return work();
    } catch (error) {
      throw this.of(place, error);
    }
  }

  /** Fails at run time for an unknown name. Static checks catch it earlier, except in templates read during the run. */
  unknownWord(kind: string, { text, start, end }: Word): Evaluate {
    const span = this.#locate(start, end);
    return () => {
      throw new Failure('evaluation-failed', `there is no ${kind} \`${text}\``, { span });
    };
  }

  /** Attaches a source location to an undefined result, for the error that is raised if the result is used. */
  withPlace(place: Place, result: Slot): Slot {
    if (!(result instanceof Missing) || result instanceof PartlyDefined) return result;
    return new Missing(() => this.ofUndefined(place, result.failure()));
  }
}
