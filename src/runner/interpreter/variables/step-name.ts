import type { Include, Task } from '../../../core/plan.ts';
import { sourceText } from '../../../core/source.ts';
import type { Scope, Template } from '../../../core/template.ts';
import { Unknown } from '../../../core/value.ts';
import { iterationsOf } from './loop.ts';
import { type VariableScope, valuesLayer } from './scope.ts';
import { textOf } from './values.ts';

/**
 * The rendered name of a step. Names are only for people, so if one cannot be rendered here (it uses the loop's item or
 * an unknown value), it is shown as written.
 */
export function stepName(step: { readonly name?: Template }, otherwise: string, names: Scope | undefined): string {
  const { name } = step;
  if (!name) return otherwise;
  try {
    const value = names ? name.render(names) : undefined;
    if (value !== undefined && value !== null && !(value instanceof Unknown)) return textOf(value);
  } catch {
    // Show it as written.
  }
  const written = sourceText(name.span).trim();
  return written.replace(/^(["'])(.*)\1$/s, '$2');
}

/** The name of an include, which must not show a hidden item. */
export function includeName(include: Include, names: Scope | undefined): string {
  return stepName(include, include.file, include.noLog && include.loop ? undefined : names);
}

/** The name of a whole task. In the name of a loop, `…` replaces what differs between items. */
export function taskName(task: Task, names: VariableScope | undefined): string {
  const { loop, module } = task;
  if (!loop || !names) return stepName(task, module.name, names);
  const allItems = names.with(valuesLayer('handed', { [loop.variable]: '…' }));
  return stepName(task, module.name, allItems).replaceAll(/\{\{(?:(?!\{\{).)*?\}\}/gs, '…');
}

/**
 * The name under which a task of a shipped playbook is announced. The items in these names are nodes, and the lists have
 * no lookups, so it is harmless to evaluate them once more.
 */
export function shippedTaskName(task: Task, names: VariableScope): string {
  try {
    const iterations = task.loop && !task.noLog ? iterationsOf(task.loop, names) : [];
    const [first, second] = iterations instanceof Unknown ? [] : iterations;
    if (first && !second) return stepName(task, task.module.name, first.names);
  } catch {
    // The task reports this itself, unless it is skipped.
  }
  return taskName(task, names).replaceAll('…', 'each node');
}
