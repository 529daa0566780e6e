import type { FalseCondition, Status } from '../../core/event.ts';
import { Undefined } from '../../core/failure.ts';
import type { Login } from '../../core/inventory.ts';
import type { Change, Module } from '../../core/module.ts';
import type { Task } from '../../core/plan.ts';
import type { Scope } from '../../core/template.ts';
import { isMap, type JsonMap, mapIn, Unknown, type Value, type ValueMap } from '../../core/value.ts';
import { isCatchable, type TaskFault } from './fault.ts';
import type { Iteration } from './variables/loop.ts';

/** The result of a module that ran. */
export interface CompletedOutcome {
  readonly kind: 'done';
  readonly changed: boolean;
  readonly changes: readonly Change[];
  /** The module's own return value. */
  readonly result: ValueMap;
  /** The facts that the module set. */
  readonly facts?: ValueMap | undefined;
  /** Passed on as the `answer` field of the `ended` event. */
  readonly answer?: 'yes' | 'no';
  /** A human-readable description of the result. */
  readonly text?: string | undefined;
  /**
   * True if the user declared the interrupted task complete. Its result is unknown, so its conditions are not
   * evaluated.
   */
  readonly assumed?: true;
  /** The task's own `check_mode` prevented the change: only the difference was determined. */
  readonly notMade?: true;
  /** True if that `check_mode` has skipped an action whose effect cannot be predicted. */
  readonly isSkipped?: true;
  /** True if `until` never held but `failed_when` accepts that. As in Ansible, the result's `failed` is still true. */
  readonly isExhausted?: true;
  /** True if the module has failed, and `failed_when` has accepted that. */
  readonly isAccepted?: true;
  /** Check mode: conditions on the result that could not be evaluated. */
  readonly open?: UnevaluatedConditions;
}

/** Conditions on the result that depend on tasks that were not run. */
export interface UnevaluatedConditions {
  /** The result fields that are unknown because these conditions could not be evaluated. */
  readonly fields: { readonly changed?: Unknown; readonly failed?: Unknown };
  readonly text: string;
}

/** Check mode: the task was not run, or depends on a task that was not run. */
export interface UnknownOutcome {
  readonly kind: 'unknown';
  readonly because: Unknown;
  readonly changes: readonly Change[];
  /** Why the result could not be predicted, if there is more to say. */
  readonly text?: string | undefined;
}

export type ModuleOutcome = CompletedOutcome | UnknownOutcome;

/** The result of one execution of a task. */
export interface ExecutionResult {
  readonly status: Status;
  readonly fault?: TaskFault;
  /** The host on which the task ran. Absent if it ended before a host was determined. */
  readonly on?: string;
  /** The user and connection settings that override the inventory's. */
  readonly as?: Login;
  readonly changes: readonly Change[];
  /** The registered value. */
  readonly register: Value;
  readonly facts?: ValueMap;
  /** Passed on as the `answer` field of the `ended` event. */
  readonly answer?: 'yes' | 'no';
  readonly text?: string;
  /** True if the change was made by hand, or before the resume went back. */
  readonly madeChange?: boolean;
  /** A hash of the parameters, for the journal. */
  readonly digest?: string | undefined;
  /** The command with its values, if the changes have it as written. */
  readonly command?: string | undefined;
  readonly environmentDigests?: Readonly<Record<string, string>> | undefined;
  readonly lookupDigests?: Readonly<Record<string, string>> | undefined;
  /** True if the task's own `check_mode` prevented the change. */
  readonly notMade?: true;
  /** The false condition that caused the task to be skipped. */
  readonly condition?: FalseCondition;
  /** For a loop, the variable scope of each item that was not skipped. */
  readonly itemNames?: readonly Scope[];
}

/** Adds the fields that every result has to the module's own. */
export function commonFields(
  state: { changed: boolean; failed?: boolean; skipped?: boolean; message?: string },
  moduleFields: ValueMap = {},
): ValueMap {
  const { changed, failed = false, skipped = false, message = '' } = state;
  const ownMessage = typeof moduleFields.message === 'string' ? moduleFields.message : '';
  return {
    ...moduleFields,
    changed,
    failed,
    // Omit `skipped` unless it is true, because Ansible playbooks test `result.skipped is defined`.
    ...(skipped ? { skipped } : {}),
    message: message === '' ? ownMessage : message,
  };
}

/** Adds the field `unreachable` to the result if the task sets `ignore_unreachable`. */
export function withReachability({ ignoreUnreachable }: Task, result: ValueMap, unreachable: boolean): ValueMap {
  return ignoreUnreachable ? { ...result, unreachable } : result;
}

export function skippedRegister(): ValueMap {
  return commonFields(
    { changed: false, skipped: true, message: 'its condition is false' },
    { skip_reason: 'Conditional result was False' },
  );
}

/** The registered value after a failure: the message, and the part of the result that is known. */
export function failedRegister(fault: TaskFault): ValueMap {
  const { code, message, result } = fault.failure;
  // In Ansible, `exception` holds the Python traceback.
  const exception = code === 'evaluation-failed' && !(fault.failure instanceof Undefined) ? { exception: message } : {};
  // As in Ansible, a result is either `failed` or `unreachable`.
  const failed = fault.kind !== 'unreachable';
  return commonFields({ changed: result.changed === true, failed, message }, { msg: message, ...exception, ...result });
}

/** The result of a change whose outcome is unknown: every field that the module declares is unknown. */
export function unknownRegister(module: Module, dependsOn: string): ValueMap {
  const fields = Object.keys(schemaProperties(module));
  return Object.fromEntries(fields.map(field => [field, new Unknown(dependsOn)]));
}

/** The fields of a result that the module's schema marks with `secret: true`. */
export function secretsOf(module: Module, result: ValueMap): readonly Value[] {
  const properties = schemaProperties(module);
  return Object.entries(result).flatMap(([field, value]) => (mapIn(properties[field]).secret === true ? [value] : []));
}

const schemaProperties = ({ returns }: Module): JsonMap => mapIn(mapIn(returns).properties);

/** The status for a fault; handled faults are not failures. */
export function statusOf(fault: TaskFault, caught: { ignored: boolean; rescued: boolean }): Status {
  if (fault.kind === 'unreachable') return caught.ignored ? 'ignored' : 'unreachable';
  if (fault.kind === 'interrupted') return 'stopped';
  if (!isCatchable(fault)) return 'failed';
  if (caught.ignored) return 'ignored';
  return caught.rescued ? 'rescued' : 'failed';
}

/**
 * The result of a loop: `results` in the order of the items, and common fields that combine them. Unknown ones stay
 * unknown.
 */
export function loopResult(results: readonly Value[]): Value {
  const failed = results.filter(result => isMap(result) && result.failed === true).length;
  const failures = failed > 0 ? `${failed} of ${results.length} items failed` : '';
  const skipped = negate(anyHas(results, 'skipped', false));
  const ending = skipped === true ? 'All items skipped' : 'All items completed';
  const result = {
    changed: anyHas(results, 'changed', true),
    failed: anyHas(results, 'failed', true),
    skipped,
    msg: failed > 0 ? 'One or more items failed' : ending,
    message: failures,
    results,
  };
  return results.length > 0 ? result : { ...result, message: 'no items', skipped_reason: 'No items in the list' };
}

/** True if the field is `wanted` in any result; otherwise unknown if it is unknown in one of them. */
function anyHas(results: readonly Value[], field: string, wanted: boolean): boolean | Unknown {
  const fields = results.map(result => (isMap(result) ? (result[field] ?? false) : result));
  return fields.includes(wanted) || (fields.find(value => value instanceof Unknown) ?? false);
}

function negate(value: boolean | Unknown): boolean | Unknown {
  return value instanceof Unknown ? value : !value;
}

/** Adds the variables of a loop to the result of an item. The item is also `item` if the loop gives it another name. */
export function withItem(result: Value, { item, loopVars }: Iteration): Value {
  if (!isMap(result) || item === undefined) return result;
  return { ...result, item, ...loopVars };
}

/** The status of a loop: the worst of its items. */
export function loopStatus(statuses: readonly Status[]): Status {
  const order: readonly Status[] = [
    'failed',
    'unreachable',
    'stopped',
    'rescued',
    'ignored',
    'unknown',
    'changed',
    'ok',
  ];
  return order.find(status => statuses.includes(status)) ?? 'skipped';
}
