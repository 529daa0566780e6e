import type { State } from '../../lab/standin/state.ts';
import type { Store } from '../../lab/standin/store.ts';

/** Keeps the stand-in's state in memory. Changes are visible at once, and `watch` reports each. */
export function memoryStore(initial: State): Store & { readonly state: State } {
  let state = structuredClone(initial);
  const watchers = new Set<() => void>();
  return {
    get state() {
      return state;
    },
    load: async () => structuredClone(state),
    update: async change => {
      const copy = structuredClone(state);
      if (!change(copy)) return copy;
      state = copy;
      for (const tell of watchers) tell();
      return structuredClone(copy);
    },
    watch: (onChange, signal) => {
      watchers.add(onChange);
      signal.addEventListener('abort', () => watchers.delete(onChange));
    },
  };
}
