import type { Risk } from '../../../core/guard.ts';
import type { Module } from '../../../core/module.ts';
import type { Json } from '../../../core/value.ts';

type Params = Readonly<Record<string, Json>>;

/** The risks of a task, as far as its parameters tell. */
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
  // Invalid parameters can yield anything.
  return commands.filter(words => words.every(word => typeof word === 'string'));
}

/** Ignores errors of a module: other checks report invalid parameters and defects of custom modules. */
function emptyOnError<T>(work: () => readonly T[]): readonly T[] {
  try {
    return work();
  } catch {
    return [];
  }
}
