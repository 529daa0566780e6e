import { parseAnsibleBoolean } from '../../../core/ansible/connection-vars.ts';
import type { Include, Step } from '../../../core/plan.ts';
import { isMap } from '../../../core/value.ts';
import { withoutUndefined } from '../../../core/without-undefined.ts';
import type { Vars } from '../../syntax/parse-values.ts';
import { findRole, type Role, roleFolders } from '../../syntax/role.ts';
import { type RolePart, type RoleUse, roleUseOf } from '../../syntax/role-use.ts';
import type { RoleEntry, RoleInclude } from '../../syntax/tree.ts';
import { literalTemplate, type TypedTemplate } from '../../templates/template.ts';
import { ENTRY_WEIGHT } from '../analysis.ts';
import { withApply } from '../apply.ts';
import {
  type Context,
  lateSteps,
  type RoleInvocation,
  type TypedRoleScope,
  tagsOf,
  withLoopOfInclude,
} from '../context.ts';
import { handledBy, handledFailure, notHandled } from '../handled-failures.ts';
import { inherit, settingsOfInclude } from '../inherited.ts';
import { moduleDefaultsIn } from '../modules/module-defaults.ts';
import { deferToRun } from '../modules/optional.ts';
import { registerOf } from '../names/registers.ts';
import { namesOfRole } from '../names/role-names.ts';
import { isRequired } from '../requirements.ts';
import { argumentsTask, secretSpecsOf } from './role-arguments.ts';
import { identityOf } from './role-identity.ts';

/**
 * Analyzes a play's roles or a role's dependencies. Each runs once, unless its arguments differ or it allows
 * duplicates.
 */
export function analyzeRoles(
  context: Context,
  entries: readonly RoleEntry[],
  prefix: string,
  { exposes, parentVars }: Pick<RoleInvocation, 'exposes' | 'parentVars'> = { exposes: true },
): readonly Step[] {
  return entries.flatMap((entry, i) => {
    const { name: _, when = [], tags, vars, module_defaults } = entry.values;
    return enterRole(context, {
      use: entry.use,
      id: `${prefix}${i}`,
      node: entry.node,
      name: undefined,
      when,
      tags: tagsOf(context, tags),
      inherited: inherit(context, entry.values),
      moduleDefaults: moduleDefaultsIn(context, module_defaults),
      vars,
      parentVars,
      params: entry.params,
      exposes,
    });
  });
}

/** Analyzes an `include_role` or `import_role`. */
export function analyzeRoleInclude(context: Context, include: RoleInclude, id: string): readonly Step[] {
  const { names } = context;
  const { mode, use, apply, isPublic, map } = include;
  if (include.lateUse) context.analysis.unfollowed.push(include.lateUse.span);
  if (!use) return include.lateUse ? analyzeLateRole(context, include, include.lateUse, id) : [];
  const { name, vars = new Map(), when = [], tags: own, module_defaults } = include.values;
  if (mode === 'include' && mayStayMissing(context, use, when))
    return analyzeLateRole(context, include, literalTemplate({ name: use.name }, use.node.span), id);
  const { isChecked, runsOnce } = include;
  const common = { use, id, node: map, name, tags: tagsOf(context, own), isChecked, allowsDuplicates: !runsOnce };
  if (mode === 'import') {
    return enterRole(context, {
      ...common,
      when,
      inherited: inherit(context, include.values),
      moduleDefaults: moduleDefaultsIn(context, module_defaults),
      blockVars: vars,
      exposes: true,
    });
  }
  const { moduleDefaults } = context;
  const { own: ofInclude, inside: inherited } = settingsOfInclude(context, include.values);
  return withLoopOfInclude(context, include, vars, loop => {
    const register = registerOf(context, include.values.register, loop);
    return names.within('handed', vars, () => {
      if (name) names.checkTitle(name);
      context.analysis.handling(handledBy(ofInclude.ignoreErrors), () => names.checkConditions(when));
      return names.within('handed', names.handedOn(vars), () => {
        const entrance = {
          inherited,
          moduleDefaults,
          apply,
          passedVars: vars,
          exposes: isPublic,
          isDynamic: true,
        } as const;
        const entered = context.analysis.order.inLoop(include.loop, () =>
          names.maybeEntering(when, () => enterRole(context, { ...common, when: [], ...entrance })),
        );
        return entered.map(step => ({
          ...step,
          mode,
          when,
          vars,
          ...ofInclude,
          ...withoutUndefined({ loop, register }),
        }));
      });
    });
  });
}

function mayStayMissing(context: Context, use: RoleUse, when: readonly TypedTemplate[]): boolean {
  const { analysis, roots } = context;
  if (findRole(analysis.files, use, roots)) return false;
  const known = roots.flatMap(root => analysis.files.namesIn?.(root) ?? []);
  const message = `there is no role ${use.name}`;
  return deferToRun(context, when, {
    code: 'file-not-found',
    name: use.name,
    span: use.node.span,
    message,
    known,
    absent: { kind: 'role', name: use.name },
  });
}

/** Analyzes the include of a role whose name or files are known only when the run reaches the step. */
function analyzeLateRole(context: Context, include: RoleInclude, use: TypedTemplate, id: string): readonly Step[] {
  const { map, values } = include;
  const { names } = context;
  const { name, vars = new Map(), when = [] } = values;
  return withLoopOfInclude(context, include, vars, loop =>
    names.within('handed', vars, () => {
      if (name) names.checkTitle(name);
      names.checkConditions(when);
      const late = lateSteps(context, use, (outer, value) => {
        const found = roleUseOf(value, map);
        const isPublic =
          isMap(value) && value.public !== undefined ? parseAnsibleBoolean(value.public) : include.isPublic;
        if (found && isPublic !== undefined)
          return analyzeRoleInclude(outer, { ...withoutLoop(include), use: found, isPublic }, id);
        const message = found ? '`public` must be true or false' : 'this is not the name of a role';
        outer.analysis.error('invalid-value', map.span, message);
        return [];
      });
      const base = { id, span: map.span, when, vars, tags: tagsOf(context, values.tags), file: 'a role', body: [] };
      const { own } = settingsOfInclude(context, values);
      return [{ kind: 'include', mode: 'include', ...base, ...own, late, ...withoutUndefined({ name, loop }) }];
    }),
  );
}

/**
 * Strips the loop, conditions and variables from an include, for use inside the loop, where they are already evaluated.
 */
function withoutLoop({ loop: _loop, loopControl: _control, values, ...include }: RoleInclude): RoleInclude {
  const { when: _when, vars: _vars, ...rest } = values;
  return { ...include, values: rest };
}

/** Converts the role to a step. If it cannot be loaded, reports that and returns no steps. */
function enterRole(context: Context, entrance: RoleInvocation): readonly Include[] {
  const { analysis, names, rolesOfPlay } = context;
  const { use, id, when, tags, isDynamic } = entrance;
  if (!analysis.countStep(use.node.span, ENTRY_WEIGHT)) return [];
  const role = openRole(context, use, !isDynamic);
  if (!role) return [];
  const { dir } = role;
  const scope = scopeOf(context, role, entrance);
  const tasks = role.tasks;
  const inside: Context = {
    ...context,
    path: tasks ? [...context.path, tasks.path] : context.path,
    entered: [...context.entered, entrance.node.span],
    roots: role.roots,
    roleDirs: [...context.roleDirs, dir],
    scopes: [...context.scopes, scope],
    tags: isDynamic ? context.tags : tags,
    inherited: entrance.inherited,
    moduleDefaults: entrance.moduleDefaults,
  };
  if (!isDynamic || !rolesOfPlay.entered.has(dir)) rolesOfPlay.entered.set(dir, inside);
  if (isDynamic) context.handlers.enter(dir);
  const handed = isDynamic ? names.ofSteps() : (rolesOfPlay.handed.get(context.roleDirs.at(-1) ?? '') ?? []);
  rolesOfPlay.handed.set(dir, new Set([...(rolesOfPlay.handed.get(dir) ?? []), ...handed]));
  const meta = role.meta?.tree;
  const parentVars = new Map([...(role.vars?.tree ?? [])].filter(([name]) => entrance.vars?.has(name)));
  const body = names.inRole(scope, () =>
    names.within('handed', new Map(), () => {
      if (entrance.name) names.checkTitle(entrance.name);
      names.checkConditions(when);
      return withApply(inside, entrance.apply, id, applied => [
        ...analyzeRoles(applied, meta?.dependencies ?? [], `${id}.d`, { exposes: entrance.exposes, parentVars }),
        ...(entrance.isChecked === false ? [] : checkedArguments(applied, role, entrance)),
        ...context.analyzeSteps(applied, tasks?.tree ?? [], `${id}.t`),
      ]);
    }),
  );
  const exposes = entrance.exposes && !rolesOfPlay.exposed.has(use.node);
  if (exposes) exposeRole(context, scope);
  return [
    {
      kind: 'include',
      mode: 'import',
      id,
      span: entrance.node.span,
      when,
      vars: new Map(),
      tags,
      file: use.name,
      role: scope,
      identity: identityOf(role, entrance),
      body,
      ...withoutUndefined({
        name: entrance.name,
        exposes: exposes ? (true as const) : undefined,
      }),
    },
  ];
}

/**
 * Builds the task that validates the role's arguments. If a `rescue` handles its failure, invalid arguments are only
 * warnings.
 */
const checkedArguments = (context: Context, role: Role, entrance: RoleInvocation): readonly Step[] =>
  context.analysis.handling(context.isRescued ? handledFailure : notHandled, () =>
    argumentsTask(context, role, entrance),
  );

/** Finds a role, and reports what is wrong with its files. */
function openRole({ analysis, roots, roleDirs, path }: Context, use: RoleUse, isStatic: boolean): Role | undefined {
  const { span } = use.node;
  const role = findRole(analysis.files, use, roots);
  if (!role) {
    const absent = { kind: 'role', name: use.name } as const;
    const searched = roleFolders(use.name, roots);
    const hint = `quorate looked for ${searched.join(', ')}`;
    // Only lint can continue when a required role is not installed.
    if (!analysis.machine && isRequired(analysis, path, use.name)) {
      const message = `the role ${use.name} is not installed, so its tasks are not checked`;
      const [, collection] = /^(\w+\.\w+)\.\w+$/.exec(use.name) ?? [];
      analysis.warning('file-not-found', span, message, {
        hint: collection
          ? `install its collection: ansible-galaxy collection install ${collection}`
          : 'install what requirements.yml lists: ansible-galaxy install -r',
        variant: 'required-role',
        doubt: 'not-checked',
        absent,
      });
      analysis.lacksNames = true;
      analysis.readsLater = true;
    } else analysis.missing(span, searched, `there is no role ${use.name}`, { hint, absent, isStatic });
    return undefined;
  }
  // A role may include itself with a different tasks file, which is not a cycle.
  if (roleDirs.includes(role.dir) && (!role.tasks || path.includes(role.tasks.path))) {
    const cycle = [...roleDirs.slice(roleDirs.indexOf(role.dir)), role.dir].join(' → ');
    analysis.error('include-loop', span, `the role ${use.name} enters itself: ${cycle}`, {
      doubt: !isStatic && analysis.mayBeSkipped ? 'unsupported' : undefined,
    });
    return undefined;
  }
  const { handlers } = role;
  if (handlers && !handlers.node) analysis.report(...handlers.diagnostics);
  for (const part of ['meta', 'defaults', 'vars', 'tasks'] as const satisfies readonly RolePart[]) {
    const file = role[part];
    analysis.report(...(file?.diagnostics ?? []));
    if (file || use.from[part] === undefined) continue;
    const paths = role.pathsOf(part);
    analysis.missing(span, paths, `the role ${use.name} has no ${paths[0]} that can be read`, {
      absent: { kind: 'file', name: paths[0] ?? '' },
      isStatic,
    });
  }
  return role;
}

function scopeOf(context: Context, role: Role, entrance: RoleInvocation): TypedRoleScope {
  const { use, params, blockVars, vars, parentVars } = entrance;
  const rising = [parentVars, varsOfDependencies(context, role), role.vars?.tree, vars];
  return {
    name: use.name,
    params: params ?? new Map(),
    blockVars: blockVars ?? new Map(),
    vars: new Map(rising.flatMap(layer => [...(layer ?? [])])),
    defaults: new Map([...namesOfRole(context, role), ...(role.defaults?.tree ?? [])]),
    ...withoutUndefined({ argumentSpecs: secretSpecsOf(context.analysis, role) }),
  };
}

/**
 * Collects the vars of a role's dependencies. As in Ansible, they take precedence over the vars of the roles that use
 * this role.
 */
function varsOfDependencies({ analysis, roleDirs }: Context, role: Role): Vars {
  const seen = new Set([...roleDirs, role.dir]);
  const vars = new Map<string, TypedTemplate>();
  const add = ({ roots, meta }: Role): void => {
    for (const { use } of meta?.tree?.dependencies ?? []) {
      const dependency = findRole(analysis.files, use, roots);
      if (!dependency || seen.has(dependency.dir)) continue;
      seen.add(dependency.dir);
      add(dependency);
      for (const [name, template] of dependency.vars?.tree ?? []) vars.set(name, template);
    }
  };
  add(role);
  return vars;
}

/** Makes the variables of a role visible to the whole play. Those of a later role replace those of an earlier one. */
export function exposeRole(
  { rolesOfPlay, names }: Context,
  scope: { readonly vars: Vars; readonly defaults: Vars },
): void {
  for (const [name, template] of scope.vars) rolesOfPlay.vars.set(name, template);
  for (const [name, template] of scope.defaults) rolesOfPlay.defaults.set(name, template);
  names.variables.changed();
}
