// A run waits for the restart that a command line asks for. It must not insist on one that the line may leave out.

import type { Effect } from './effects.ts';
import { nameOf } from './programs.ts';

/** The programs that can put a command off for hours. A host does not show that as a coming shutdown. */
const SCHEDULERS = /^(systemd-run|at|batch)$/;

/** The words with which a command takes effect shortly after it has returned. */
const DETACHES = /^(setsid|cmsh|--no-block)$/;

/** The wrappers that run their command only for some inputs, or after some event. */
const CONDITIONAL_WRAPPERS = /^(find|parallel|trap|xargs)$/;

const hasWord = (words: readonly string[], pattern: RegExp): boolean => words.some(word => pattern.test(nameOf(word)));

/** Marks the restarts of a command that may not run. */
export function asConditional(effects: readonly Effect[], words: readonly string[]): readonly Effect[] {
  if (hasWord(words, SCHEDULERS)) return asScheduled(effects);
  const conditional = effects.map((effect): Effect => {
    if (effect.kind !== 'service' || !effect.replacesProcess) return effect;
    return { ...effect, replacesProcess: undefined, isConditional: true };
  });
  return hasWord(words, DETACHES) ? asDelayed(conditional) : conditional;
}

/** Marks the conditional restarts of a command that may still run when its line has ended. */
export function asDelayed(effects: readonly Effect[]): readonly Effect[] {
  return effects.map(effect =>
    effect.kind === 'service' && effect.isConditional ? { ...effect, mayComeLater: true } : effect,
  );
}

/** A scheduled restart counts as certain, because no wait could rule it out. */
function asScheduled(effects: readonly Effect[]): readonly Effect[] {
  return effects.map((effect): Effect => {
    if (effect.kind !== 'service' || !effect.isConditional) return effect;
    return { ...effect, replacesProcess: true, isConditional: undefined, mayComeLater: undefined };
  });
}

/** Returns the effects of the commands that a wrapper runs, as seen from the line that calls the wrapper. */
export function throughWrapper(effects: readonly Effect[], words: readonly string[]): readonly Effect[] {
  const program = nameOf(words[0] ?? '');
  if (CONDITIONAL_WRAPPERS.test(program)) return asConditional(effects, words);
  if (SCHEDULERS.test(program)) return asScheduled(effects);
  return DETACHES.test(program) ? asDelayed(effects) : effects;
}
