import type { RoleScope } from '../../../core/plan.ts';
import type { Template } from '../../../core/template.ts';
import type { Layer } from './scope.ts';

/** Variables that `include_role` with `public` adds to the rest of a play. Later roles override earlier ones. */
export class RoleExports {
  readonly #vars = new Map<string, Template>();
  readonly #defaults = new Map<string, Template>();

  take({ vars, defaults }: RoleScope): void {
    for (const [name, template] of vars) this.#vars.set(name, template);
    for (const [name, template] of defaults) this.#defaults.set(name, template);
  }

  /** The layers refer to live maps, which grow as roles are entered. */
  get layers(): readonly Layer[] {
    return [
      { level: 'role-vars', kind: 'vars', vars: this.#vars },
      { level: 'role-defaults', kind: 'vars', vars: this.#defaults },
    ];
  }
}
