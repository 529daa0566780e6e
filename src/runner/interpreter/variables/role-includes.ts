import type { Handler, Include } from '../../../core/plan.ts';
import type { VariableScope } from './scope.ts';

/** An `include_role` that a host has entered. */
export interface RoleInclude {
  readonly role: string;
  /** The variables inside the role. As in Ansible, those of a loop are the ones of its latest item. */
  names: VariableScope;
  /** True if the include passes `vars`, so that its handlers may do something else than those of another one. */
  readonly passesVars: boolean;
}

/** The ID of a step begins with that of its play. */
const keyOf = ({ id }: Pick<Include, 'id'>, host: string, role: string): string =>
  JSON.stringify([id.split('.')[0], host, role]);

/** The latest `include_role` of each role, by play and host. The role's handlers see its variables. */
export class RoleIncludes {
  readonly #latest = new Map<string, { readonly place: string; readonly include: RoleInclude }>();

  /** Notes that a host enters an included role. `within` holds the items of the loops around the include. */
  enter(step: Include, within: readonly string[], host: string, names: VariableScope): void {
    if (!step.role) return;
    const key = keyOf(step, host, step.role.name);
    const place = JSON.stringify([step.id, within]);
    const latest = this.#latest.get(key);
    if (latest?.place === place) latest.include.names = names;
    else this.#latest.set(key, { place, include: { role: step.role.name, names, passesVars: step.vars.size > 0 } });
  }

  /** Returns the include that has brought a handler: that of its own role, or else of the nearest one around it. */
  of(handler: Handler, host: string): RoleInclude | undefined {
    const includes = (handler.roles ?? []).flatMap(({ name }) => this.#latest.get(keyOf(handler, host, name)) ?? []);
    return includes.at(-1)?.include;
  }
}
