import type { Level } from '../../../core/precedence.ts';
import type { Template } from '../../../core/template.ts';
import type { Json } from '../../../core/value.ts';
import type { TypedTemplate } from '../../templates/template.ts';
import { type StaticNames, staticValue, unknownItem } from '../occurrences/static-values.ts';
import type { PlacedLayer } from './layers.ts';

/** The current iteration of each unrolled loop, keyed by the template of its list. */
export type Iterations = ReadonlyMap<TypedTemplate, number>;

/**
 * The precedence levels whose values are certain unless a higher level defines the same name. The other levels depend
 * on conditions, hosts or earlier tasks.
 */
const certain: ReadonlySet<Level> = new Set<Level>(['play', 'block', 'task', 'role-params', 'handed']);

/** Include vars and role params are evaluated once, where they are passed. Other variables are evaluated at each use. */
const isGiven = ({ level }: PlacedLayer): boolean => level === 'handed' || level === 'role-params';

/** Returns the template from which a variable certainly gets its value, and the layers that this template sees. */
function definitionOf(name: string, layers: readonly PlacedLayer[]): [Template, readonly PlacedLayer[]] | undefined {
  for (const layer of layers) {
    const { names, loop, level, outer = [] } = layer;
    const named = names.get(name);
    if (!named) continue;
    if (loop) return [loop.list, outer];
    if ('check' in named && certain.has(level)) return [named, isGiven(layer) ? outer : layers];
    if (level !== 'handed') return undefined;
  }
  return undefined;
}

/** Resolves variables at a point in the playbook, as far as possible without running it. */
export class StaticScope {
  readonly #layers: readonly PlacedLayer[];
  readonly #iterations: Iterations;
  /** A cache shared with the outer scopes in which this scope's values were defined. */
  readonly #scopes: Map<readonly PlacedLayer[], StaticScope>;
  readonly #values = new Map<TypedTemplate, Json | undefined>();
  readonly #underway = new Set<TypedTemplate>();

  constructor(
    layers: readonly PlacedLayer[],
    iterations: Iterations,
    scopes: Map<readonly PlacedLayer[], StaticScope> = new Map(),
  ) {
    this.#layers = layers;
    this.#iterations = iterations;
    this.#scopes = scopes;
  }

  readonly get: StaticNames = name => {
    for (const layer of this.#layers) {
      const named = layer.names.get(name);
      if (!named) continue;
      if (layer.loop) return name === layer.loop.variable ? this.#item(layer, layer.loop) : undefined;
      if ('check' in named) {
        if (!certain.has(layer.level)) return undefined;
        if (!this.#underway.has(named)) return this.#valueOf(named, layer);
      } else if (layer.level !== 'handed') return undefined;
      // Otherwise it is the type of a value that an outer layer has.
    }
    return undefined;
  };

  /**
   * Returns the names on which the templates depend in the end. A variable whose definition is certain is replaced by
   * the names in that definition, and a loop's item by those in its list.
   */
  sourcesOf(templates: readonly Template[]): ReadonlySet<string> {
    const sources = new Set<string>();
    // The map grows while it is read, and has each definition only once.
    const definitions = new Map(templates.map(template => [template, this.#layers]));
    for (const [template, layers] of definitions) {
      for (const { name } of template.uses()) {
        const definition = definitionOf(name, layers);
        if (definition) definitions.set(...definition);
        else sources.add(name);
      }
    }
    return sources;
  }

  /** True if every enclosing loop has enough items to reach this iteration, or its length is unknown. */
  get isReached(): boolean {
    return this.#layers.every(layer => {
      const items = layer.loop && this.#itemsOf(layer, layer.loop);
      return !layer.loop || !items || this.#iterationOf(layer.loop) < items.length;
    });
  }

  #valueOf(template: TypedTemplate, layer: PlacedLayer): Json | undefined {
    if (this.#values.has(template)) return this.#values.get(template);
    this.#underway.add(template);
    const value = staticValue(template, isGiven(layer) ? this.#outside(layer) : this.get);
    this.#underway.delete(template);
    this.#values.set(template, value);
    return value;
  }

  #item(layer: PlacedLayer, loop: NonNullable<PlacedLayer['loop']>): Json {
    const iteration = this.#iterationOf(loop);
    return this.#itemsOf(layer, loop)?.[iteration] ?? unknownItem(loop.variable, iteration);
  }

  #itemsOf(layer: PlacedLayer, { list }: NonNullable<PlacedLayer['loop']>): readonly Json[] | undefined {
    if (!this.#values.has(list)) this.#values.set(list, staticValue(list, this.#outside(layer)));
    const items = this.#values.get(list);
    return Array.isArray(items) ? items : undefined;
  }

  #iterationOf({ list }: NonNullable<PlacedLayer['loop']>): number {
    return this.#iterations.get(list) ?? 0;
  }

  #outside({ outer = [] }: PlacedLayer): StaticNames {
    const known = this.#scopes.getOrInsertComputed(outer, () => new StaticScope(outer, this.#iterations, this.#scopes));
    return known.get;
  }
}
