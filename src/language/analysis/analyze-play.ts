import { callsIn, type Flush, type Handler, type Step, tasksOfPlay } from '../../core/plan.ts';
import type { Span } from '../../core/source.ts';
import { literalText } from '../../core/template.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { entry, scalarAt } from '../syntax/document.ts';
import { parsePairs } from '../syntax/free-form.ts';
import { playKeywords } from '../syntax/keywords.ts';
import { parseKeywords } from '../syntax/parse-keywords.ts';
import { parseTemplate, type Vars } from '../syntax/parse-values.ts';
import { withoutPrefix } from '../syntax/prefix.ts';
import { rootsOfPlay } from '../syntax/role.ts';
import type { PlaySyntax, Section, StepSyntax } from '../syntax/tree.ts';
import type { TypedTemplate } from '../templates/template.ts';
import { anything, booleanType, integerType, listOf, numberType, stringType, union } from '../types/types.ts';
import { type Analysis, FACTS_MODULE } from './analysis.ts';
import { analyzeHandlers } from './analyze-handlers.ts';
import { analyzeSteps } from './analyze-steps.ts';
import type { CheckedPlay } from './checked-play.ts';
import { type Context, checkKeyword, checkTemplate, outermostContext, tagsOf } from './context.ts';
import { type HandlerList, handlersOf, withImportedHandlers } from './handlers.ts';
import { collectRegisters, IncludeWalker, type ReachedRole } from './include-walker.ts';
import { inherit } from './inherited.ts';
import type { Inputs } from './inputs.ts';
import { type GatheringPolicy, withFactsTask } from './modules/facts-task.ts';
import { moduleDefaultsIn } from './modules/module-defaults.ts';
import { extraVarsOf, typeOfExtraVar } from './names/extra-vars.ts';
import type { PlacedLayer } from './names/layers.ts';
import { Names } from './names/names.ts';
import { namesOfRoles } from './names/role-names.ts';
import { noResults, type Results } from './names/task-results.ts';
import { analyzeRoles, exposeRole } from './roles/analyze-role.ts';
import { paramsOfPlay } from './shipped/common-params.ts';
import { varsOfFiles } from './vars-files.ts';
import { analyzeVarsPrompt } from './vars-prompt.ts';

/** The variables, conditions and tags that an `import_playbook` passes to the imported plays. */
export interface ImportContext {
  readonly vars: Vars;
  readonly when: readonly TypedTemplate[];
  readonly tags: readonly string[];
}

export type PlayDefaults = Readonly<Record<string, string | number | boolean>>;

/** The state shared by all plays of a playbook. */
export interface PlaybookState {
  /** Collects the names of the variables that are used. */
  readonly used: Set<string>;
  /** Collects the variables that tasks register in any play. */
  readonly registers: Map<string, Span>;
  /** Collects the locations of the handlers that no task notifies. */
  readonly unnotified: Span[];
  /** The names of variables that hosts have. */
  readonly hostVars: ReadonlySet<string>;
  /** The names that templates in host variables refer to. */
  readonly usedByHosts: readonly string[];
  /** True if a play has `params`. Otherwise, as in Ansible, any variable can be set with `-e`. */
  readonly declaresParams: boolean;
  /** Collects the names of the params of all plays so far. */
  readonly declaredParams: Set<string>;
  readonly gathering: GatheringPolicy;
  /** Default values for keywords that a play does not set. */
  readonly playDefaults: PlayDefaults;
  /** The values passed with `-e`. Undefined during linting. */
  readonly inputs: Inputs | undefined;
  /** The registered results and facts of the plays analyzed so far. */
  results: Results;
}

/** Analyzes a play, along with all the files that it includes or imports. */
export function analyzePlay(
  analysis: Analysis,
  written: PlaySyntax,
  { path, id, imported }: { readonly path: string; readonly id: string; readonly imported: ImportContext },
  state: PlaybookState,
): CheckedPlay {
  const play = withDefaults(analysis, written, state.playDefaults);
  const { map, values } = play;
  const params = [
    ...paramsOfPlay(analysis, play, state.used),
    ...(values.vars_prompt ? analyzeVarsPrompt(analysis, values.vars_prompt) : []),
  ];
  const roots = rootsOfPlay(path, values.collections, analysis.files);
  const { roles, registers } = reachedBy(play, path, analysis);
  const roleHandlers = roles.flatMap(({ role, isStatic, isListed }, i) => {
    const { handlers } = role;
    if (!handlers) return [];
    const steps = withImportedHandlers(analysis.files, handlers.tree ?? [], handlers.path, path);
    const list = { steps, prefix: `${id}.r${i}h`, role: role.use.name, isIncluded: !isStatic };
    return [{ ...list, isListed, dir: role.dir, path: handlers.path }];
  });
  const ownHandlers = withImportedHandlers(analysis.files, play.handlers, path);
  // As in Ansible, handlers from `roles` come first, then the play's own, then those of imported and included roles.
  const [listed, entered] = [roleHandlers.filter(one => one.isListed), roleHandlers.filter(one => !one.isListed)];
  const others = entered.toSorted((a, b) => Number(a.isIncluded) - Number(b.isIncluded));
  const handlers = handlersOf([...listed, { steps: ownHandlers, prefix: `${id}.h` }, ...others]);
  const extra = state.declaresParams ? undefined : extraVarsOf(analysis, state.inputs);
  const { values: extraVars, templates: extraTemplates = new Map<string, TypedTemplate>() } = extra ?? {};
  for (const template of extraTemplates.values()) for (const { name } of template.uses()) state.used.add(name);
  const inputs: PlacedLayer = {
    level: 'params',
    names: new Map([
      ...Object.entries(extraVars ?? {}).map(([name, value]) => [name, typeOfExtraVar(value)] as const),
      ...[...extraTemplates.keys()].map(name => [name, anything] as const),
      ...params.map(param => [param.name, param.type] as const),
    ]),
  };
  const handlerFacts = factsSetBy([...roleHandlers.flatMap(({ steps }) => steps), ...ownHandlers]);
  const { declaresParams: isStrict, declaredParams, used } = state;
  for (const { name } of params) declaredParams.add(name);
  const start = { used, isStrict, declaredParams, extraVars };
  const vars = new Map([...(values.vars ?? []), ...imported.vars]);
  // The play's own keywords are evaluated before the run, so they cannot use host variables.
  const names = new Names(analysis, { ...start, outer: [{ level: 'play', names: vars }, inputs] });
  const analyzeNested: Context['analyzeNested'] = (late, nested, place) =>
    analyzeNestedPlay(late, nested, place, state);
  const before = outermostContext({ analysis, analyzeSteps, analyzeNested, handlers, path: [path], roots, names });
  const { rolesOfPlay } = before;
  for (const [name, value] of namesOfRoles(play, roles)) rolesOfPlay.defaults.set(name, value);
  const settings = { ...settingsOf(before, play), ...hostsOf(before, play) };
  // File names in `vars_files` can use host variables, which are not visible here, so unknown names are allowed.
  const naming = isStrict
    ? before
    : {
        ...before,
        names: new Names(analysis, { ...start, isOpen: true, outer: [{ level: 'play', names: vars }, inputs] }),
      };
  const fileVars = varsOfFiles(naming, path, values.vars_files, { params, inputs: state.inputs });
  for (const [register, span] of registers) state.registers.set(register, span);
  const outer: readonly PlacedLayer[] = [
    { level: 'role-defaults', names: new Map([...handlerFacts].map(name => [name, anything])) },
    { level: 'role-defaults', names: rolesOfPlay.defaults },
    { level: 'hosts-beside-playbook', names: new Map([...state.hostVars].map(name => [name, anything])) },
    { level: 'play', names: vars },
    { level: 'vars-files', names: fileVars.names },
    { level: 'role-vars', names: rolesOfPlay.vars },
    inputs,
  ];
  const inside = new Names(analysis, { ...start, isOpen: fileVars.isOpen, outer, registers, results: state.results });
  const tagged: Context = { ...before, names: inside, tags: tagsOf({ ...before, tags: imported.tags }, values.tags) };
  const context: Context = {
    ...tagged,
    inherited: inherit(tagged, values),
    moduleDefaults: moduleDefaultsIn(tagged, values.module_defaults),
  };
  for (const reached of roles) exposeStaticRole(context, reached);
  const roleVars = { roleVars: new Map(rolesOfPlay.vars), roleDefaults: new Map(rolesOfPlay.defaults) };
  const tasks = inside.within('handed', new Map(), () => {
    inside.checkConditions(imported.when);
    return analyzeSections(context, play.sections, id);
  });
  const checked: CheckedPlay = {
    id,
    span: map.span,
    ...settings,
    lowersFaultTolerance:
      settings.lowersFaultTolerance || callsIn(tasks).some(call => call.procedure.lowersFaultTolerance),
    params,
    extraVars,
    extraTemplates,
    vars,
    fileVars: fileVars.vars,
    lateFiles: fileVars.late,
    factPath: checkTemplate(context, values.fact_path),
    inherited: context.inherited,
    when: imported.when,
    tasks,
    handlers: analysis.order.aside(() => [
      ...listed.flatMap(list => analyzeRoleHandlers(context, list)),
      ...analyzeHandlers(context, ownHandlers, `${id}.h`),
      ...others.flatMap(list => analyzeRoleHandlers(context, list)),
    ]),
    ...roleVars,
  };
  for (const handler of checked.handlers) {
    if (!handler.roles && !handlers.isNotified(handler.id)) state.unnotified.push(handler.span);
  }
  if (checked.strategy?.literal && literalText(checked.strategy) !== 'linear') checkFreeStrategy(analysis, checked);
  inside.finish();
  analysis.order.finish(checked);
  state.results = inside.results.known;
  return checked;
}

/** Analyzes the play of `play_on` when the run reaches it. It gathers facts if it may use any. */
function analyzeNestedPlay(analysis: Analysis, play: PlaySyntax, id: string, outer: PlaybookState): CheckedPlay {
  // The play can use the variables of its host and of the playbook around it.
  analysis.lacksNames = true;
  const used = new Set<string>();
  const state: PlaybookState = { ...outer, used, registers: new Map(), unnotified: [], results: noResults };
  const imported = { vars: new Map(), when: [], tags: [] };
  const checked = analyzePlay(analysis, play, { path: play.map.span.source.name, id, imported }, state);
  const usesFacts = [...used, ...outer.usedByHosts].some(name => analysis.factType(name) !== undefined);
  const module = analysis.modules.get(FACTS_MODULE);
  const gathers = module && outer.gathering !== 'explicit' && (usesFacts || analysis.readsLater);
  return gathers ? withFactsTask(checked, module, outer.gathering) : checked;
}

function withDefaults(analysis: Analysis, play: PlaySyntax, defaults: PlayDefaults): PlaySyntax {
  const { span } = play.map;
  const entries = Object.entries(defaults).map(([key, value]) => ({
    key,
    keySpan: span,
    value: scalarAt(span, value),
  }));
  const { values } = parseKeywords(analysis, { kind: 'map', span, entries }, playKeywords);
  return { ...play, values: { ...values, ...play.values } };
}

/** Yields the names of the facts that handlers set. Tasks can use them after the handlers are flushed. */
function* factsSetBy(handlers: readonly StepSyntax[]): Generator<string> {
  for (const { map } of handlers) {
    const facts = map.entries.find(({ key }) => withoutPrefix(key) === 'set_fact')?.value;
    const pairs = facts?.kind === 'scalar' ? parsePairs(facts) : undefined;
    const entries = facts?.kind === 'map' ? facts.entries : pairs;
    for (const { key } of entries ?? []) yield key;
  }
}

/** Collects all roles that a play uses and all variables that it registers. */
function reachedBy(play: PlaySyntax, path: string, { files }: Analysis) {
  const roles: ReachedRole[] = [];
  const registers = new Map<string, Span>();
  const reach = new IncludeWalker(files, { role: role => roles.push(role), step: collectRegisters(registers) });
  reach.play(play, path);
  return { roles, registers };
}

/** Exposes a static role's variables to the whole play. As in Ansible, even tasks before the import see them. */
function exposeStaticRole(context: Context, { role, isStatic }: ReachedRole): void {
  const { exposed } = context.rolesOfPlay;
  if (!isStatic || exposed.has(role.use.node)) return;
  exposed.add(role.use.node);
  exposeRole(context, {
    vars: role.vars?.tree ?? new Map(),
    defaults: role.defaults?.tree ?? new Map(),
  });
}

/**
 * Analyzes a play's sections, such as `pre_tasks`, with a handler flush between them. Handlers notified in `roles` run
 * together with those notified in `tasks`.
 */
function analyzeSections(context: Context, sections: readonly Section[], id: string): readonly Step[] {
  const letters: Readonly<Record<string, string>> = { pre_tasks: 'b', roles: 'r', tasks: 't', post_tasks: 'a' };
  return sections.flatMap((section, i): readonly Step[] => {
    const prefix = `${id}.${letters[section.keyword]}`;
    if (section.kind === 'roles') return analyzeRoles(context, section.roles, prefix);
    const steps = analyzeSteps(context, section.steps, prefix);
    if (i === sections.length - 1) return steps;
    context.handlers.declareResults(context.names);
    return [...steps, flushAfter(section, `${id}.f${i}`)];
  });
}

/** Creates the handler flush that ends a section. It is tagged `always` so that it runs whichever tags are selected. */
function flushAfter({ node }: Section, id: string): Flush {
  return { kind: 'flush', id, span: node.span, when: [], vars: new Map(), tags: ['always'] };
}

/** Analyzes a role's handlers with the variables that are visible in the last use of the role. */
function analyzeRoleHandlers(
  { names, rolesOfPlay }: Context,
  { steps, prefix, dir, path }: HandlerList & { readonly dir: string; readonly path: string },
): readonly Handler[] {
  const entered = rolesOfPlay.entered.get(dir);
  if (!entered) return [];
  const { scopes, inherited } = entered;
  const settings = { inherited: { ...inherited, notify: [] }, tags: [] };
  const context = { ...entered, ...settings, path: [...entered.path, path], entered: [] };
  const analyze = scopes.reduceRight(
    (inside, scope) => () => names.inRole(scope, inside),
    () => analyzeHandlers(context, steps, prefix),
  );
  const handed = new Map([...(rolesOfPlay.handed.get(dir) ?? [])].map(name => [name, anything]));
  return names.within('handed', handed, analyze).map(handler => ({ ...handler, roles: scopes }));
}

function hostsOf(context: Context, { map, values, sections }: PlaySyntax): Pick<CheckedPlay, 'hosts'> {
  const { analysis } = context;
  const { hosts } = values;
  const head = map.entries[0]?.keySpan ?? map.span;
  if (!hosts) analysis.error('missing-parameter', head, 'a play needs `hosts`', { hint: 'such as `hosts: headnode`' });
  // A play with `gather_facts` and no tasks is useful: it gathers facts for other plays.
  if (sections.length === 0 && !values.gather_facts) {
    analysis.warning('empty-playbook', entry(map, 'tasks')?.keySpan ?? head, 'the play has no tasks');
  }
  if (!hosts) return { hosts: parseTemplate(analysis, { kind: 'list', span: map.span, items: [] }) };
  return { hosts: checkTemplate(context, hosts, union(stringType, listOf(stringType)), '`hosts`') };
}

/** Checks the keywords that control how the play runs across hosts, such as `strategy`. */
function settingsOf(context: Context, { values }: PlaySyntax) {
  const sizes = union(integerType, stringType);
  return {
    lowersFaultTolerance: values.lowers_fault_tolerance?.value === true,
    anyErrorsFatal: values.any_errors_fatal?.value === true,
    gathersFacts: values.gather_facts && values.gather_facts.value !== false,
    ...withoutUndefined({
      forceHandlers: checkKeyword(context, values.force_handlers, booleanType, 'force_handlers'),
      strategy: checkKeyword(context, values.strategy, stringType, 'strategy'),
      name: checkTemplate(context, values.name),
      expectHosts: checkKeyword(context, values.expect_hosts, integerType, 'expect_hosts'),
      forks: checkKeyword(context, values.forks, integerType, 'forks'),
      order: checkKeyword(context, values.order, stringType, 'order'),
      serial: checkKeyword(context, values.serial, union(sizes, listOf(sizes)), 'serial'),
      maxFailPercentage: checkKeyword(context, values.max_fail_percentage, numberType, 'max_fail_percentage'),
    }),
  };
}

/**
 * Warns about `run_once` under a strategy that lets hosts advance independently. As in Ansible, it has no effect there.
 */
function checkFreeStrategy(analysis: Analysis, play: CheckedPlay): void {
  for (const { runOnce, span } of tasksOfPlay(play)) {
    if (!runOnce) continue;
    const message = '`run_once` has no effect with this `strategy`: the task runs on every host';
    analysis.warning('invalid-value', span, message, {
      hint: 'put the task into a play of its own',
      variant: 'idle-run-once',
    });
  }
}
