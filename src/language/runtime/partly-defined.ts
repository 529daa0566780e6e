// Ansible renders only those parts of a variable that an expression uses. quorate renders the whole variable, and falls
// back on its parts if one of them is undefined.

import { Undefined } from '../../core/failure.ts';
import type { Scope, Template } from '../../core/template.ts';
import { Unknown, type Value } from '../../core/value.ts';
import { Missing, type Slot } from './missing.ts';

/** Renders one part of a list or a map. Returns undefined if there is no such part. */
type RenderPart = (key: Value) => Value | undefined;

/** Thrown for a written list or map that has an undefined part. It reads like the failure of that part. */
class UndefinedPart extends Undefined {
  readonly original: Undefined;
  readonly renderPart: RenderPart;

  constructor(original: Undefined, renderPart: RenderPart) {
    super(original.code, original.message, original);
    this.original = original;
    this.renderPart = renderPart;
  }
}

/** A list or a map that is defined, and whose parts can be read, but that cannot be used as a whole. */
export class PartlyDefined extends Missing {
  readonly gap: UndefinedPart;

  constructor(gap: UndefinedPart) {
    super(() => gap.original);
    this.gap = gap;
  }

  part(key: Value): Slot {
    if (key instanceof Unknown) return key;
    try {
      const value = this.gap.renderPart(key);
      return value === undefined ? new Missing(this.failure) : value;
    } catch (error) {
      return slotOfFailure(error);
    }
  }
}

export const isUndefined = (slot: Slot): boolean => slot instanceof Missing && !(slot instanceof PartlyDefined);

/** As in Ansible, a variable is undefined if its own template uses an undefined value. Rethrows any other error. */
export function slotOfFailure(error: unknown): Missing {
  if (error instanceof UndefinedPart) return new PartlyDefined(error);
  if (error instanceof Undefined) return new Missing(() => error);
  throw error;
}

/** The parts that are being rendered. One that refers to itself is undefined. */
const inProgress = new Set<Template>();

/** Renders a written list or map. If that fails for an undefined value, the failure gives access to the other parts. */
export function withParts(scope: Scope, renderAll: () => Value, find: (key: Value) => Template | undefined): Value {
  try {
    return renderAll();
  } catch (error) {
    if (!(error instanceof Undefined)) throw error;
    throw new UndefinedPart(error instanceof UndefinedPart ? error.original : error, key => {
      const part = find(key);
      if (!part || inProgress.has(part)) return undefined;
      inProgress.add(part);
      try {
        return part.render(scope);
      } finally {
        inProgress.delete(part);
      }
    });
  }
}
