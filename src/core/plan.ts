import type { ArgumentSpecs } from './commands/secret-arguments.ts';
import type { Inventory } from './inventory.ts';
import type { Module } from './module.ts';
import type { Source, Span } from './source.ts';
import { isLiteralFalse, type Scope, type Template } from './template.ts';
import type { Json, Unknown, Value } from './value.ts';

/**
 * The host variable that records that facts were gathered and nothing has changed on the host since. The name comes
 * from Ansible's cache.
 */
export const CURRENT_FACTS = '_ansible_facts_gathered';

/** A fully checked playbook: names are resolved, hosts selected, inputs set. No host has been contacted yet. */
export interface Plan {
  readonly source: Source;
  readonly plays: readonly Play[];
}

export interface Play {
  /**
   * The play's ID, such as `p0`, which is also the prefix of its task IDs. It is stable as long as the playbook is
   * unchanged.
   */
  readonly id: string;
  readonly name: string;
  readonly span: Span;
  /**
   * The play's hosts in inventory order, after `--limit`. The list can be empty only if `begin` selects the hosts
   * later.
   */
  readonly hosts: readonly string[];
  /** If `order` is set, this keeps the hosts in their original order for `ansible_play_hosts`. */
  readonly unordered?: readonly string[];
  /**
   * Resolves the play against the hosts that exist when it begins, or returns undefined if there are none. Present if
   * the playbook adds hosts or the play's keywords use `hostvars`. Throws Failure.
   */
  readonly begin?: (inventory: Inventory, hostvars: Value, members?: readonly string[]) => Play | undefined | Unknown;
  /** True if `begin` needs `members`: the hosts of the present members, the leader last. */
  readonly needsMembers?: boolean;
  /** Marks the first play of each later playbook on the command line. That playbook does not start after a failure. */
  readonly beginsPlaybook?: true;
  /** Ansible's `hash_behaviour = merge`: a map is merged with those of the same name at lower levels. */
  readonly mergesMaps?: true;
  /**
   * The `-e` values for a playbook that declares no params; absent otherwise. Variables then behave as in Ansible: `-e`
   * overrides everything, and an include's variables are evaluated when they are used.
   */
  readonly extraVars?: Readonly<Record<string, Json>> | undefined;
  /** The extra variables that are templates, which are evaluated at each use. */
  readonly extraTemplates?: ReadonlyMap<string, Template>;
  /** The play's own login keywords, which its tasks have already inherited. */
  readonly login?: LoginTemplates | undefined;
  /** The typed inputs, from `-e` and defaults; defaults may be expressions over earlier params. */
  readonly params: Readonly<Record<string, Json>>;
  readonly secretParams: readonly string[];
  /** The inputs for which the user has given no value. */
  readonly defaultedParams?: readonly string[];
  readonly vars: ReadonlyMap<string, Template>;
  /** The variables loaded from `vars_files`; absent if there are none. */
  readonly fileVars?: ReadonlyMap<string, Template>;
  /** The files in `vars_files` whose names depend on a host, in order. */
  readonly lateFiles?: readonly LateVarsFile[];
  /**
   * `vars` and `defaults` of the roles that the play lists. A role's own variables take precedence in its tasks
   * (`RoleScope`).
   */
  readonly roleVars?: ReadonlyMap<string, Template>;
  readonly roleDefaults?: ReadonlyMap<string, Template>;
  /** `strategy: free`: each host runs through all tasks without waiting for the others. */
  readonly free?: boolean;
  /**
   * The `when` conditions of the import that brought in this play. They are evaluated for each task, but not for
   * handlers.
   */
  readonly when?: readonly Template[];
  readonly tasks: readonly Step[];
  /**
   * The handlers run in this order, after the tasks or at a flush, on the hosts on which a changed task notified them.
   */
  readonly handlers: readonly Handler[];
  /** The maximum number of hosts to work on at once. It defaults to the run's `--forks`. */
  readonly forks?: number;
  /** The sizes of the host batches; the last size is repeated. If absent, all hosts form one batch. */
  readonly serial?: readonly BatchSize[];
  /** If true, a failure on one host ends the run for all hosts, unless the task overrides this setting. */
  readonly anyErrorsFatal?: boolean;
  /** The run ends if more than this percentage of a batch fails or is unreachable. If absent, there is no limit. */
  readonly maxFailPercentage?: number;
  /** Notified handlers also run on hosts that failed. */
  readonly forceHandlers?: boolean;
  /** The play is meant to lower the fault tolerance. */
  readonly lowersFaultTolerance?: boolean;
}

/**
 * Loads a `vars_files` entry whose name depends on the scope. Returns no variables while that name is undefined. Throws
 * Failure.
 */
export type LateVarsFile = (scope: Scope) => ReadonlyMap<string, Template>;

/** A number of hosts, or a percentage of the play's hosts; at least one host in any case. */
export type BatchSize = { readonly hosts: number } | { readonly percent: number };

export type Step = Task | Block | Include | Flush | End | Clear;

interface StepBase {
  /** An ID that encodes the step's position, such as `p0.t3.b1`. It is stable as long as the playbook is unchanged. */
  readonly id: string;
  readonly span: Span;
  /** The display name. If it is absent, the module's name is shown. */
  readonly name?: Template;
  /**
   * The conditions that must all be true for the step to run. A block's conditions are evaluated for each of its tasks.
   * An include's are evaluated once, before its tasks.
   */
  readonly when: readonly Template[];
  readonly vars: ReadonlyMap<string, Template>;
  /** The step's own tags and those that it inherits. */
  readonly tags: readonly string[];
}

/** A task keyword that takes a single value, which can be an expression. */
interface TaskSetting {
  readonly name: string;
  readonly keyword: string;
  readonly type: 'boolean' | 'integer' | 'number' | 'string';
}

/** Settings that tasks inherit from the play, blocks and imports around them. */
export const inheritedSettings = [
  /**
   * If true, the task never changes anything. If false, it also runs in check mode, provided that it is known to be
   * read-only.
   */
  { name: 'checkMode', keyword: 'check_mode', type: 'boolean' },
  { name: 'ignoreErrors', keyword: 'ignore_errors', type: 'boolean' },
  { name: 'diff', keyword: 'diff', type: 'boolean' },
  { name: 'ignoreUnreachable', keyword: 'ignore_unreachable', type: 'boolean' },
  /** The task runs on one host, and all hosts get its result. */
  { name: 'runOnce', keyword: 'run_once', type: 'boolean' },
  /** The time limit for one attempt, in seconds. */
  { name: 'timeout', keyword: 'timeout', type: 'number' },
  /** The maximum number of hosts that run the task at the same time. */
  { name: 'throttle', keyword: 'throttle', type: 'integer' },
  { name: 'delegateTo', keyword: 'delegate_to', type: 'string' },
] as const satisfies readonly TaskSetting[];

/** Settings that only tasks have. */
export const taskOnlySettings = [
  /** Attempts after the first one: `retries: 2` means three attempts, as in Ansible. */
  { name: 'retries', keyword: 'retries', type: 'integer' },
  /** Seconds between attempts; default 5, as in Ansible. A task that must run only once is never repeated. */
  { name: 'delay', keyword: 'delay', type: 'number' },
  /** The factor by which each wait grows; default 1. */
  { name: 'backoff', keyword: 'backoff', type: 'number' },
  /** A time limit in seconds that replaces `timeout`, unless it is 0. */
  { name: 'async', keyword: 'async', type: 'number' },
] as const satisfies readonly TaskSetting[];

/** An entry of `inheritedSettings` or `taskOnlySettings`. */
export type SettingRow = (typeof inheritedSettings | typeof taskOnlySettings)[number];
type TaskSettings = { readonly [Name in SettingRow['name']]?: Template };

export interface Task extends StepBase, TaskSettings {
  readonly kind: 'task';
  readonly module: Module;
  /** Renders to the module's parameters. */
  readonly args: Template;
  readonly loop?: Loop;
  readonly register?: string;
  /**
   * The task is repeated until all of these conditions are true. Without `until`, `retries` repeats it after a failure.
   */
  readonly until: readonly Template[];
  /** The `poll` keyword of an `async` task. With 0, the next task starts without waiting for this one. */
  readonly poll?: Template;
  readonly changedWhen?: readonly Template[];
  readonly failedWhen?: readonly Template[];
  /** If true, the task sets its facts on the host that it is delegated to. */
  readonly delegateFacts?: boolean;
  /** If true, a failure on one host ends the run for all hosts. An explicit false overrides the play's setting. */
  readonly anyErrorsFatal?: boolean;
  /** The maps of environment variables for the task's commands, outermost first. Later maps override earlier ones. */
  readonly environment?: readonly Template[];
  readonly login?: LoginTemplates;
  /** For a handler: the roles it belongs to, outermost first. Tasks get theirs from the surrounding includes. */
  readonly roles?: readonly RoleScope[];
  /**
   * If true, the task's changes are shown line by line, as with `--diff`. If false, the old and new values are hidden.
   */
  readonly diff?: Template;
  readonly noLog: boolean;
  /** The folders that are searched for the task's local files, in order. */
  readonly folders: readonly string[];
  /** The IDs of the handlers to notify after a change. */
  readonly notify: readonly string[];
  /** Handlers whose names are only known when the task has run. */
  readonly notifyLate?: readonly LateNotification[];
  /** For `include_vars`: the variables of the files. */
  readonly included?: IncludedVars;
  /** Names of risks that this task may take after confirmation; `--allow` is still needed. */
  readonly allow: readonly string[];
}

export interface LateNotification {
  /** Renders to a name or a list of names. */
  readonly names: Template;
  /**
   * Returns the IDs of the handlers with this name. Templated handler names are rendered in `scope`. Throws Failure
   * `unknown-handler`.
   */
  idsOf(name: string, scope: Scope): readonly string[];
}

/** A task or tasks file that runs on the hosts on which a changed task notified it. */
export type Handler = Task | Include;

/** The variables that a task such as `include_vars` sets. */
export interface IncludedVars {
  /**
   * Returns the variables of the file that the task names. The task's other parameters are evaluated in `scope`. Throws
   * `Failure`.
   */
  from(file: string, scope: Scope): ReadonlyMap<string, Template>;
  /** The variable names that the task is known to set, across all files that it might load. */
  readonly names: Iterable<string>;
}

/** The variables that a role adds for its tasks. */
export interface RoleScope {
  readonly name: string;
  /** The parameters written next to the role's name. Only magic variables override them. */
  readonly params: ReadonlyMap<string, Template>;
  /** The `vars` of the `import_role` step. They apply as if they were set on a block around the role's tasks. */
  readonly blockVars: ReadonlyMap<string, Template>;
  /**
   * The role's `vars`, including those of its entry point. They override the play's variables, but not registered
   * results.
   */
  readonly vars: ReadonlyMap<string, Template>;
  /** The role's default variables, which have the lowest precedence. */
  readonly defaults: ReadonlyMap<string, Template>;
  /** The role's argument specs. They are present only if an argument is a secret. */
  readonly argumentSpecs?: ArgumentSpecs;
}

/** Identifies a use of a role. Uses with the same identity run once for each play and host, unless they allow duplicates. */
export interface RoleIdentity {
  /** The role's folder, its entry files, and the parameters, variables, conditions and tags that are written beside it. */
  readonly key: string;
  readonly allowsDuplicates: boolean;
}

/** A task's user and connection settings, which override the inventory's. */
export interface LoginTemplates {
  readonly connection?: 'ssh' | 'local';
  readonly user?: Template;
  readonly port?: Template;
  readonly become?: Template;
  /** The user to switch to. The default is root. */
  readonly becomeUser?: Template;
  readonly becomeFlags?: Template;
}

export interface Loop {
  /** Renders to the list of items to loop over. */
  readonly list: Template;
  readonly variable: string;
  /** Renders to the name of the variable, if that is an expression. `variable` is then only a placeholder. */
  readonly computedVariable?: Template;
  readonly indexVariable?: string;
  readonly label?: Template;
  /** Seconds between items. */
  readonly pause?: Template;
  /** Conditions that end the loop early. They are evaluated after each item and can use its result. */
  readonly breakWhen?: readonly Template[];
  /** The items run at the same time. */
  readonly isParallel?: boolean;
  /**
   * Enables the variable `ansible_loop`, which describes the position in the loop. `without-items` omits the full item
   * list from it.
   */
  readonly extended?: 'all' | 'without-items';
}

export interface Block extends StepBase {
  readonly kind: 'block';
  readonly body: readonly Step[];
  readonly rescue: readonly Step[];
  readonly always: readonly Step[];
  /** The steps that take the block's changes back if the run fails or is refused. */
  readonly undo: readonly Step[];
  /** Set if `body` runs as a play of its own. Such a block is the only step of an include. */
  readonly play?: NestedPlay;
}

/** The play that `include_tasks` with `play_on` makes of a file of tasks. */
export interface NestedPlay extends Pick<Play, 'handlers'>, Required<Pick<Play, 'roleVars' | 'roleDefaults'>> {
  /** Renders to the only host of the play. */
  readonly host: Template;
}

/** The steps of all sections of a block, in written order. */
export function sectionsOf<S>(block: Readonly<Record<'body' | 'rescue' | 'always' | 'undo', readonly S[]>>): S[] {
  return [...block.body, ...block.rescue, ...block.always, ...block.undo];
}

/** A tasks file or a role. It is read and checked with the playbook; its tasks run when the step is reached. */
export interface Include extends StepBase {
  readonly kind: 'include';
  /**
   * An `import` behaves as if its tasks were written in place, with `when` evaluated for each task. An `include`
   * evaluates `when`, `loop` and `vars` once.
   */
  readonly mode: 'import' | 'include';
  readonly file: string;
  /** Set for an import whose `vars` have the same precedence as an include's. */
  readonly passesVars?: true;
  /** For a role: the variables of its tasks. Absent for a tasks file. */
  readonly role?: RoleScope;
  /** If true, the include is entered only on the first host whose conditions are true. */
  readonly runOnce?: Template;
  /** If true, hosts continue when the include cannot be entered. */
  readonly ignoreErrors?: Template;
  /** If true, the items of the loop and the cause of a failure are hidden. */
  readonly noLog?: boolean;
  /** For a role: decides whether this use repeats an earlier one. */
  readonly identity?: RoleIdentity;
  /** The name under which the result of the include itself is kept. */
  readonly register?: string;
  /** For a handler: the roles it belongs to, outermost first. */
  readonly roles?: readonly RoleScope[];
  /** True if the role's variables are visible to the rest of the play afterwards. */
  readonly exposes?: true;
  readonly loop?: Loop;
  /** The included steps. Empty if they are loaded at run time through `late`. */
  readonly body: readonly Step[];
  /** Loads the steps at run time, if the name of the file or role is only known when the step is reached. */
  readonly late?: LateSteps;
  /**
   * Selects a platform-specific step. `body` has one import per platform, and this renders to the `file` of the one to
   * run.
   */
  readonly choice?: Template;
  /** Set if the step calls a shipped procedure. `body` then holds the procedure's tasks. */
  readonly procedure?: Procedure;
}

/** The play of a shipped playbook, as another playbook calls it. */
export interface Procedure {
  readonly name: string;
  /** The pattern of the hosts that the calling play must have. */
  readonly hosts: string;
  readonly lowersFaultTolerance: boolean;
  /** The `check_mode` of the calling play or block. If it is true, the procedure is only planned. */
  readonly checkMode?: Template | undefined;
  readonly vars: ReadonlyMap<string, Template>;
  readonly params: {
    /** The `inputs` of the call. */
    readonly given: ReadonlyMap<string, Template>;
    /** Validates the inputs, and adds the caller's common params and the defaults. Throws Failure. */
    complete(values: Play['params'], ofCaller: Play['params'], inventory: Inventory): Play['params'];
  };
}

export interface LateSteps {
  /** Renders to the name of the file or role, which is passed to `read`. */
  readonly name: Template;
  /** Reads and checks the steps. Throws Failure. */
  read(name: Value): readonly Step[];
}

/** The step `meta: flush_handlers`, which runs the notified handlers now instead of at the end of the play. */
export interface Flush extends StepBase {
  readonly kind: 'flush';
}

/**
 * Ends the play for a host, for its batch or for all hosts, or the role for a host, without a failure.
 */
export interface End extends StepBase {
  readonly kind: 'end';
  readonly of: 'host' | 'batch' | 'play' | 'role';
}

/**
 * Clears the gathered facts, the host failures (so that later plays use those hosts again), the inventory (which is
 * then reloaded), or the `undo` sections of the blocks so far.
 */
export interface Clear extends StepBase {
  readonly kind: 'clear';
  readonly what: 'facts' | 'failures' | 'inventory' | 'undo';
}

/** The hosts of all plays, without duplicates. */
export function hostsOf({ plays }: Plan): readonly string[] {
  return [...new Set(plays.flatMap(play => play.hosts))];
}

/** True if tasks can add hosts and groups to the inventory, or read it again. */
export function changesInventory(steps: readonly Step[]): boolean {
  return stepsOf(steps).some(step => {
    if (step.kind === 'clear') return step.what === 'inventory';
    return step.kind === 'task' && step.module.kind === 'control' && step.module.addsHosts === true;
  });
}

/** Yields all tasks of a play, including its handlers. */
export function* tasksOfPlay({ tasks, handlers }: Pick<Play, 'tasks' | 'handlers'>): Generator<Task> {
  yield* tasksOf([...tasks, ...handlers]);
}

/** Returns the tasks and handlers of all plays. */
export const tasksOfPlan = ({ plays }: Plan): readonly Task[] => plays.flatMap(play => [...tasksOfPlay(play)]);

/** All tasks in the steps, including nested ones, in written order. */
export function* tasksOf(steps: readonly Step[]): Generator<Task> {
  for (const step of stepsOf(steps)) if (step.kind === 'task') yield step;
}

/** Yields all steps, including nested ones, in written order. */
export function* stepsOf(steps: readonly Step[]): Generator<Step> {
  for (const step of steps) {
    yield step;
    if (step.kind === 'block') yield* stepsOf(sectionsOf(step));
    if (step.kind === 'include') yield* stepsOf(step.body);
  }
}

/** Returns the playbook keyword for a dynamic include. */
export function keywordOf({ role, procedure }: Include): string {
  if (procedure) return 'include_procedure';
  return role ? 'include_role' : 'include_tasks';
}

/** The calls of shipped procedures among the steps. */
export function callsIn(steps: readonly Step[]): readonly { readonly span: Span; readonly procedure: Procedure }[] {
  return [...stepsOf(steps)].flatMap(step =>
    step.kind === 'include' && step.procedure ? [{ span: step.span, procedure: step.procedure }] : [],
  );
}

/** True for `changed_when: false`, with which a task is reported as unchanged whatever it does. */
export const neverReportsChange = ({ changedWhen = [] }: Pick<Task, 'changedWhen'>): boolean =>
  changedWhen.some(isLiteralFalse);

/**
 * True if the author declares that a task only reads. `changed_when: false` alone is often written to silence a linter,
 * but with `check_mode: false` the author also lets the task run in a dry run.
 */
export const declaresReadOnly = (task: Pick<Task, 'changedWhen' | 'checkMode'>): boolean =>
  neverReportsChange(task) && isLiteralFalse(task.checkMode);
