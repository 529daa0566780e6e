import { Failure } from '../../../core/failure.ts';
import { VARIABLE_NAME } from '../../../core/host.ts';
import type { Loop } from '../../../core/plan.ts';
import { isList, OMIT, Unknown, type Value, type ValueMap } from '../../../core/value.ts';
import { withoutUndefined } from '../../../core/without-undefined.ts';
import { type VariableScope, valuesLayer } from './scope.ts';
import { textOf, throwIfLost } from './values.ts';

/**
 * One iteration of a loop, with its variable scope and label. A step without a loop has a single iteration without a
 * label.
 */
export interface Iteration {
  readonly names: VariableScope;
  /** Names the iteration in events. If the items are hidden, it is their number. */
  readonly label?: string;
  /** The label as it would be without `no_log`. Hosts whose keys are equal share the iteration. */
  readonly key?: string;
  /** True if the playbook has chosen the label, which may then outlast the run. */
  readonly hasChosenLabel?: boolean;
  readonly item?: Value;
  /** The variables that the loop sets, such as the item and its index. */
  readonly loopVars?: ValueMap;
}

/**
 * Returns the iterations of a loop, or `Unknown` if its list is unknown. Throws Failure if the loop's value is not a
 * list.
 */
export function iterationsOf(loop: Loop, names: VariableScope, isHidden = false): readonly Iteration[] | Unknown {
  const list = loop.list.render(names);
  if (list instanceof Unknown) return list;
  if (!isList(list)) {
    throw new Failure('type-mismatch', `a loop needs a list, not ${textOf(list)}`, {
      span: loop.list.span,
      note:
        typeof list === 'string'
          ? "`| split(',')` turns a string of several items into a list"
          : 'write `[…]` around it',
    });
  }
  const variable = variableOf(loop, names);
  if (variable instanceof Unknown) return variable;
  const hasChosenLabel = loop.label !== undefined || loop.list.literal;
  return list.map((item, index) => {
    const loopVars = {
      [variable]: item,
      ansible_loop_var: variable,
      ...(loop.indexVariable === undefined
        ? {}
        : { [loop.indexVariable]: index, ansible_index_var: loop.indexVariable }),
      ...(loop.extended ? { ansible_loop: positionIn(list, index, false) } : {}),
    };
    // A result does not get `allitems`, with which the journal would grow with the square of the list.
    const withItems = loop.extended === 'all' ? { ansible_loop: positionIn(list, index, true) } : {};
    const itemNames = names.with(valuesLayer('handed', { ...loopVars, ...withItems }));
    const shown = loop.label?.render(itemNames) ?? item;
    // A resume finds the result of an item by its label.
    if (!isHidden) throwIfLost(shown);
    const key = textOf(shown);
    return { names: itemNames, item, loopVars, key, hasChosenLabel, label: isHidden ? `#${index + 1}` : key };
  });
}

function variableOf({ variable, computedVariable }: Loop, names: VariableScope): string | Unknown {
  if (!computedVariable) return variable;
  const name = computedVariable.render(names);
  if (name === OMIT || name === '') return variable;
  if (name instanceof Unknown || (typeof name === 'string' && VARIABLE_NAME.test(name))) return name;
  throw new Failure('invalid-value', `\`loop_var\` must be the name of a variable, not ${textOf(name)}`, {
    span: computedVariable.span,
    note: 'use letters, digits and _, no digit first',
  });
}

/** Builds the value of `ansible_loop` for one iteration. */
function positionIn(list: readonly Value[], index: number, withItems: boolean): ValueMap {
  const { length } = list;
  const [previtem, nextitem] = [list[index - 1], list[index + 1]];
  return {
    index: index + 1,
    index0: index,
    revindex: length - index,
    revindex0: length - index - 1,
    first: index === 0,
    last: index === length - 1,
    length,
    ...withoutUndefined({ previtem, nextitem, allitems: withItems ? list : undefined }),
  };
}
