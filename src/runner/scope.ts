import type { RoleScope } from '../core/plan.ts';
import { insertLayer, type Level } from '../core/precedence.ts';
import type { Derived, Machine, Scope, Template } from '../core/template.ts';
import type { Value } from '../core/value.ts';

/** Variables of one origin. `values` are constant; `vars` are rendered at each use, as in Ansible. */
export type Layer = { readonly level: Level } & (
  | { readonly kind: 'values'; readonly values: ReadonlyMap<string, Value> }
  | { readonly kind: 'vars'; readonly vars: ReadonlyMap<string, Template> }
);

/**
 * The names that a task sees, as layers by falling precedence. `fixed` names cannot be overridden. A var is rendered in
 * the scope that uses it, so a play's vars may use a loop's item. A var that refers to its own name gets the value of
 * the next lower layer.
 */
export class Names implements Scope {
  readonly #fixed: ReadonlyMap<string, () => Value>;
  readonly #layers: readonly Layer[];
  readonly #rendering = new Set<Template>();

  readonly derived: Derived | undefined;
  readonly machine: Machine | undefined;

  constructor(
    fixed: ReadonlyMap<string, () => Value>,
    layers: readonly Layer[],
    { derived, machine }: Pick<Scope, 'derived' | 'machine'> = {},
  ) {
    this.#fixed = fixed;
    this.derived = derived;
    this.machine = machine;
    this.#layers = layers.reduce<readonly Layer[]>(insertLayer, []);
  }

  get(name: string): Value | undefined {
    const fixed = this.#fixed.get(name);
    if (fixed) return fixed();
    for (const layer of this.#layers) {
      if (layer.kind === 'values') {
        const value = layer.values.get(name);
        if (value !== undefined) return value;
      } else {
        const template = layer.vars.get(name);
        if (template !== undefined && !this.#rendering.has(template)) return this.#render(template);
      }
    }
    return undefined;
  }

  names(): Iterable<string> {
    const inLayers = this.#layers.flatMap(layer => [...(layer.kind === 'values' ? layer.values : layer.vars).keys()]);
    return new Set([...this.#fixed.keys(), ...inLayers]);
  }

  /** Adds layers, each with precedence over those of its own level. */
  with(...layers: readonly Layer[]): Names {
    return new Names(this.#fixed, [...this.#layers.toReversed(), ...layers], this);
  }

  /** The same names, for expressions that must have no effect: what depends on this machine is unknown. */
  withoutMachine(): Names {
    return new Names(this.#fixed, this.#layers.toReversed(), { derived: this.derived });
  }

  /** The names inside a role. */
  inRole({ params, blockVars, vars, defaults }: RoleScope): Names {
    return this.with(
      ...varsLayer('role-params', params),
      ...varsLayer('block', blockVars),
      ...varsLayer('role-vars', vars),
      ...varsLayer('role-defaults', defaults),
    );
  }

  #render(template: Template): Value {
    this.#rendering.add(template);
    try {
      return template.render(this);
    } finally {
      this.#rendering.delete(template);
    }
  }
}

export function varsLayer(level: Level, vars: ReadonlyMap<string, Template>): readonly Layer[] {
  return vars.size === 0 ? [] : [{ level, kind: 'vars', vars }];
}

export function valuesLayer(level: Level, values: Readonly<Record<string, Value>>): Layer {
  return { level, kind: 'values', values: new Map(Object.entries(values)) };
}
