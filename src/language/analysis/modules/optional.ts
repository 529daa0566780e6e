import type { MissingReference } from '../../../core/diagnostic.ts';
import { Failure } from '../../../core/failure.ts';
import { control, type Module } from '../../../core/module.ts';
import { Type } from '../../../core/schema.ts';
import type { Span } from '../../../core/source.ts';
import { nearMiss } from '../../hints/did-you-mean.ts';
import type { TypedTemplate } from '../../templates/template.ts';
import type { Context } from '../context.ts';

/** A missing file or module that a step needs. */
export interface MissingDependency {
  readonly code: 'file-not-found' | 'unknown-module';
  readonly name: string;
  readonly absent: MissingReference;
  /** True if the missing item exists in Ansible, but quorate cannot use it. */
  readonly isUnsupported?: true | undefined;
  readonly span: Span;
  readonly message: string;
  /** The existing names of the same kind, used to detect typos. */
  readonly known: Iterable<string>;
}

/**
 * Warns and returns true if the error can be deferred to the run: the step may be skipped and the name is not a likely
 * typo. `when` holds the step's own conditions.
 */
export function deferToRun(
  { analysis, names }: Context,
  when: readonly TypedTemplate[],
  lacking: MissingDependency,
): boolean {
  const { code, name, span, message, known, absent } = lacking;
  const isOptional = names.isOptional || (when.length > 0 && !names.isStrict);
  if (!isOptional || nearMiss(name, known) !== undefined) return false;
  analysis.warning(code, span, message, {
    hint: 'the task fails if its conditions are true',
    doubt: lacking.isUnsupported ? 'unsupported' : 'not-checked',
    absent,
  });
  return true;
}

/** Creates a placeholder for a missing module, which fails when it is run. */
export function absentModule({ name, message }: MissingDependency, hint: string | undefined): Module {
  const open = Type.Object({}, { additionalProperties: true });
  const module = control({
    name,
    summary: message,
    description: '',
    params: open,
    returns: open,
    examples: [],
    control() {
      throw new Failure('unknown-module', message, { note: hint });
    },
  });
  return { ...module, freeForm: '_raw_params', checkParams: () => [] };
}
