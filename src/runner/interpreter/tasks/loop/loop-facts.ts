// Each item of a `set_fact` loop has the facts in its result. If the loop builds a list, these results together grow
// with the square of its length, so a long loop keeps the facts only for `register` and for `--json`.
import { isList, isMap, type Value } from '../../../../core/value.ts';
import type { ExecutionResult } from '../../result.ts';
import type { Execution } from '../execution.ts';

/** The number of items whose results always keep their facts. */
const ITEMS_WITH_FACTS = 50;

/** A program may read the facts from any event of `--json`, so that output stays whole. */
function mayDropFacts({ task: { module }, pass }: Execution): boolean {
  return module.kind === 'control' && module.namesFacts === true && !pass.deps.options.json;
}

/** Returns as much of an item's result as the loop needs until its end. */
export function itemResultToKeep(
  execution: Execution,
  index: number,
  { facts: _, ...result }: ExecutionResult,
): ExecutionResult {
  if (!mayDropFacts(execution) || execution.task.register !== undefined) return result;
  return { ...result, register: abridgeItem(result.register, index) };
}

/** Returns the result of a loop for its event. The events of its items have already reported their facts. */
export function loopResultToReport(execution: Execution, result: ExecutionResult): ExecutionResult {
  const { register } = result;
  if (!mayDropFacts(execution) || !isMap(register) || !register.results || !isList(register.results)) return result;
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
