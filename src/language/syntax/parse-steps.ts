import { loopLookup, loopTemplate } from '../templates/loops.ts';
import type { TypedTemplate } from '../templates/template.ts';
import { withModuleKey, withParametersAsMap } from './action.ts';
import { childOf, type Entry, entry, type MapNode, type Node, scalarAt } from './document.ts';
import { splitPairs } from './free-form.ts';
import {
  applyKeywords,
  blockKeywords,
  handlerKeywords,
  importedFileKeywords,
  importedRoleKeywords,
  importKeywords,
  importRoleKeywords,
  includedFileKeywords,
  includedRoleKeywords,
  includeKeywords,
  includeRoleKeywords,
  loopControlKeywords,
  metaKeywords,
  procedureKeywords,
} from './keywords.ts';
import { parseKeywords } from './parse-keywords.ts';
import {
  bindMachine,
  type Parser,
  parseBoolean,
  parseLabel,
  parseList,
  parseMap,
  parseTemplate,
  parseVars,
} from './parse-values.ts';
import { withoutPrefix } from './prefix.ts';
import { parseLateRoleUse, parseRoleUse } from './role-use.ts';
import type {
  BlockSyntax,
  IncludeMode,
  LoopSyntax,
  MetaSyntax,
  ProcedureCall,
  RoleInclude,
  StepSyntax,
  TaskSyntax,
  TasksInclude,
} from './tree.ts';
import { checkKeywords } from './unknown-keywords.ts';

/** Parses a list of tasks, blocks and includes. */
export function parseSteps(parser: Parser, node: Node, what: string): readonly StepSyntax[] {
  return parseList(parser, node, what, 'a list of tasks', 'structure').flatMap(item => {
    if (item.kind === 'map') return parseStep(parser, item);
    parser.invalid(item, `an item of ${what}`, 'a task', undefined, 'structure');
    return [];
  });
}

function parseStep(parser: Parser, written: MapNode): StepSyntax {
  if (entry(written, 'block')) return parseBlock(parser, written);
  const map = withModuleKey(parser, written);
  for (const action of map.entries) {
    switch (withoutPrefix(action.key)) {
      case 'meta':
        return parseMeta(parser, map, action);
      // As in Ansible, the legacy `include` means `import_tasks` if the name is literal and there is no loop.
      case 'include':
        return parseTasksInclude(parser, map, action, isKnownBefore(map, action) ? 'import' : 'include');
      case 'include_tasks':
        return parseTasksInclude(parser, map, action, 'include');
      case 'import_tasks':
        return parseTasksInclude(parser, map, action, 'import');
      case 'include_procedure':
        return parseProcedureCall(parser, map);
      case 'include_role':
        return parseRoleInclude(parser, map, action, 'include');
      case 'import_role':
        return parseRoleInclude(parser, map, action, 'import');
    }
  }
  return parseTask(parser, map);
}

function parseTask(parser: Parser, map: MapNode): TaskSyntax {
  const task = parseKeywords(parser, map, handlerKeywords);
  const late = map.entries.find(({ key }) => key.startsWith('{{'));
  return {
    kind: 'task',
    ...task,
    ...parseLoop(parser, map, task.values.loop, false),
    // The name of the module contains expressions, as in `action: "{{ module }} name=web"`.
    lateModule: late && { entry: late, name: parseTemplate(parser, scalarAt(late.keySpan, late.key)) },
  };
}

function parseBlock(parser: Parser, map: MapNode): BlockSyntax {
  checkKeywords(parser, map, blockKeywords, 'a block');
  const block = parseKeywords(parser, map, blockKeywords);
  const steps = (keyword: 'block' | 'rescue' | 'always' | 'undo'): readonly StepSyntax[] => {
    const node = block.values[keyword];
    return node ? parseSteps(parser, node, `\`${keyword}\``) : [];
  };
  return {
    kind: 'block',
    ...block,
    body: steps('block'),
    rescue: steps('rescue'),
    always: steps('always'),
    undo: steps('undo'),
  };
}

function parseMeta(parser: Parser, map: MapNode, action: Entry): MetaSyntax {
  // Ansible accepts all task keywords on a `meta` task, and ignores most of them.
  checkKeywords(parser, map, metaKeywords, '`meta`', key => key === action.key || Object.hasOwn(handlerKeywords, key));
  return { kind: 'meta', ...parseKeywords(parser, map, metaKeywords), action: action.value };
}

/** Converts the legacy form `include: web.yml port=80` into a file name and its variables. */
function withVariables(action: Entry): Entry {
  const { key, keySpan, value } = action;
  const { parameters, rest } = value.kind === 'scalar' ? splitPairs(value) : { parameters: [], rest: '' };
  if (value.kind !== 'scalar' || parameters.length === 0 || rest.trim() === '') return action;
  const file = { key: 'file', keySpan, value: { ...value, value: rest.trim() } };
  const vars = { kind: 'map' as const, span: value.span, entries: parameters };
  return {
    key,
    keySpan,
    value: { kind: 'map', span: value.span, entries: [file, { key: 'vars', keySpan, value: vars }] },
  };
}

function isKnownBefore(map: MapNode, { value }: Entry): boolean {
  const { rest } = value.kind === 'scalar' ? splitPairs(value) : { rest: '' };
  return !rest.includes('{{') && !map.entries.some(({ key }) => isLoop('include', key) || key === 'register');
}

/** Merges the entries of an include's `args` into its parameters. */
function withArgs(map: MapNode, action: Entry): Entry & { readonly map: MapNode } {
  const args = entry(map, 'args');
  if (args?.value.kind !== 'map') return { ...action, map };
  const { keySpan, value } = action;
  const own = value.kind === 'map' ? value.entries : [{ key: 'file', keySpan, value }];
  const entries = [...own, ...args.value.entries.filter(({ key }) => !own.some(one => one.key === key))];
  const others = map.entries.filter(one => one !== args);
  return { ...action, value: { kind: 'map', span: value.span, entries }, map: { ...map, entries: others } };
}

function parseTasksInclude(parser: Parser, written: MapNode, action: Entry, mode: IncludeMode): TasksInclude {
  const { key, value, map } = withArgs(
    written,
    withParametersAsMap(withoutPrefix(action.key) === 'include' ? withVariables(action) : action),
  );
  const what = `\`${mode}_tasks\``;
  const keywords = mode === 'include' ? includeKeywords : importKeywords;
  checkKeywords(parser, map, keywords, what, other => other === key || isLoop(mode, other));
  if (value.kind === 'map') {
    checkKeywords(parser, value, mode === 'include' ? includedFileKeywords : importedFileKeywords, what);
  }
  const include = parseKeywords(parser, map, keywords);
  const loop = 'loop' in include.values ? include.values.loop : undefined;
  const inner = childOf(value, 'vars');
  const file = value.kind === 'map' ? entry(value, 'file')?.value : value;
  const isName = file?.kind === 'scalar' && typeof file.value === 'string' && file.value !== '';
  if (!isName) parser.invalid(file ?? value, what, 'the name of a tasks file');
  const playOn = mode === 'include' ? childOf(value, 'play_on') : undefined;
  if (playOn && childOf(value, 'apply'))
    parser.error('invalid-value', playOn.span, '`play_on` cannot be combined with `apply`', {
      hint: 'put the keywords of `apply` on a block in the file',
    });
  return {
    kind: 'tasks',
    mode,
    ...include,
    ...(withoutPrefix(key) === 'include' && include.values.vars ? { passesVars: true as const } : {}),
    file: isName ? parseLabel(parser, file, what) : undefined,
    playOn: playOn && parseLabel(parser, playOn, '`play_on`'),
    vars: new Map([...(include.values.vars ?? []), ...(inner ? parseVars(parser, inner, '`vars`') : [])]),
    ...(mode === 'include' ? { ...parseApply(parser, value), ...parseLoop(parser, map, loop) } : {}),
  };
}

function parseRoleInclude(parser: Parser, written: MapNode, action: Entry, mode: IncludeMode): RoleInclude {
  const { key, value, map } = withArgs(written, withParametersAsMap(action));
  const what = `\`${mode}_role\``;
  const keywords = mode === 'include' ? includeRoleKeywords : importRoleKeywords;
  checkKeywords(parser, map, keywords, what, other => other === key || isLoop(mode, other));
  if (value.kind === 'map') {
    checkKeywords(parser, value, mode === 'include' ? includedRoleKeywords : importedRoleKeywords, what);
  } else parser.invalid(value, what, 'a map with the `name` of a role, without expressions');
  const include = parseKeywords(parser, map, keywords);
  const loop = 'loop' in include.values ? include.values.loop : undefined;
  const lateUse = value.kind === 'map' ? parseLateRoleUse(parser, value) : undefined;
  // Do not report a missing `name` if there is an unknown key, which is most likely a misspelling of it.
  const isNamed =
    value.kind === 'map' && (hasName(value) || value.entries.every(one => one.key in includedRoleKeywords));
  const option = (name: 'public' | 'allow_duplicates' | 'rolespec_validate'): boolean | undefined => {
    const node = childOf(value, name);
    return node && parseBoolean(parser, node, `\`${name}\``)?.value;
  };
  return {
    kind: 'role',
    mode,
    ...include,
    use: isNamed && !lateUse ? parseRoleUse(parser, value, what) : undefined,
    lateUse,
    isPublic: !lateUse && (option('public') ?? false),
    runsOnce: option('allow_duplicates') === false,
    isChecked: option('rolespec_validate') ?? true,
    ...(mode === 'include' ? { ...parseApply(parser, value), ...parseLoop(parser, map, loop) } : {}),
  };
}

function parseProcedureCall(parser: Parser, map: MapNode): ProcedureCall {
  checkKeywords(parser, map, procedureKeywords, 'a call of a procedure', other => isLoop('include', other));
  const call = parseKeywords(parser, map, procedureKeywords);
  const { inputs: node, loop } = call.values;
  const given = node && parseMap(parser, node, '`inputs`', 'a map from names to values');
  const inputs = (given?.entries ?? []).map(input => ({ ...input, template: parseTemplate(parser, input.value) }));
  return { kind: 'procedure', ...call, inputs, ...parseLoop(parser, map, loop) };
}

const hasName = (map: MapNode): boolean => entry(map, 'name') !== undefined || entry(map, 'role') !== undefined;

/** Parses `apply`, the keywords that an include applies to all its tasks. */
function parseApply(parser: Parser, given: Node): Pick<TasksInclude, 'apply'> {
  const node = childOf(given, 'apply');
  const map = node && parseMap(parser, node, '`apply`', 'a map of keywords');
  if (!map) return {};
  checkKeywords(parser, map, applyKeywords, '`apply`');
  return { apply: parseKeywords(parser, map, applyKeywords) };
}

function isLoop(mode: IncludeMode, key: string): boolean {
  return mode === 'include' && loopLookup(key) !== undefined;
}

/** Returns the subfolder in which a task's module searches for files: `templates`, `vars` or `files`. */
function subdirOf({ entries }: MapNode): string {
  const keys = entries.map(({ key }) => withoutPrefix(key));
  if (keys.includes('template')) return 'templates';
  return keys.includes('include_vars') ? 'vars' : 'files';
}

/** Rejects `loop_control.parallel` on includes, and together with `pause` or `break_when`. */
function checkParallel(parser: Parser, control: MapNode, isInclude: boolean): void {
  const parallel = entry(control, 'parallel');
  if (!parallel) return;
  const ordering = ['pause', 'break_when'].find(key => entry(control, key));
  if (isInclude) {
    const hint = 'give each task of the file the loop';
    parser.unsupported('invalid-value', parallel.keySpan, '`parallel` works for tasks, not for includes', hint);
  } else if (ordering !== undefined) {
    const message = `\`${ordering}\` needs items that run one after the other`;
    parser.unsupported('invalid-value', parallel.keySpan, message, `remove \`parallel\` or \`${ordering}\``);
  }
}

function parseLoop(parser: Parser, map: MapNode, given: TypedTemplate | undefined, isInclude = true): LoopSyntax {
  let loop = given;
  for (const { key, value } of map.entries) {
    const lookup = loopLookup(key);
    if (lookup !== undefined)
      loop = bindMachine(parser, loopTemplate(lookup, parseTemplate(parser, value), subdirOf(map)));
  }
  const node = entry(map, 'loop_control')?.value;
  if (node && !loop)
    parser.warning('invalid-value', node.span, '`loop_control` without a `loop` has no effect', { hint: 'remove it' });
  const control = node && parseMap(parser, node, '`loop_control`', 'a map of keywords');
  if (control) checkKeywords(parser, control, loopControlKeywords, '`loop_control`');
  const breaks = control && entry(control, 'break_when');
  if (breaks && isInclude) {
    const hint = 'give the file a condition: `when`';
    parser.unsupported('invalid-value', breaks.keySpan, '`break_when` works for tasks, not for includes', hint);
  }
  if (control) checkParallel(parser, control, isInclude);
  return {
    loop,
    loopControl: control && parseKeywords(parser, control, loopControlKeywords),
  };
}
