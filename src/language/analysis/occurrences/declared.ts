import type { Risk } from '../../../core/guard.ts';
import { orUndefined } from '../../../core/limits/or-undefined.ts';
import type { Module } from '../../../core/module.ts';
import type { Json } from '../../../core/value.ts';

type Params = Readonly<Record<string, Json>>;

/** Returns the risks of a task that can be determined from its parameters alone. */
export function risksOf(module: Module, params: Params): readonly Risk[] {
  switch (module.kind) {
    case 'converge':
      return emptyOnError(() => module.expectedRisks?.(params) ?? []);
    case 'act':
      // The risks of other actions are known only in a run.
      return module.commands ? emptyOnError(() => module.risks(params, '', new Map())) : [];
    case 'observe':
    case 'control':
      return [];
  }
}

/** The commands that the task runs, each as a list of words. */
export function commandsOf(module: Module, params: Params): readonly (readonly string[])[] {
  const commands = module.kind === 'act' ? emptyOnError(() => module.commands?.(params) ?? []) : [];
  // Drop malformed commands, because a module may return anything if its parameters are invalid.
  return commands.filter(words => words.every(word => typeof word === 'string'));
}

/**
 * Runs a module's code, and returns an empty list if it throws. Other checks report invalid parameters and defects in
 * custom modules.
 */
function emptyOnError<T>(work: () => readonly T[]): readonly T[] {
  return orUndefined(() => work()) ?? [];
}
