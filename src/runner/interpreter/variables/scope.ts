import type { Play, RoleScope } from '../../../core/plan.ts';
import { byLevel, type Level } from '../../../core/precedence.ts';
import {
  type DerivationListener,
  EVERY_NAME,
  type Machine,
  type Scope,
  type Template,
} from '../../../core/template.ts';
import { isMap, mergedMaps, type Value } from '../../../core/value.ts';

/** Variables of one origin. `values` are constant; `vars` are rendered at each use, as in Ansible. */
export type Layer = { readonly level: Level } & (
  | { readonly kind: 'values'; readonly values: ReadonlyMap<string, Value> }
  | { readonly kind: 'vars'; readonly vars: ReadonlyMap<string, Template> }
);

/** The options that all variable scopes of a play share. */
interface ScopeOptions extends Pick<Scope, 'derived' | 'machine' | 'overridesMachine'> {
  /** The `-e` values, if the playbook declares no params. */
  readonly extraVars?: Play['extraVars'];
  readonly mergesMaps?: boolean | undefined;
}

interface Dependencies {
  /** The templates themselves, and those of the variables that they use, directly or through others. */
  readonly definitions: ReadonlySet<Template>;
  /** The names among these variables that a task may have set: registered results and facts. */
  readonly results: ReadonlySet<string>;
}

const wordsOf = ({ span: { source, start, end } }: Template): readonly string[] =>
  source.text.slice(start, end).match(/[A-Za-z_]\w*/g) ?? [];

/**
 * The precedence levels whose variables are specific to a host. They include `vars_files`, whose file names can depend
 * on the host.
 */
const HOST_LEVELS: ReadonlySet<Level> = new Set([
  'hosts-beside-playbook',
  'facts',
  'vars-files',
  'included-vars',
  'found',
]);

/**
 * A task's variable scope, as layers from the highest precedence to the lowest. `fixed` variables cannot be overridden.
 * A variable is rendered in the scope that uses it, so a play's variables may use a loop's item. A variable that refers
 * to its own name gets the value from the next lower layer.
 */
export class VariableScope implements Scope {
  readonly #fixed: ReadonlyMap<string, () => Value>;
  readonly #layers: readonly Layer[];
  readonly #options: ScopeOptions;
  readonly #rendering = new Set<Template>();

  readonly derived: DerivationListener | undefined;
  readonly machine: Machine | undefined;
  readonly overridesMachine: boolean | undefined;

  constructor(fixed: ReadonlyMap<string, () => Value>, layers: readonly Layer[], options: ScopeOptions = {}) {
    this.#fixed = fixed;
    this.#options = options;
    this.derived = options.derived;
    this.machine = options.machine;
    this.overridesMachine = options.overridesMachine;
    this.#layers = layers.toReversed().sort((a, b) => byLevel(b.level, a.level));
  }

  get(name: string): Value | undefined {
    const fixed = this.#fixed.get(name);
    if (fixed) return fixed();
    let found: Value | undefined;
    for (const layer of this.#layers) {
      const value = this.#valueIn(layer, name);
      if (value === undefined) continue;
      if (found !== undefined && !isMap(value)) break;
      found = found === undefined ? value : mergedMaps(value, found);
      if (!this.#options.mergesMaps || !isMap(found)) break;
    }
    return found;
  }

  #valueIn(layer: Layer, name: string): Value | undefined {
    if (layer.kind === 'values') return layer.values.get(name);
    const template = layer.vars.get(name);
    if (template === undefined || this.#rendering.has(template)) return undefined;
    const { extraVars = {} } = this.#options;
    const yieldsToExtraVar = Object.hasOwn(extraVars, name) && byLevel(layer.level, 'params') > 0;
    return yieldsToExtraVar ? undefined : this.#render(template);
  }

  /** Follows the variables of some templates to their definitions. It renders nothing. */
  dependenciesOf(templates: readonly Template[]): Dependencies {
    const definitions = new Set(templates);
    const results = new Set<string>();
    // The set grows while it is read.
    for (const template of definitions) {
      for (const { name } of template.uses()) {
        // An expression such as `hostvars[host].volume` names its variable only in its text.
        const names = name === 'hostvars' || name === EVERY_NAME ? wordsOf(template) : [name];
        for (const word of names) {
          const layer = this.#layers.find(one => (one.kind === 'values' ? one.values : one.vars).has(word));
          const definition = layer?.kind === 'vars' ? layer.vars.get(word) : undefined;
          if (definition) definitions.add(definition);
          else if (!layer || layer.level === 'found' || layer.level === 'facts') results.add(word);
        }
      }
    }
    return { definitions, results };
  }

  isEvaluating(name: string): boolean {
    const templates = this.#layers.flatMap(layer => (layer.kind === 'vars' && layer.vars.get(name)) || []);
    return templates.some(template => this.#rendering.has(template));
  }

  names(): Iterable<string> {
    const inLayers = this.#layers.flatMap(layer => [...(layer.kind === 'values' ? layer.values : layer.vars).keys()]);
    return new Set([...this.#fixed.keys(), ...inLayers]);
  }

  /** Returns the names that the playbook sets, as opposed to those of the host and its results. */
  namesOfPlaybook(): ReadonlySet<string> {
    const layers = this.#layers.filter(({ level }) => !HOST_LEVELS.has(level) && byLevel(level, 'play') >= 0);
    return new Set(new VariableScope(new Map(), layers).names());
  }

  /** Returns this scope with additional layers. Each overrides the existing layers of the same level. */
  with(...layers: readonly Layer[]): VariableScope {
    return new VariableScope(this.#fixed, [...this.#layers.toReversed(), ...layers], this.#options);
  }

  /** Returns this scope with another host's variables and facts. */
  onHost(other: VariableScope): VariableScope {
    const sharedLayers = this.#layers.filter(({ level }) => !HOST_LEVELS.has(level));
    const hostLayers = other.#layers.filter(({ level }) => HOST_LEVELS.has(level));
    return new VariableScope(other.#fixed, [...sharedLayers, ...hostLayers].toReversed(), this.#options);
  }

  /**
   * Returns this scope without access to the local machine, so expressions have no side effects. Values that need it
   * are unknown.
   */
  withoutMachine(): VariableScope {
    return this.withMachine(undefined);
  }

  withMachine(machine: Machine | undefined): VariableScope {
    return new VariableScope(this.#fixed, this.#layers.toReversed(), {
      ...this.#options,
      machine,
      overridesMachine: true,
    });
  }

  /** Returns this scope without the playbook's variables and params. Results and facts remain. */
  withoutPlaybook(): VariableScope {
    const kept = this.#layers.filter(({ level }) => level === 'found' || byLevel(level, 'play') < 0);
    return new VariableScope(this.#fixed, kept.toReversed(), { ...this.#options, extraVars: undefined });
  }

  /** Returns this scope without the variables that merely report the login, so that they cannot determine it. */
  withoutLogin(): VariableScope {
    return new VariableScope(
      this.#fixed,
      this.#layers.filter(({ level }) => level !== 'login').toReversed(),
      this.#options,
    );
  }

  /** Returns this scope with a role's variables added. */
  inRole({ params, blockVars, vars, defaults }: RoleScope): VariableScope {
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
