/**
 * The kind of value that a keyword takes. Each shape has one parser (`parse-keywords.ts`) and one JSON Schema
 * (`schemas.ts`).
 */
export type Shape =
  | 'text'
  | 'label'
  | 'identifier'
  | 'identifier-or-expression'
  | 'boolean'
  | 'boolean-or-expression'
  /** A boolean for which any expression counts as true, to be on the safe side. */
  | 'cautious-boolean'
  | 'seconds'
  | 'percentage'
  | 'serial'
  | 'order'
  | 'count'
  | 'conditions'
  | 'template'
  | 'risks'
  | 'tags'
  | 'vars'
  | 'vars-files'
  | 'params'
  | 'vars-prompt'
  | 'hosts'
  | 'steps'
  | 'handlers'
  | 'texts'
  | 'topics'
  | 'notify'
  | 'meta'
  | 'loop'
  | 'loop-control'
  | 'include'
  | 'included'
  | 'apply'
  | 'environment'
  | 'module-defaults'
  | 'become-method'
  | 'connection'
  | 'args'
  | 'strategy'
  | 'roles'
  | 'role'
  | 'included-role';

/**
 * A keyword's definition: the shape of its value, and a one-sentence Markdown description for the reference and for
 * editors.
 */
interface Keyword {
  readonly shape: Shape;
  readonly about: string;
  /** Keywords with values that show a typical use, if the shape alone does not. */
  readonly example?: Readonly<Record<string, string | number>>;
}

export type Keywords = Readonly<Record<string, Keyword>>;

export const hostOrders = ['inventory', 'reverse_inventory', 'sorted', 'reverse_sorted', 'leader_last'] as const;
export const strategies: readonly string[] = ['linear', 'free', 'host_pinned'];
export const connectionTypes = ['ssh', 'local'] as const;
export const becomeMethods: readonly string[] = ['sudo'];

const common = {
  name: { shape: 'label', about: 'The displayed name; may use expressions.' },
  tags: { shape: 'tags', about: 'Names for `--tags` and `--skip-tags`. Nested tasks inherit them.' },
  vars: { shape: 'vars', about: 'Variables for this level and those inside it. Each is evaluated when it is used.' },
} as const satisfies Keywords;

/** Keywords of plays, blocks, imports and tasks that nested steps inherit unless they override them. */
export const inheritedKeywords = {
  environment: {
    shape: 'environment',
    about: 'Environment variables for commands, added to those of the enclosing levels: a map, or a list of maps.',
  },
  check_mode: {
    shape: 'boolean-or-expression',
    about:
      'If true, the task only reports what it would change. If false, a read-only `command` or `shell` also runs in check mode. Together with `changed_when: false`, it declares that an unknown command only reads.',
  },
  diff: {
    shape: 'boolean-or-expression',
    about: 'If true, changes are shown line by line, as with `--diff`. If false, the old and new content is hidden.',
  },
  ignore_errors: {
    shape: 'boolean-or-expression',
    about: 'Continues after a failure, but never after a refusal or an unreachable host.',
  },
  ignore_unreachable: {
    shape: 'boolean-or-expression',
    about: 'Continues if a host is unreachable, unless a result was lost. The next task tries it again.',
  },
  no_log: { shape: 'cautious-boolean', about: 'Hides the parameters and the result.' },
  become: {
    shape: 'boolean-or-expression',
    about: 'Runs as another user through sudo, which must not ask for a password.',
  },
  become_user: { shape: 'label', about: 'The user to become; root by default.' },
  become_method: { shape: 'become-method', about: 'Only `sudo`.' },
  become_flags: { shape: 'label', about: 'Options of sudo instead of `-H`; `-n` and `-u` are always given.' },
  remote_user: { shape: 'label', about: 'The user who logs in, instead of that of the inventory.' },
  port: { shape: 'count', about: 'The port of sshd, instead of that of the inventory.' },
  connection: { shape: 'connection', about: '`ssh`, or `local` to run on the machine that runs quorate.' },
  module_defaults: {
    shape: 'module-defaults',
    about: 'Default parameters for each module.',
  },
} as const satisfies Keywords;

/** Keywords allowed on plays, blocks, imports, includes, roles and tasks. */
const everywhere = {
  collections: {
    shape: 'texts',
    about: 'Collections, such as `community.general`, whose modules and roles can be named without it.',
  },
} as const satisfies Keywords;

/** Keywords of plays, blocks, imports and tasks that concern neither the login nor the module. */
const boundKeywords = {
  ...everywhere,
  timeout: {
    shape: 'seconds',
    about:
      'Seconds that one attempt may take, not counting guards and proofs. The task then fails without a retry. 0 sets no limit.',
  },
  run_once: {
    shape: 'boolean-or-expression',
    about:
      'Runs on the first host of each batch, whose conditions decide for all. All hosts of the batch get its result.',
  },
  throttle: { shape: 'count', about: 'The maximum number of parallel hosts.' },
  any_errors_fatal: {
    shape: 'cautious-boolean',
    about:
      'A host that fails or cannot be reached ends the run for all. If a `rescue` handles the failure, all hosts enter it. An expression counts as true, as in Ansible.',
  },
} as const satisfies Keywords;

export const playKeywords = {
  ...common,
  ...inheritedKeywords,
  ...boundKeywords,
  hosts: {
    shape: 'hosts',
    about: 'Host names, groups and patterns: a string or a list; may be an expression over inputs.',
  },
  vars_files: {
    shape: 'vars-files',
    about: 'A list of files of variables. If an item is itself a list, the first of its files that exists is read.',
  },
  params: { shape: 'params', about: 'The typed inputs: a map from name to a schema.' },
  common_params: {
    shape: 'texts',
    about: 'Inputs of the shipped playbooks that the play takes too, by name, such as `etcd_cluster` and `backup_dir`.',
  },
  vars_prompt: {
    shape: 'vars-prompt',
    about: 'Inputs that are asked for at a terminal if `-e` does not give them. `params` has types, too.',
  },
  expect_hosts: { shape: 'count', about: 'The number of hosts that the play must have. Any other number is an error.' },
  lowers_fault_tolerance: {
    shape: 'boolean',
    about: 'Allows the play to lower the fault tolerance, which is otherwise a failure.',
  },
  order: {
    shape: 'order',
    about:
      "The order of the hosts; by default that of the inventory. With `leader_last`, the host of etcd's leader comes last.",
  },
  forks: { shape: 'count', about: 'The maximum number of parallel hosts.' },
  strategy: {
    shape: 'strategy',
    about:
      'With `linear`, all hosts finish a task before any begins the next. With `free` or `host_pinned`, no host waits for others.',
  },
  serial: {
    shape: 'serial',
    about: 'The number of hosts in each batch of the play: a number, `30%`, or a list of these; 0 takes all.',
  },
  max_fail_percentage: {
    shape: 'percentage',
    about: 'Ends the run if a larger percentage of a batch fails or is unreachable.',
  },
  force_handlers: {
    shape: 'boolean-or-expression',
    about: 'Runs notified handlers at the end of the play, even on hosts that have failed.',
  },
  gather_facts: {
    shape: 'cautious-boolean',
    about: 'If false, the play gathers no facts. Otherwise it gathers them if the playbook uses any.',
  },
  gather_subset: { shape: 'template', about: 'Accepted for Ansible: all facts are read with one command.' },
  gather_timeout: { shape: 'seconds', about: 'Accepted for Ansible.' },
  fact_path: { shape: 'label', about: 'The folder of local facts; `/etc/ansible/facts.d` by default.' },
  pre_tasks: { shape: 'steps', about: 'Tasks that run, with their handlers, before `tasks`.' },
  roles: { shape: 'roles', about: 'Roles that run after `pre_tasks` and before `tasks`.' },
  tasks: { shape: 'steps', about: 'The tasks, which run in order.' },
  post_tasks: { shape: 'steps', about: 'Tasks that run after `tasks` and their handlers.' },
  handlers: {
    shape: 'handlers',
    about: 'Tasks that run after the others, on hosts that have notified them.',
  },
} as const satisfies Keywords;

const everyStep = {
  ...common,
  when: { shape: 'conditions', about: 'Runs only if all these conditions are true.' },
} as const satisfies Keywords;

const looping = {
  loop: { shape: 'loop', about: 'Runs the task once for each item of this list.' },
  loop_control: { shape: 'loop-control', about: 'How the loop names and shows its items.' },
} as const satisfies Keywords;

/** Keywords of blocks, imports and tasks that apply to all nested steps. */
const handedOnKeywords = {
  ...boundKeywords,
  delegate_to: { shape: 'label', about: 'The host on which the task runs instead.' },
  delegate_facts: { shape: 'boolean', about: 'Makes `set_fact` set the facts of the host in `delegate_to`.' },
} as const satisfies Keywords;

const notifying = {
  notify: { shape: 'notify', about: 'The handlers or topics to notify if the task succeeds with a change.' },
} as const satisfies Keywords;

const registering = {
  register: { shape: 'identifier', about: 'The variable that stores the result.' },
} as const satisfies Keywords;

export const taskKeywords = {
  ...everyStep,
  ...looping,
  ...inheritedKeywords,
  ...registering,
  until: {
    shape: 'conditions',
    about: 'Retries the task until this expression is true.',
    example: { register: 'state', until: "state.stdout == 'active'", retries: 10 },
  },
  retries: {
    shape: 'count',
    about:
      'The number of attempts after the first; 3 if only `until` is given. Without `until`, the task is repeated until it succeeds.',
    example: { retries: 5, delay: 2, backoff: 2 },
  },
  delay: { shape: 'seconds', about: 'Seconds between attempts; 5 by default.' },
  backoff: { shape: 'seconds', about: 'The factor by which each delay grows; 1 by default.' },
  async: { shape: 'seconds', about: 'A time limit, like `timeout`. With `poll: 0`, it is at least 10 s.' },
  poll: {
    shape: 'seconds',
    about:
      'With `async`, 0 starts the task without waiting, and `async_status` returns its result. Other values have no effect.',
  },
  changed_when: { shape: 'conditions', about: 'Whether this counts as a change.' },
  failed_when: { shape: 'conditions', about: 'Whether this counts as a failure.' },
  ...handedOnKeywords,
  ...notifying,
  args: { shape: 'args', about: 'More parameters of the module; those below its name win.' },
  allow: {
    shape: 'risks',
    about: 'Risks that the task may take although a guard would refuse them. The run still needs `--allow`.',
  },
} as const satisfies Keywords;

const listening = {
  listen: { shape: 'topics', about: 'Topics that also notify this handler.' },
} as const satisfies Keywords;

export const handlerKeywords = { ...taskKeywords, ...listening } as const satisfies Keywords;

export const metaActions = [
  'flush_handlers',
  'end_host',
  'end_batch',
  'end_play',
  'noop',
  'reset_connection',
  'refresh_inventory',
  'clear_facts',
  'clear_host_errors',
  'end_role',
  'clear_undo',
] as const;

export const metaKeywords = {
  ...common,
  when: {
    shape: 'conditions',
    about: 'Runs only if all these conditions are true.',
  },
  meta: {
    shape: 'meta',
    about:
      '`flush_handlers`, `end_host`, `end_batch`, `end_play`, `end_role`, `clear_facts`, `clear_host_errors`, `clear_undo`, `noop`.',
  },
} as const satisfies Keywords;

/** The keywords of `apply`, which act like a block around the included tasks. */
export const applyKeywords = {
  ...everyStep,
  ...inheritedKeywords,
  ...handedOnKeywords,
  ...notifying,
} as const satisfies Keywords;

export const blockKeywords = {
  ...applyKeywords,
  block: { shape: 'steps', about: 'Tasks that belong together.' },
  rescue: { shape: 'steps', about: 'Tasks that run if the block fails.' },
  always: { shape: 'steps', about: 'Tasks that run after the block, whether or not it failed.' },
  undo: {
    shape: 'steps',
    about: "Tasks that take the block's changes back if the run fails or is refused, then or later.",
  },
} as const satisfies Keywords;

/** The keywords that an include accepts and passes on to the included tasks. */
const includePassesOn = {
  ...everywhere,
  ...registering,
  run_once: boundKeywords.run_once,
  timeout: boundKeywords.timeout,
  ignore_errors: inheritedKeywords.ignore_errors,
  no_log: inheritedKeywords.no_log,
} as const satisfies Keywords;

export const MAX_INCLUDE_DEPTH = 1000;

export const includeKeywords = {
  ...everyStep,
  ...looping,
  ...includePassesOn,
  ...listening,
  include_tasks: {
    shape: 'included',
    about: `A file of tasks, included at run time. A file can include itself, up to ${MAX_INCLUDE_DEPTH} levels deep.`,
  },
} as const satisfies Keywords;

export const procedureKeywords = {
  ...everyStep,
  ...looping,
  include_procedure: { shape: 'text', about: 'A shipped playbook, such as `add-member`, whose tasks run here.' },
  inputs: { shape: 'args', about: 'The inputs of the procedure, by name: what `-e` would give it.' },
} as const satisfies Keywords;

export const importKeywords = {
  ...everyStep,
  ...inheritedKeywords,
  ...handedOnKeywords,
  ...notifying,
  ...listening,
  import_tasks: { shape: 'include', about: 'A file of tasks, inserted at load time.' },
} as const satisfies Keywords;

export const importPlaybookKeywords = {
  ...everyStep,
  import_playbook: {
    shape: 'text',
    about: 'The path of a playbook, relative to this file. Its plays are inserted here.',
  },
} as const satisfies Keywords;

export const roleEntryKeywords = {
  role: { shape: 'text', about: 'The name of a role. `name` means the same.' },
  ...everyStep,
  name: { shape: 'text', about: 'The name of a role.' },
  vars: { shape: 'vars', about: 'Variables for the role. The vars of the role itself take precedence.' },
  ...inheritedKeywords,
  ...handedOnKeywords,
} as const satisfies Keywords;

export const roleMetaKeywords = {
  dependencies: { shape: 'roles', about: 'Roles that run before this one.' },
  allow_duplicates: { shape: 'boolean', about: 'Runs the role each time it is named, even with the same inputs.' },
  argument_specs: { shape: 'args', about: 'The arguments of the role, for each file in `tasks/`.' },
  galaxy_info: { shape: 'args', about: 'What Galaxy shows about the role; it has no effect on a run.' },
  ...everywhere,
} as const satisfies Keywords;

export const includeRoleKeywords = {
  ...everyStep,
  ...looping,
  ...includePassesOn,
  include_role: { shape: 'included-role', about: 'A role, entered when reached.' },
} as const satisfies Keywords;

export const importRoleKeywords = {
  ...everyStep,
  ...inheritedKeywords,
  ...handedOnKeywords,
  ...notifying,
  import_role: { shape: 'role', about: 'A role, as if its tasks stood here.' },
} as const satisfies Keywords;

export const roleFileKeywords = {
  name: { shape: 'text', about: 'The name of the role.' },
  role: { shape: 'text', about: 'An alias of `name`.' },
  tasks_from: { shape: 'text', about: 'The file of `tasks/` that runs instead of `main`.' },
  handlers_from: { shape: 'text', about: 'The file of `handlers/`, instead of `main`.' },
  vars_from: { shape: 'text', about: 'The file of `vars/`, instead of `main`.' },
  defaults_from: { shape: 'text', about: 'The file of `defaults/`, instead of `main`.' },
} as const satisfies Keywords;

const repeating = {
  allow_duplicates: {
    shape: 'boolean',
    about:
      'If false, the role is skipped on hosts that have run the role with the same inputs. By default, it always runs.',
  },
  rolespec_validate: { shape: 'boolean', about: "If false, the role's `argument_specs` are not checked." },
} as const satisfies Keywords;

const applying = {
  apply: { shape: 'apply', about: 'Keywords that apply to all included tasks, like those of an enclosing block.' },
} as const satisfies Keywords;

export const importedRoleKeywords = {
  ...roleFileKeywords,
  ...repeating,
  public: { shape: 'boolean', about: 'Later tasks of the play see the vars and defaults of the role, too.' },
} as const satisfies Keywords;

export const includedRoleKeywords = { ...importedRoleKeywords, ...applying } as const satisfies Keywords;

export const importedFileKeywords = {
  file: { shape: 'text', about: 'The path of the file of tasks, relative to this file.' },
  vars: common.vars,
} as const satisfies Keywords;

export const includedFileKeywords = {
  ...importedFileKeywords,
  ...applying,
  play_on: {
    shape: 'text',
    about:
      'Runs the tasks as a play of their own on this host, with its variables, facts and handlers. Afterwards, `nested_play_end` is `end_host` or `end_play` if `meta` has ended that play, and otherwise empty.',
  },
} as const satisfies Keywords;

export const varsPromptKeywords = {
  name: { shape: 'identifier', about: 'The name of the variable.' },
  prompt: { shape: 'text', about: 'What is shown.' },
  private: { shape: 'boolean', about: 'False: the text is shown while it is typed. True: it is masked everywhere.' },
  default: { shape: 'template', about: 'The value if nothing is typed, or if there is no terminal.' },
  confirm: { shape: 'boolean', about: 'True: the text is asked for twice.' },
  unsafe: { shape: 'boolean', about: 'Accepted for Ansible: braces in a typed text are text in any case.' },
  encrypt: {
    shape: 'text',
    about: 'The text is replaced by its hash, as the filter `password_hash` makes it: `sha512_crypt`.',
  },
  salt: { shape: 'text', about: 'The salt of `encrypt`; by default a random one.' },
  salt_size: { shape: 'count', about: 'The number of characters of a random salt.' },
} as const satisfies Keywords;

export const loopControlKeywords = {
  loop_var: { shape: 'identifier-or-expression', about: 'The variable for the item; `item` by default.' },
  index_var: {
    shape: 'identifier',
    about: 'The variable for the index, from 0.',
  },
  label: { shape: 'label', about: 'The label for an item.' },
  pause: { shape: 'seconds', about: 'Seconds between items.' },
  break_when: {
    shape: 'conditions',
    about:
      'Conditions that are evaluated after each item. If they are true, the loop ends; they see the result of the item.',
  },
  parallel: {
    shape: 'boolean',
    about:
      'The items of a task run at the same time, up to `forks` of them. Changes that a guard checks are still made one after the other. Ansible does not have this.',
  },
  extended: {
    shape: 'boolean',
    about:
      'Provides `ansible_loop`, which has the position in the loop: `index`, `index0`, `first`, `last`, `length`, `previtem`, `nextitem` and others.',
  },
  extended_allitems: { shape: 'boolean', about: 'If false, `ansible_loop` does not contain the list of all items.' },
} as const satisfies Keywords;

/** Ansible keywords that have no effect here, each with the reason. They are accepted with a warning. */
export const withoutEffect: Readonly<Record<string, string>> = {
  debugger: 'there is no debugger; `quorate resume` continues a failed run',
  become_exe: '`sudo` is found on the PATH',
};
