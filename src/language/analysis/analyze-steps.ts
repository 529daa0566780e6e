import { posix } from 'node:path';
import { type Block, type Include, type LateSteps, type Step, tasksOf } from '../../core/plan.ts';
import { sourceText } from '../../core/source.ts';
import { literalText } from '../../core/template.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { isEmpty } from '../syntax/document.ts';
import { includedTasksPaths } from '../syntax/files.ts';
import { MAX_INCLUDE_DEPTH, metaActions } from '../syntax/keywords.ts';
import { type ParsedTree, stepsIn } from '../syntax/parsed-files.ts';
import type { BlockSyntax, MetaSyntax, StepSyntax, TaskSyntax, TasksInclude } from '../syntax/tree.ts';
import { anything } from '../types/types.ts';
import { analyzeTask } from './analyze-task.ts';
import { withApply } from './apply.ts';
import { type Context, lateSteps, tagsOf, withLoopOfInclude } from './context.ts';
import { handledBy, isRescue } from './handled-failures.ts';
import { inherit, settingsOfInclude } from './inherited.ts';
import { moduleDefaultsIn } from './modules/module-defaults.ts';
import { deferToRun } from './modules/optional.ts';
import { rescueNames } from './names/layers.ts';
import { registerOf } from './names/registers.ts';
import { nestedPlay } from './nested-play/nested-play.ts';
import { analyzeRoleInclude } from './roles/analyze-role.ts';
import { reportMissingSteps } from './shipped/missing-steps.ts';
import { platformFiles } from './shipped/platform-files.ts';
import { analyzeProcedureCall } from './shipped/procedure-call.ts';

/** Analyzes steps in order. Each step's ID is the prefix followed by its position, such as `p0.t3` or `p0.t3.b0`. */
export function analyzeSteps(context: Context, steps: readonly StepSyntax[], prefix: string): readonly Step[] {
  return steps.flatMap((step, i) => {
    const isCounted = context.analysis.countStep(step.map.span);
    return isCounted ? analyzeStep(context, step, `${prefix}${i}`) : [];
  });
}

function analyzeStep(context: Context, step: StepSyntax, id: string): Step | readonly Step[] {
  switch (step.kind) {
    case 'task':
      return step.lateModule
        ? analyzeLateTask(context, step, step.lateModule, id)
        : (analyzeTask(context, step, id) ?? []);
    case 'block':
      return analyzeBlock(context, step, id);
    case 'meta':
      return analyzeMeta(context, step, id);
    case 'procedure':
      return analyzeProcedureCall(context, step, id);
    case 'tasks':
      return analyzeTasksInclude(context, step, id);
    case 'role':
      return analyzeRoleInclude(context, step, id);
  }
}

/** Analyzes a task whose module is known only when the run reaches it. */
function analyzeLateTask(
  context: Context,
  task: TaskSyntax,
  { name: module, entry: call }: NonNullable<TaskSyntax['lateModule']>,
  id: string,
): Include {
  const { names } = context;
  const { name, vars = new Map(), register, tags } = task.values;
  return names.within('task', vars, () => {
    const late = lateSteps(context, module, (outer, value) => {
      const entries = task.map.entries.map(one => (one === call ? { ...call, key: String(value) } : one));
      const found = analyzeTask(outer, { ...task, map: { ...task.map, entries } }, `${id}.m`);
      return found ? [found] : [];
    });
    if (register) names.set(register.value, anything, register.span);
    const base = {
      id,
      span: task.map.span,
      when: [],
      vars,
      tags: tagsOf(context, tags),
      file: sourceText(module.span),
      body: [],
    };
    return { kind: 'include', mode: 'include', ...base, late, ...withoutUndefined({ name }) };
  });
}

function analyzeBlock(context: Context, block: BlockSyntax, id: string): Block {
  const { analysis, names } = context;
  const { name, vars = new Map(), when = [], tags: own, module_defaults, block: node } = block.values;
  return names.within('block', vars, () => {
    if (name) names.checkTitle(name);
    names.checkConditions(when);
    const tags = tagsOf(context, own);
    const inherited = inherit(context, block.values);
    const inside = { ...context, tags, inherited, moduleDefaults: moduleDefaultsIn(context, module_defaults) };
    const isRescued = inside.isRescued || isRescue(block.rescue);
    const body = analyzeSteps({ ...inside, isRescued }, block.body, `${id}.b`);
    if (!node || isEmpty(node))
      analysis.unsupported('empty-playbook', node?.span ?? block.map.span, 'a block has no tasks');
    const restore = doubtResults(context, body);
    const rescue = analysis.order.aside(() =>
      names.within('handed', rescueNames, () => {
        analysis.mayBeSkipped = true;
        return analyzeSteps(inside, block.rescue, `${id}.r`);
      }),
    );
    const always = analyzeSteps(inside, block.always, `${id}.a`);
    const undo = analysis.order.aside(() => analyzeSteps(inside, block.undo, `${id}.u`));
    if (!isRescue(block.rescue)) restore();
    return {
      kind: 'block',
      id,
      span: block.map.span,
      ...withoutUndefined({ name }),
      when,
      vars,
      tags,
      body,
      rescue,
      always,
      undo,
    };
  });
}

/**
 * Marks the results of these tasks as uncertain: if one fails, its result may be incomplete and later ones unset.
 * Returns a function that undoes the marking.
 */
function doubtResults({ names }: Context, body: readonly Step[]): () => void {
  const [first, ...others] = tasksOf(body);
  const incomplete = first?.register !== undefined && !first.module.failureKeeps ? [first.register] : [];
  const restoreFirst = names.results.doubt(incomplete, { mayFail: true });
  const restoreOthers = names.results.doubt(
    others.flatMap(task => task.register ?? []),
    { mayBeUnset: true },
  );
  return () => {
    restoreOthers();
    restoreFirst();
  };
}

function analyzeMeta(context: Context, { map, values, action }: MetaSyntax, id: string): Step | readonly Step[] {
  const { analysis, names } = context;
  const { name, when = [], tags, vars = new Map() } = values;
  if (name) names.checkTitle(name);
  names.within('task', vars, () => names.checkConditions(when));
  const base = { id, span: map.span, ...withoutUndefined({ name }), when, vars, tags: tagsOf(context, tags) };
  const known = metaActions.find(one => action.kind === 'scalar' && action.value === one);
  analysis.mayBeSkipped ||= known?.startsWith('end_') === true;
  switch (known) {
    case 'end_host':
      return { kind: 'end', of: 'host', ...base };
    case 'end_batch':
      return { kind: 'end', of: 'batch', ...base };
    case 'end_play':
      return { kind: 'end', of: 'play', ...base };
    case 'end_role':
      return { kind: 'end', of: 'role', ...base };
    case 'clear_facts':
      return { kind: 'clear', what: 'facts', ...base };
    case 'clear_undo':
      return { kind: 'clear', what: 'undo', ...base };
    case 'clear_host_errors':
      return { kind: 'clear', what: 'failures', ...base };
    case 'flush_handlers':
      context.handlers.declareResults(names);
      return { kind: 'flush', ...base };
    case 'refresh_inventory':
      // The refreshed inventory may contain hosts and variables that do not exist yet.
      analysis.lacksNames = true;
      return { kind: 'clear', what: 'inventory', ...base };
    // There is nothing to do, because a broken connection is reopened automatically.
    case 'reset_connection':
    case 'noop':
      return [];
    default:
      analysis.invalid(action, '`meta`', `one of ${metaActions.join(', ')}`, undefined, 'unknown-meta');
      return [];
  }
}

/** Analyzes an `include_tasks` or `import_tasks`, along with the file that it names. */
export function analyzeTasksInclude(context: Context, include: TasksInclude, id: string): Include {
  const { analysis, names, path } = context;
  const { mode, vars, apply, map } = include;
  const isByPlatform = mode === 'include' && include.file !== undefined;
  const ofPlatforms = isByPlatform ? platformFiles(analysis.files, include.file, path.at(-1) ?? '', path[0] ?? '') : [];
  const choice = ofPlatforms.length > 0 ? include.file : undefined;
  const { name: label, when = [], tags: own, module_defaults, register } = include.values;
  const tags = tagsOf(context, own);
  const name = literalText(include.file);
  const isInRescue = names.has('ansible_failed_task');
  const mayEnd = mode === 'include' && (isInRescue || when.length > 0 || names.conditions.length > 0);
  const isRecursive = mayEnd && name !== undefined && context.path.includes(tasksPath(context, name));
  const { playOn } = include;
  if (playOn) names.check(playOn);
  const isLate =
    name === undefined ||
    isRecursive ||
    playOn !== undefined ||
    (mode === 'include' && mayStayMissing(context, name, include));
  if (name === undefined && include.file && !choice) {
    analysis.unfollowed.push(include.file.span);
    if (when.length === 0)
      reportMissingSteps(analysis, sourceText(include.file.span), context.path[0] ?? '', include.file.span);
  }
  const open = (known: string) => {
    analysis.mayBeSkipped ||= when.length > 0;
    return openTasksFile(context, known, include, false);
  };
  const file = isLate ? undefined : analysis.inScope(() => open(name));
  let late: LateSteps | undefined;
  const { own: ofInclude, inside: passedOn } = settingsOfInclude(context, include.values);
  const enter = (): readonly Step[] => {
    const inherited = mode === 'import' ? inherit(context, include.values) : passedOn;
    const inside = {
      ...context,
      entered: [...context.entered, map.span],
      // As in Ansible, included tasks do not inherit the tags of a dynamic include. They get tags through `apply`.
      tags: mode === 'import' ? tags : context.tags,
      inherited,
      moduleDefaults: moduleDefaultsIn(context, module_defaults),
    };
    const enterFile = (outer: Context, { path, tree = [] }: ParsedTree<readonly StepSyntax[]>, within = id) =>
      withApply({ ...outer, path: [...outer.path, path] }, apply, within, applied =>
        analyzeSteps(applied, tree, `${within}.i`),
      );
    const enterPlatform = (file: string): Include => {
      const parsed = openTasksFile(inside, file, include, false);
      // The ID uses the platform's name, so that adding a platform does not change the task IDs of a recorded run.
      const ofPlatform = `${id}.${posix.basename(posix.dirname(file))}`;
      const body = parsed ? enterFile(inside, parsed, ofPlatform) : [];
      return {
        kind: 'include',
        mode: 'import',
        id: ofPlatform,
        span: map.span,
        when: [],
        vars: new Map(),
        tags,
        file,
        body,
      };
    };
    if (choice) {
      names.check(choice);
      // A run includes only one platform's file. Lint follows the procedure through the first and checks the others
      // separately.
      return ofPlatforms.map(({ name: file }, i) =>
        i === 0
          ? analysis.order.inLoop(include.loop, () => enterPlatform(file))
          : analysis.order.aside(() => enterPlatform(file)),
      );
    }
    // A file that includes itself conditionally or after a failure, for example to retry, is read again when the run
    // reaches the include.
    if (include.file && isLate) {
      late = lateSteps(inside, include.file, (outer, value) => {
        const found = openTasksFile(outer, String(value), include, isRecursive);
        if (!found) return [];
        return playOn ? nestedPlay(outer, found, playOn, id) : enterFile(outer, found);
      });
    }
    return file ? analysis.order.inLoop(include.loop, () => enterFile(inside, file)) : [];
  };
  return withLoopOfInclude(context, include, vars, loop => {
    const body = names.within(mode === 'import' && !include.passesVars ? 'block' : 'handed', vars, () => {
      if (label) names.checkTitle(label);
      analysis.handling(handledBy(ofInclude.ignoreErrors), () => names.checkConditions(when));
      if (mode === 'import') return enter();
      const values = names.handedOn(vars);
      return names.maybeEntering(when, () => names.within('handed', values, enter));
    });
    const base = {
      id,
      span: map.span,
      when,
      vars,
      tags,
      mode,
      file: file?.path ?? (include.file ? sourceText(include.file.span) : ''),
      body,
    };
    // A file that is read only during the run is treated as a dynamic include.
    return {
      kind: 'include',
      ...base,
      ...(late ? { mode: 'include' } : {}),
      ...(mode === 'include' ? ofInclude : {}),
      ...(include.passesVars ? { passesVars: true } : {}),
      ...withoutUndefined({ name: label, loop, late, choice, register: registerOf(context, register, loop) }),
    };
  });
}

function mayStayMissing(context: Context, name: string, { file, map, values }: TasksInclude): boolean {
  const { files } = context.analysis;
  const path = tasksPath(context, name);
  if (name === '' || files.get(path) !== undefined) return false;
  const stem = (one: string) => posix.parse(one).name;
  const known = (files.namesIn?.(posix.dirname(path)) ?? []).map(stem);
  const message = `there is no file ${path} that can be read`;
  return deferToRun(context, values.when ?? [], {
    code: 'file-not-found',
    name: stem(name),
    absent: { kind: 'file', name },
    span: file?.span ?? map.span,
    message,
    known,
  });
}

/** Resolves the name of a tasks file to its path. */
function tasksPath({ analysis, path }: Pick<Context, 'analysis' | 'path'>, name: string): string {
  const paths = includedTasksPaths(path.at(-1) ?? '', path[0] ?? '', name);
  return paths.find(one => analysis.files.get(one) !== undefined) ?? paths[0] ?? name;
}

/**
 * Warns if Ansible would include another file of the same name: from a subfolder of a role's tasks, its `include_tasks`
 * searches `tasks/` first. quorate's releases have documented the opposite order.
 */
function warnOfNamesake(
  { analysis, roleDirs }: Context,
  name: string,
  path: string,
  { mode, file, map }: TasksInclude,
): void {
  const role = roleDirs.at(-1);
  if (mode !== 'include' || role === undefined || posix.isAbsolute(name)) return;
  const tasks = posix.join(role, 'tasks');
  const theirs = posix.join(tasks, name);
  if (theirs === path || !path.startsWith(`${tasks}/`) || analysis.files.get(theirs) === undefined) return;
  analysis.warning('invalid-value', file?.span ?? map.span, `this includes ${path}; in Ansible it includes ${theirs}`, {
    hint: `for the first write ${posix.relative(tasks, path)}, for the second {{ role_path }}/tasks/${name}`,
  });
}

/** Opens the tasks file of an include. If that fails, reports why and returns undefined. */
function openTasksFile(
  context: Context,
  name: string,
  include: TasksInclude,
  mayRecur: boolean,
): ParsedTree<readonly StepSyntax[]> | undefined {
  const { analysis, path } = context;
  const { file, map, mode } = include;
  const span = file?.span ?? map.span;
  if (name === '') {
    analysis.error('invalid-value', span, `\`${mode}_tasks\` must be the name of a tasks file`);
    return undefined;
  }
  const found = tasksPath(context, name);
  warnOfNamesake(context, name, found, include);
  if (path.length > MAX_INCLUDE_DEPTH) {
    analysis.error(
      'include-loop',
      span,
      `${found} cannot be included again: the limit is ${MAX_INCLUDE_DEPTH} levels`,
      {
        hint: 'end the repetition with a condition, or repeat a single task with `retries` and `until`',
      },
    );
    return undefined;
  }
  if (path.includes(found) && !mayRecur) {
    const cycle = [...path.slice(path.lastIndexOf(found)), found].join(' → ');
    // A handler runs only if it is notified, so it can include the tasks of its own role.
    const doubt = /(?:^|\/)handlers\//.test(span.source.name) ? 'unsupported' : analysis.doubtOfTask;
    analysis.error('include-loop', span, `${found} includes itself: ${cycle}`, {
      doubt: mode === 'include' ? doubt : undefined,
    });
    return undefined;
  }
  const parsed = stepsIn(analysis.files, found);
  if (!parsed) {
    if (reportMissingSteps(analysis, name, path[0] ?? '', span)) return undefined;
    analysis.missing(span, [found], `there is no file ${found} that can be read`, {
      absent: { kind: 'file', name },
      isStatic: mode === 'import',
    });
  } else {
    analysis.report(...parsed.diagnostics);
    const { node } = parsed;
    if (node && isEmpty(node)) analysis.warning('empty-playbook', node.span, 'the file has no tasks');
    if (!node && parsed.diagnostics.length === 0) {
      analysis.warning('empty-playbook', span, `${found} has no tasks`);
    }
  }
  return parsed?.node && parsed;
}
