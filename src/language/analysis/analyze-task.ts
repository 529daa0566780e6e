import { memoizeByObject } from '../../core/cache/memoize.ts';
import type { Module } from '../../core/module.ts';
import { type Task, taskOnlySettings } from '../../core/plan.ts';
import { isLiteralFalse, literalValue } from '../../core/template.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { nearMiss } from '../hints/did-you-mean.ts';
import { at, keysOf } from '../schemas/schema-walk.ts';
import type { Entry } from '../syntax/document.ts';
import { checkIdentifier, isMagicName } from '../syntax/identifiers.ts';
import {
  blockKeywords,
  handlerKeywords,
  includeKeywords,
  type Keywords,
  playKeywords,
  taskKeywords,
  withoutEffect,
} from '../syntax/keywords.ts';
import { withoutPrefix } from '../syntax/prefix.ts';
import type { TaskSyntax } from '../syntax/tree.ts';
import { reportUnknownKeyword } from '../syntax/unknown-keywords.ts';
import { loopLookup } from '../templates/loops.ts';
import type { TypedTemplate } from '../templates/template.ts';
import { anyMap, anything, booleanType, numberType, stringType, type Type } from '../types/types.ts';
import type { Analysis } from './analysis.ts';
import type { Inherited } from './checked-play.ts';
import { type Context, checkKeyword, tagsOf, withLoop } from './context.ts';
import { handledErrors } from './handled-failures.ts';
import { analyzeIncludedVars } from './included-vars.ts';
import { inherit, settingsOf } from './inherited.ts';
import { foldersOf } from './local-files.ts';
import { isAnsibleModule } from './modules/ansible-modules.ts';
import { analyzeArgs, type ModuleArgs } from './modules/module-args.ts';
import { defaultsOf, moduleDefaultsIn } from './modules/module-defaults.ts';
import { reportUnknownModule, standInFor } from './modules/unknown-module.ts';
import { mayFail } from './names/maybe-undefined-results.ts';
import { resultType } from './names/registers.ts';

/** A module, and the key-value entry of the task that calls it. */
interface ModuleCall {
  readonly module: Module;
  readonly entry: Entry;
}

/** Analyzes a task or handler. If its module does not exist, reports that and returns undefined. */
export function analyzeTask(
  context: Context,
  task: TaskSyntax,
  id: string,
  kind: 'task' | 'handler' = 'task',
): Task | undefined {
  const { analysis, inherited, isRescued = false } = context;
  const call = findModule(context, task, kind === 'task' ? taskKeywords : handlerKeywords);
  const { ignore_errors: ignoreErrors = inherited.ignoreErrors } = task.values;
  const handled = handledErrors(task, ignoreErrors, isRescued);
  if (handled.codes.size === 0) return analyzeCall(context, task, id, call);
  // Errors downgraded to warnings for this task may still be errors elsewhere, so variables are checked again
  // afterwards.
  const analyzed = analysis.handling(handled, () => analyzeCall(context, task, id, call));
  context.names.variables.changed();
  return analyzed;
}

function analyzeCall(context: Context, task: TaskSyntax, id: string, call: ModuleCall | undefined): Task | undefined {
  const { analysis, names } = context;
  const { map, values } = task;
  const { name, vars = new Map(), when = [], register } = values;
  const tags = tagsOf(context, values.tags);
  const folders = foldersIn(context.path)(context.roleDirs);
  const delegated = (values.delegate_to ?? context.inherited.delegateTo) ? delegatedNames : new Map();
  return names.within('task', vars, () =>
    names.within('handed', delegated, () => {
      const { settings, itemType, conditions, around } = withLoop(
        context,
        task,
        (loop, itemType) => {
          names.checkConditions(when);
          if (tags.includes('never')) names.supposeTagged();
          if (name) names.checkTitle(name);
          const args = call && argsOf(context, task, call, folders);
          const inherited = inherit(context, values);
          checkBecomeUser(analysis, inherited, values.become_user);
          if (call) checkCheckMode(analysis, call.module, values);
          if (call && args) setFacts(context, call.module, args, { tags, inherited });
          const settings = {
            args: args?.template,
            ...inherited,
            ...withoutUndefined({
              loop,
              included: call && args && includedVarsOf(context, call.module, args, folders),
              poll: pollOf(context, values),
            }),
            ...settingsOf(context, values, taskOnlySettings),
          };
          checkResultConditions(context, task, () =>
            call ? resultType(call.module, undefined, { ...settings, ...resultOptions(task) }) : anything,
          );
          return { settings, itemType, conditions: names.conditions, around: names.surroundings };
        },
        when,
      );
      const { until = [], changed_when: changedWhen, failed_when: failedWhen } = values;
      if (register && call) {
        const result = resultType(call.module, itemType, { ...settings, ...resultOptions(task) });
        const mayBeUntagged = tags.includes('never');
        const doubts = {
          conditions,
          mayBeUntagged,
          mayFail: mayFail(call.module, withoutUndefined({ ...settings, failedWhen })),
        };
        names.set(register.value, result, register.span, doubts);
      } else if (register) names.set(register.value, anything, register.span);
      const { args, noLog = false, notify = [], ...rest } = settings;
      if (!call || !args) return undefined;
      const analyzed: Task = {
        kind: 'task',
        id,
        span: map.span,
        when,
        vars,
        tags,
        module: call.module,
        args,
        ...rest,
        until,
        noLog,
        notify,
        allow: values.allow ?? [],
        folders,
        ...withoutUndefined({ name, register: register?.value, changedWhen, failedWhen }),
      };
      analysis.order.inLoop(task.loop, () => analysis.order.add(analyzed, around, context.entered));
      return analyzed;
    }),
  );
}

/** Caches the folders that are searched for local files, since they are the same for all tasks of a file. */
const foldersIn = memoizeByObject((path: readonly string[]) =>
  memoizeByObject((roles: readonly string[]) => foldersOf(path, roles)),
);

/** The variables that Ansible adds to a delegated task. */
const delegatedNames: ReadonlyMap<string, Type> = new Map([['ansible_delegated_vars', anyMap]]);

function argsOf(
  context: Context,
  task: TaskSyntax,
  { module, entry: given }: ModuleCall,
  folders: readonly string[],
): ModuleArgs {
  const { analysis, names } = context;
  const defaults = defaultsOf(module.name, moduleDefaultsIn(context, task.values.module_defaults));
  const call = { module, key: given.keySpan, node: given.value, more: task.values.args, defaults, folders };
  return analyzeArgs(analysis, call, names);
}

function resultOptions({ values: { until, retries, failed_when, changed_when } }: TaskSyntax) {
  return {
    retried: until !== undefined || retries !== undefined,
    hasFailedWhen: failed_when !== undefined,
    hasChangedWhen: changed_when !== undefined,
  };
}

/**
 * Checks `until`, `changed_when`, `failed_when` and `break_when`. They are evaluated after the task, so they can use
 * its result.
 */
function checkResultConditions({ names }: Context, { values, loopControl }: TaskSyntax, resultOf: () => Type): void {
  const { register, until, changed_when, failed_when } = values;
  const { break_when: breakWhen } = loopControl?.values ?? {};
  if (!until && !changed_when && !failed_when && !breakWhen) return;
  names.within('handed', new Map(register ? [[register.value, resultOf()]] : []), () => {
    const hint = register ? undefined : 'to test the result of this task, give it this name with `register`';
    if (until) names.withHint(hint, () => names.checkConditions(until));
    for (const conditions of [changed_when, failed_when, breakWhen]) if (conditions) names.checkConditions(conditions);
  });
}

/**
 * Makes the facts that a task such as `set_fact` sets visible to later tasks, along with the variables of any hosts it
 * adds.
 */
function setFacts(
  { analysis, names }: Context,
  module: Module,
  args: ModuleArgs,
  { tags, inherited }: { readonly tags: readonly string[]; readonly inherited: Inherited },
): void {
  // Ansible's `*_facts` and `getent` modules define variables, such as `services`, whose names are only known at run
  // time.
  if (module.setsFacts === 'as-named' && /(?:_facts|\bgetent)$/.test(module.name)) analysis.lacksNames = true;
  if (module.kind !== 'control') return;
  // New hosts and groups can have any variables.
  if (module.addsHosts) analysis.lacksNames = true;
  if (!module.namesFacts) return;
  for (const [fact, template] of args.parts) {
    // The module itself reports other names that are not allowed.
    if (isMagicName(fact)) {
      checkIdentifier(analysis, fact, template.span);
      continue;
    }
    const type = names.check(template);
    // Widen the type, because the fact may later be set to a different string.
    const isWord = type.kind === 'string' && type.values?.every(value => /^(?:yes|no|true|false)$/i.test(value));
    const general = type.kind === 'string' ? stringType : type;
    const widened = isWord ? booleanType : general;
    // A delegated fact is set on another host, so this host's conditions do not determine whether it is defined.
    if (inherited.delegateFacts) names.set(fact, widened, template.span);
    else names.setFact(fact, widened, template.span, tags.includes('never'));
  }
}

/** Returns the variables from the files that a task such as `include_vars` reads. */
function includedVarsOf(
  { analysis, names }: Context,
  module: Module,
  { parts }: ModuleArgs,
  folders: readonly string[],
) {
  const reads = module.kind === 'control' ? module.readsVars : undefined;
  const [file, folder] = reads ? [parts.get(reads.from), parts.get(reads.folder)] : [];
  const name = file ?? folder;
  if (!reads || !name) return undefined;
  const choosing = name === folder ? parts : undefined;
  return analyzeIncludedVars(analysis, { name, under: parts.get(reads.under), folders, choosing }, names);
}

function checkBecomeUser(analysis: Analysis, { login }: Inherited, user: TypedTemplate | undefined): void {
  if (!user || login?.become) return;
  analysis.warning('invalid-value', user.span, '`become_user` without `become` has no effect', {
    hint: 'add `become: true`, unless -b or `ansible_become` gives it',
    variant: 'idle-become-user',
    absent: { kind: 'setting', name: 'become' },
  });
}

/** Returns `poll` if it can send the task to the background, which needs `async` and `poll: 0`. */
function pollOf(context: Context, values: TaskSyntax['values']): TypedTemplate | undefined {
  const poll = checkKeyword(context, values.poll, numberType, 'poll');
  if (!poll || !values.async || literalValue(values.async) === 0) return undefined;
  return !poll.literal || literalValue(poll) === 0 ? poll : undefined;
}

/**
 * Warns that `check_mode: false` has no effect on a module that makes changes, because check mode never changes
 * anything.
 */
function checkCheckMode(analysis: Analysis, module: Module, values: TaskSyntax['values']): void {
  const { check_mode: checkMode, changed_when: changedWhen } = values;
  if (!checkMode || !isLiteralFalse(checkMode)) return;
  // With `changed_when: false`, the keyword declares that an action only reads.
  if (module.kind === 'converge' || (module.kind === 'act' && !module.changes && !changedWhen)) {
    const message = `\`check_mode: false\` has no effect: ${module.name} changes something, which check mode never does`;
    analysis.warning('invalid-value', checkMode.span, message, {
      hint: 'remove it; `check_mode: false` is for a `command` or `shell` that changes nothing',
      isMinor: true,
    });
  }
}

const hasParameter = ({ params }: Module, key: string): boolean => keysOf(at(params, [])).includes(key);

/** Finds the one key of a task that names a module. All other keys must be keywords. */
function findModule(context: Context, { map, values }: TaskSyntax, keywords: Keywords): ModuleCall | undefined {
  const { analysis } = context;
  const modules = context.isCalled ? analysis.builtInModules : analysis.modules;
  const calls: ModuleCall[] = [];
  const unknown: Entry[] = [];
  for (const entry of map.entries) {
    const module = modules.get(withoutPrefix(entry.key));
    if (module) calls.push({ module, entry });
    else if (!Object.hasOwn(keywords, entry.key) && loopLookup(entry.key) === undefined) unknown.push(entry);
  }
  const [only, ...others] = unknown;
  const standIn =
    only && others.length + calls.length === 0 && !isKeyword(only.key)
      ? standInFor(context, only, values.when ?? [])
      : undefined;
  if (only && standIn) return { module: standIn, entry: only };
  const [first, second] = calls;
  for (const entry of unknown) {
    const { key, keySpan } = entry;
    if (first && hasParameter(first.module, key)) {
      const hint = `it is a parameter of ${first.module.name}: indent it further than \`${first.entry.key}\``;
      analysis.error('unknown-keyword', keySpan, `\`${key}\` is not a keyword of a task`, { hint });
    } else if (first || Object.hasOwn(withoutEffect, key) || (isKeyword(key) && !analysis.problemOf(key))) {
      reportUnknownKeyword(analysis, key, keySpan, keywords, 'a task');
    } else reportUnknownModule(analysis, entry);
  }
  if (first && second) {
    const message = `a task has one module; this one has ${calls.map(({ module }) => module.name).join(' and ')}`;
    analysis.error('several-modules', second.entry.keySpan, message, {
      hint: hasParameter(first.module, second.entry.key)
        ? `if \`${second.entry.key}\` is meant as a parameter, indent it further than \`${first.entry.key}\`; otherwise make it two tasks`
        : 'make it two tasks',
      related: [{ span: first.entry.keySpan, message: 'the first one' }],
    });
  }
  if (!first && unknown.length === 0) {
    analysis.error('no-module', map.span, 'a task must name a module', { hint: 'such as `command: uptime`' });
  }
  return first;
}

/**
 * True if the key is a keyword of a block, include, play or handler, or looks like a misspelled task keyword rather
 * than a module.
 */
function isKeyword(key: string): boolean {
  if (isAnsibleModule(key)) return false;
  const all = { ...blockKeywords, ...includeKeywords, ...playKeywords, ...handlerKeywords };
  return Object.hasOwn(all, key) || nearMiss(key, Object.keys(taskKeywords)) !== undefined;
}
