import type { TypedTemplate } from '../templates/template.ts';
import type { Entry, Located, Node } from './document.ts';
import type {
  applyKeywords,
  blockKeywords,
  handlerKeywords,
  importKeywords,
  importPlaybookKeywords,
  importRoleKeywords,
  includeKeywords,
  includeRoleKeywords,
  loopControlKeywords,
  metaKeywords,
  playKeywords,
  procedureKeywords,
  roleEntryKeywords,
} from './keywords.ts';
import type { KeywordMap } from './parse-keywords.ts';
import type { Vars } from './parse-values.ts';
import type { RoleUse } from './role-use.ts';

// Defines the syntax tree of a file, with its templates parsed. Variables, modules and other files are not resolved
// yet, so a file is parsed once, however many playbooks include it.

export type PlaybookItem = PlaySyntax | PlaybookImport;

export interface PlaySyntax extends KeywordMap<typeof playKeywords> {
  readonly kind: 'play';
  /** The play's sections in execution order. Sections without tasks are omitted. */
  readonly sections: readonly Section[];
  readonly handlers: readonly StepSyntax[];
}

export type Section = { readonly keyword: string; readonly node: Node } & (
  | { readonly kind: 'steps'; readonly steps: readonly StepSyntax[] }
  | { readonly kind: 'roles'; readonly roles: readonly RoleEntry[] }
);

export interface PlaybookImport extends KeywordMap<typeof importPlaybookKeywords> {
  readonly kind: 'import';
  readonly file?: Located<string> | undefined;
  /** The file name, if it contains expressions. They can use only values that are known before the run. */
  readonly lateFile?: TypedTemplate;
}

export type StepSyntax = TaskSyntax | BlockSyntax | MetaSyntax | TasksInclude | RoleInclude | ProcedureCall;

/** A task or a handler. Keys that are not keywords name its module. */
export interface TaskSyntax extends KeywordMap<typeof handlerKeywords>, LoopSyntax {
  readonly kind: 'task';
  /** Set if the task's module name contains expressions, which are rendered when the task is reached. */
  readonly lateModule?: { readonly entry: Entry; readonly name: TypedTemplate } | undefined;
}

export interface BlockSyntax extends KeywordMap<typeof blockKeywords> {
  readonly kind: 'block';
  readonly body: readonly StepSyntax[];
  readonly rescue: readonly StepSyntax[];
  readonly always: readonly StepSyntax[];
  readonly undo: readonly StepSyntax[];
}

export interface MetaSyntax extends KeywordMap<typeof metaKeywords> {
  readonly kind: 'meta';
  readonly action: Node;
}

/**
 * An `import` is static, as if the tasks were written in its place. An `include` takes effect when the run reaches the
 * step.
 */
export type IncludeMode = 'import' | 'include';

/** An `include_tasks` or `import_tasks` step. */
export interface TasksInclude extends KeywordMap<typeof importKeywords & typeof includeKeywords>, LoopSyntax {
  readonly kind: 'tasks';
  readonly mode: IncludeMode;
  /** The name of the included file. Undefined if it was reported as invalid. */
  readonly file: TypedTemplate | undefined;
  readonly vars: Vars;
  /** True for the legacy `include` keyword, whose `vars` take precedence over facts, as with `include_tasks`. */
  readonly passesVars?: true;
  /** The host on which the tasks run as a play of their own. */
  readonly playOn?: TypedTemplate | undefined;
  readonly apply?: KeywordMap<typeof applyKeywords>;
}

/** An `include_role` or `import_role` step. */
export interface RoleInclude extends KeywordMap<typeof importRoleKeywords & typeof includeRoleKeywords>, LoopSyntax {
  readonly kind: 'role';
  readonly mode: IncludeMode;
  /** The role. Undefined if it was reported as invalid, or is only known at run time. */
  readonly use: RoleUse | undefined;
  /** A template for the role's `name`, `tasks_from` and similar options, set if they contain expressions. */
  readonly lateUse?: TypedTemplate | undefined;
  readonly apply?: KeywordMap<typeof applyKeywords>;
  readonly isPublic: boolean;
  /** True for `allow_duplicates: false`. */
  readonly runsOnce: boolean;
  /** False if the role's arguments are not validated against its `argument_specs`. */
  readonly isChecked: boolean;
}

/** An `include_procedure` step. */
export interface ProcedureCall extends KeywordMap<typeof procedureKeywords>, LoopSyntax {
  readonly kind: 'procedure';
  readonly inputs: readonly (Entry & { readonly template: TypedTemplate })[];
}

export interface LoopSyntax {
  /** The list of `loop`, or of a loop such as `with_items`. */
  readonly loop?: TypedTemplate | undefined;
  readonly loopControl?: KeywordMap<typeof loopControlKeywords> | undefined;
}

/** An item of `roles` or `dependencies`. */
export interface RoleEntry extends KeywordMap<typeof roleEntryKeywords> {
  readonly node: Node;
  readonly use: RoleUse;
  /** The role parameters written next to the role's name. */
  readonly params: Vars;
}

/** The parsed contents of a role's `meta/main.yml`. */
export interface RoleMeta {
  readonly dependencies: readonly RoleEntry[];
  readonly allowsDuplicates: boolean;
  readonly argumentSpecs?: Node | undefined;
}
