import { hasOmitted, withoutOmitted } from '../../core/parameters/omit.ts';
import type { LateSteps, Loop, RoleScope, Step } from '../../core/plan.ts';
import type { Span } from '../../core/source.ts';
import type { Scope, Template } from '../../core/template.ts';
import type { Value } from '../../core/value.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import type { MapNode, Node } from '../syntax/document.ts';
import type { applyKeywords } from '../syntax/keywords.ts';
import type { KeywordMap } from '../syntax/parse-keywords.ts';
import type { Vars } from '../syntax/parse-values.ts';
import type { RoleUse } from '../syntax/role-use.ts';
import type { LoopSyntax, PlaySyntax, StepSyntax } from '../syntax/tree.ts';
import { asKeywordValue, refusingEmpty } from '../templates/keyword-value.ts';
import type { TypedTemplate } from '../templates/template.ts';
import { isConvertible } from '../types/conversions.ts';
import {
  anyList,
  anyMap,
  anything,
  describe,
  fits,
  integerType,
  numberType,
  stringType,
  type Type,
} from '../types/types.ts';
import type { Analysis } from './analysis.ts';
import type { CheckedPlay, Inherited } from './checked-play.ts';
import type { Handlers } from './handlers.ts';
import { Names } from './names/names.ts';
import { analyzeAtRunTime } from './when-reached.ts';

/** The context of a step: the visible names, the inherited settings and the enclosing files. */
export interface Context {
  readonly analysis: Analysis;
  readonly names: Names;
  readonly handlers: Handlers;
  /** Analyzes the steps of a role or a procedure, which can in turn include others. */
  readonly analyzeSteps: (context: Context, steps: readonly StepSyntax[], prefix: string) => readonly Step[];
  /** Analyzes the play of `play_on`. It is absent in a file that is only linted by itself. */
  readonly analyzeNested?: ((analysis: Analysis, play: PlaySyntax, id: string) => CheckedPlay) | undefined;
  /** The chain of including files, innermost last. */
  readonly path: readonly string[];
  /** The locations of the includes and roles through which this step is reached, outermost first. */
  readonly entered: readonly Span[];
  readonly tags: readonly string[];
  readonly inherited: Inherited;
  readonly moduleDefaults: ModuleDefaults;
  /** The folders that are searched for roles. */
  readonly roots: readonly string[];
  /** The folders of the enclosing roles, outermost first, and the variables that they add. */
  readonly roleDirs: readonly string[];
  readonly scopes: readonly TypedRoleScope[];
  readonly rolesOfPlay: RolesOfPlay;
  /** True inside a block with a `rescue` after which the run continues. */
  readonly isRescued?: boolean;
  /** True inside a shipped procedure that a playbook calls. */
  readonly isCalled?: true;
}

/** The variables that a role adds, with their types. */
export type TypedRoleScope = RoleScope & Readonly<Record<'params' | 'blockVars' | 'vars' | 'defaults', Vars>>;

/** The state of the roles that have been analyzed so far in a play. */
export interface RolesOfPlay {
  /** The role variables and defaults that are visible to the whole play. */
  readonly vars: Map<string, TypedTemplate>;
  readonly defaults: Map<string, TypedTemplate>;
  /** The YAML nodes of the role uses whose variables are already exposed to the play. */
  readonly exposed: Set<Node>;
  /** Maps each role's folder to the context of its last use, in which its handlers are analyzed. */
  readonly entered: Map<string, Context>;
  /** Maps each role's folder to the names that the includes around its uses define. Its handlers see them too. */
  readonly handed: Map<string, ReadonlySet<string>>;
}

/** Creates a top-level context, which inherits nothing. */
export function outermostContext(
  start: Pick<Context, 'analysis' | 'names' | 'handlers' | 'analyzeSteps' | 'analyzeNested' | 'path' | 'roots'>,
): Context {
  return {
    ...start,
    entered: [],
    tags: [],
    inherited: {},
    moduleDefaults: new Map(),
    roleDirs: [],
    scopes: [],
    rolesOfPlay: { vars: new Map(), defaults: new Map(), exposed: new Set(), entered: new Map(), handed: new Map() },
  };
}

/** Returns a step's own tags together with its inherited ones. */
export function tagsOf({ tags }: Context, own: readonly string[] = []): readonly string[] {
  return [...new Set([...tags, ...own])];
}

/** Checks a template in this context, and reports an error if its type does not match `wanted`. */
export function checkTemplate<T extends TypedTemplate | undefined>(
  { analysis, names }: Context,
  template: T,
  wanted?: Type,
  what = '',
): T {
  if (!template) return template;
  const type = names.check(template);
  if (wanted && !fits(type, wanted)) {
    analysis.error('type-mismatch', template.span, `${what} must be ${describe(wanted)}; this is ${describe(type)}`, {
      // Ansible converts the value of a keyword, as from "8" to 8.
      doubt: isConvertible(type, wanted) ? 'unsupported' : analysis.doubtOfTask,
    });
  }
  return template;
}

/** Checks the value of a keyword, and returns a template that converts it to the `wanted` type. */
export function checkKeyword(
  { analysis, names }: Context,
  template: TypedTemplate | undefined,
  wanted: Type,
  keyword: string,
  inherited?: Template,
): TypedTemplate | undefined {
  if (!template) return undefined;
  const type = names.check(template);
  // A playbook with `params` can declare the right type, so there only strings with known values are converted.
  const converts = !names.isStrict || (type.kind === 'string' && type.values !== undefined);
  if (!(converts ? isConvertible : fits)(type, wanted)) {
    const message = `\`${keyword}\` must be ${describe(wanted)}; this is ${describe(type)}`;
    const doubt = isConvertible(type, wanted) ? 'unsupported' : analysis.doubtOfTask;
    analysis.error('type-mismatch', template.span, message, { doubt });
  }
  return asKeywordValue(names.isStrict ? refusingEmpty(template, keyword) : template, wanted, inherited);
}

/**
 * Analyzes a loop, and calls `inside` with the loop's variables in scope. `itemType` is undefined without a loop. The
 * loop's list need not be defined if the `when` conditions are false.
 */
export function withLoop<T>(
  context: Context,
  { loop, loopControl }: LoopSyntax,
  inside: (loop: Loop | undefined, itemType: Type | undefined) => T,
  when: readonly TypedTemplate[] = [],
): T {
  const { analysis, names } = context;
  if (!loop) return names.within('handed', new Map(), () => inside(undefined, undefined));
  const type = names.supposing(when, () => names.check(loop));
  if (!fits(type, anyList)) {
    const hint = LIST_FROM[type.kind];
    const isSure = when.length === 0 && !loop.uses().some(({ name }) => names.isReplaceable(name));
    const doubt = isSure ? analysis.doubtOfTask : 'unproven';
    analysis.error('type-mismatch', loop.span, `\`loop\` must be a list; this is ${describe(type)}`, { hint, doubt });
  }
  const itemType = type.kind === 'list' ? type.items : anything;
  const { loop_var, index_var, label, pause, break_when, parallel, extended, extended_allitems } =
    loopControl?.values ?? {};
  const computedVariable = loop_var && 'render' in loop_var ? checkTemplate(context, loop_var) : undefined;
  // Any name may be the loop's variable.
  if (computedVariable) analysis.lacksNames = true;
  const variable = loop_var && 'value' in loop_var ? loop_var.value : 'item';
  const indexVariable = index_var?.value;
  const variables = new Map<string, Type>([
    [variable, itemType],
    ['ansible_loop_var', stringType],
  ]);
  if (indexVariable !== undefined) variables.set(indexVariable, integerType).set('ansible_index_var', stringType);
  if (extended?.value) variables.set('ansible_loop', anyMap);
  const enter = () => {
    const extension: Loop['extended'] = extended_allitems?.value === false ? 'without-items' : 'all';
    const checked = withoutUndefined({
      list: { ...loop, render: (scope: Scope) => withoutOmittedItems(loop.render(scope)) },
      variable,
      computedVariable,
      indexVariable,
      label: checkTemplate(context, label),
      pause: checkKeyword(context, pause, numberType, 'pause'),
      breakWhen: break_when,
      isParallel: parallel?.value,
      extended: extended?.value ? extension : undefined,
    });
    return inside(checked, itemType);
  };
  return names.within('handed', variables, enter, { variable, list: loop });
}

/** Like `withLoop`, but for an include, whose loop expression can use the include's vars. */
export function withLoopOfInclude<T>(
  context: Context,
  include: LoopSyntax & { readonly values: { readonly when?: readonly TypedTemplate[] } },
  vars: Vars,
  inside: (loop: Loop | undefined) => T,
): T {
  const { names } = context;
  const unknown = include.loop ? [...vars.keys()].filter(name => !names.has(name)) : [];
  const seen = new Map(unknown.map(name => [name, anything]));
  return names.within('task', seen, () => withLoop(context, include, inside, include.values.when));
}

const LIST_FROM: Partial<Record<Type['kind'], string>> = {
  map: 'for a map, use `| dict2items`',
  string: "make a list of the text with `| from_json` or `| split(',')`",
};

/** As in Ansible, `omit` in a loop leaves out an item or a field at once, and does not reach the task. */
const withoutOmittedItems = (list: Value): Value => (hasOmitted(list) ? withoutOmitted(list) : list);

/** Defers reading steps until the run reaches them. Any variable may be defined by then. */
export function lateSteps(
  context: Context,
  name: TypedTemplate,
  read: (context: Context, name: Value) => readonly Step[],
): LateSteps {
  context.names.check(name);
  // The deferred steps can register results and set facts.
  context.analysis.lacksNames = true;
  context.analysis.readsLater = true;
  return {
    name,
    read: value =>
      analyzeAtRunTime(context.analysis, analysis => {
        const names = new Names(analysis, { isOpen: true, isStrict: context.names.isStrict });
        return read({ ...context, analysis, names }, value);
      }),
  };
}

/** The default parameters from `module_defaults`, keyed by module name. */
export type ModuleDefaults = ReadonlyMap<string, MapNode>;

/** Describes one use of a role, with the keywords and variables passed to it. */
export interface RoleInvocation {
  readonly use: RoleUse;
  readonly id: string;
  /** The YAML node that names the role. */
  readonly node: Node;
  readonly name: TypedTemplate | undefined;
  readonly when: readonly TypedTemplate[];
  readonly tags: readonly string[];
  readonly inherited: Inherited;
  readonly moduleDefaults: ModuleDefaults;
  readonly apply?: KeywordMap<typeof applyKeywords> | undefined;
  /** The `vars` of an entry in `roles`. They take precedence over the role's own vars. */
  readonly vars?: Vars | undefined;
  /** For a dependency: the vars of its parent that the parent's entry overrides. As in Ansible, they still count here. */
  readonly parentVars?: Vars | undefined;
  /** The role parameters: variables written directly next to the role's name in a `roles` entry. */
  readonly params?: Vars;
  /** The `vars` of an `import_role` task. */
  readonly blockVars?: Vars;
  /** The `vars` of an `include_role` task. */
  readonly passedVars?: Vars;
  /** True if the role's vars and defaults are visible to the rest of the play. */
  readonly exposes: boolean;
  /** True for an `include_role`. If the same role is also used elsewhere, its handlers belong to that other use. */
  readonly isDynamic?: true;
  /** If false, the role's arguments are not validated. */
  readonly isChecked?: boolean;
  /** The `allow_duplicates` of an `include_role` or `import_role`, which overrides the role's own. */
  readonly allowsDuplicates?: boolean;
}
