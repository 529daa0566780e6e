import { isLoginVariable } from '../../../core/ansible/connection-vars.ts';
import type { Template } from '../../../core/template.ts';
import { isMap, type Value } from '../../../core/value.ts';
import { RoleExports } from './role-exports.ts';

/** The variables that tasks set. They outlive a play. */
export class Variables {
  readonly #hostVars = new Map<string, Map<string, Value>>();
  readonly #facts = new Map<string, Map<string, Value>>();
  /** The hosts whose facts were gathered, and on which nothing has changed since. */
  readonly #haveCurrentFacts = new Set<string>();
  readonly #included = new Map<string, Map<string, Template>>();
  readonly #roleExports = new Map<string, RoleExports>();

  /** The registers and facts of a host. */
  hostVarsOf(host: string): Map<string, Value> {
    return this.#hostVars.getOrInsertComputed(host, () => new Map());
  }

  /** The gathered facts of a host, each as `ansible_NAME`. */
  factsOf(host: string): Map<string, Value> {
    return this.#facts.getOrInsertComputed(host, () => new Map());
  }

  /** The variables of a host from `include_vars`. */
  includedVarsOf(host: string): Map<string, Template> {
    return this.#included.getOrInsertComputed(host, () => new Map());
  }

  /** The variables that public roles have added to a play. */
  roleExportsOf(play: string): RoleExports {
    return this.#roleExports.getOrInsertComputed(play, () => new RoleExports());
  }

  /**
   * Sets a fact. Each entry of `ansible_facts` also becomes `ansible_NAME`, except for login variables, which would let
   * a host choose its own login.
   */
  setFact(host: string, name: string, value: Value): void {
    this.hostVarsOf(host).set(name, value);
    if (isLoginVariable(name)) this.outdateFacts(host);
    if (name !== 'ansible_facts' || !isMap(value)) return;
    this.#haveCurrentFacts.add(host);
    for (const [fact, of] of Object.entries(value))
      if (!isLoginVariable(`ansible_${fact}`)) this.factsOf(host).set(`ansible_${fact}`, of);
  }

  hasCurrentFacts(host: string): boolean {
    return this.#haveCurrentFacts.has(host);
  }

  /** Notes that the facts of a host have to be gathered again before they can be trusted. */
  outdateFacts(host: string): void {
    this.#haveCurrentFacts.delete(host);
  }

  clearFacts(host: string): void {
    this.factsOf(host).clear();
    this.outdateFacts(host);
    this.hostVarsOf(host).delete('ansible_facts');
  }
}
