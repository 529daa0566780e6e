// The event of each item has its result, so a long loop need not keep or report all of them a second time.
import { isList, isMap, type Value } from '../../../../core/value.ts';
import { statusFieldsOf } from '../../../journal/lasting/lasting-event.ts';
import type { ExecutionResult } from '../../result.ts';
import type { Execution } from '../execution.ts';

/** The number of items whose results keep their facts in the event of the whole loop. */
const ITEMS_WITH_FACTS = 50;

/** Returns as much of an item's result as the loop needs until its end. A `rescue` section can read it too. */
export function itemResultToKeep(
  { task, rescued }: Execution,
  { facts: _, ...result }: ExecutionResult,
): ExecutionResult {
  const isNeeded = task.register !== undefined || rescued || result.fault !== undefined;
  return isNeeded || !isMap(result.register) ? result : { ...result, register: statusFieldsOf(result.register) };
}

/**
 * Returns the result of a loop for its event. If a loop of `set_fact` builds a list, the facts of its items together grow
 * with the square of its length. A program may read them from any event of `--json`, so that output stays whole.
 */
export function loopResultToReport({ task: { module }, pass }: Execution, result: ExecutionResult): ExecutionResult {
  const { register } = result;
  const mayDropFacts = module.kind === 'control' && module.namesFacts === true && !pass.deps.options.json;
  if (!mayDropFacts || !isMap(register) || !register.results || !isList(register.results)) return result;
  return { ...result, register: { ...register, results: register.results.map(abridgeItem) } };
}

function abridgeItem(item: Value, index: number): Value {
  if (index < ITEMS_WITH_FACTS || !isMap(item)) return item;
  const { ansible_facts: facts = null } = item;
  if (!isMap(facts)) return item;
  const isFact = (name: string): boolean => Object.hasOwn(facts, name) && name !== 'changed' && name !== 'failed';
  const kept = Object.keys(item).filter(name => name !== 'ansible_facts' && !isFact(name));
  return Object.fromEntries(kept.map(name => [name, item[name] ?? null]));
}
