import { carriers } from './inventory.ts';

/** The types into which command-line options are parsed. */
interface ValueTypes {
  /** An option without a value, such as `--check`. */
  readonly flag: boolean;
  readonly text: string;
  /** A repeatable option, as in `-e a=1 -e b=2`. */
  readonly texts: readonly string[];
  /** A repeatable option whose values are comma-separated lists, as in `--tags a,b --tags c`. */
  readonly names: readonly string[];
  /** A whole number of at least 1. */
  readonly count: number;
  /** An option that counts its occurrences, so that `-vv` is 2. */
  readonly level: number;
}

export interface RunOption {
  /** The flags as `--help` shows them. The shell completes a `<file>` or `<folder>` with file names. */
  readonly flags: string;
  readonly help: string;
  readonly type: keyof ValueTypes;
  /** The allowed values of a `text` option. */
  readonly choices?: readonly string[];
  /** The separator that joins the values of a repeated option. */
  readonly joined?: string;
  /** True if the option is stored in the journal, so that a resumed run uses it again. */
  readonly recorded: boolean;
  /** Whether suggested commands (`next:`) repeat this option in its short form, in its long form, or not at all. */
  readonly suggested: 'short' | 'long' | 'never';
  /** The options that cannot be combined with this one. */
  readonly conflicts?: readonly string[];
}

export type RunOptionTable = Readonly<Record<string, RunOption>>;

/** The values of a table's options. */
export type OptionValues<Table extends RunOptionTable> = {
  readonly [Name in keyof Table]?: ValueOf<Table[Name]>;
};
type ValueOf<Option extends RunOption> = Option extends { choices: readonly (infer Choice)[] }
  ? Choice
  : ValueTypes[Option['type']];

/** An option that holds for the whole run: a resume uses it again, and suggested commands repeat it. */
const forWholeRun = { recorded: true, suggested: 'long' } as const;

/** The options that choose the tasks and hosts of a playbook, for `run` and `plan`. */
export const playbookOptions = {
  inventory: {
    flags: '-i, --inventory <file>',
    help: 'read hosts and groups from a file or folder, or name hosts: -i node001, (default on a head node: cmsh)',
    type: 'text',
    joined: ',',
    recorded: true,
    suggested: 'short',
  },
  extraVars: {
    flags: '-e, --extra-vars <name=value>',
    help: 'set an input of the playbook; @FILE reads inputs from YAML or JSON',
    type: 'texts',
    // Instead of this option, the journal stores the resulting inputs, except for the secret ones.
    recorded: false,
    suggested: 'short',
  },
  limit: {
    flags: '-l, --limit <pattern>',
    help: 'run only on hosts that match the pattern; @FILE reads patterns from a file',
    type: 'text',
    ...forWholeRun,
  },
  modules: {
    flags: '--modules <folder>',
    help: 'load custom modules from this folder too (default: modules/ next to the playbook)',
    type: 'texts',
    ...forWholeRun,
  },
  tags: {
    flags: '-t, --tags <names>',
    help: 'run only tasks with these tags',
    type: 'names',
    ...forWholeRun,
  },
  skipTags: {
    flags: '--skip-tags <names>',
    help: 'skip tasks with these tags',
    type: 'names',
    ...forWholeRun,
  },
  startAtTask: {
    flags: '--start-at-task <name>',
    help: 'skip everything before the first task with this name',
    type: 'text',
    ...forWholeRun,
  },
  vaultPasswordFile: {
    flags: '--vault-pass-file, --vault-password-file <file>',
    help: 'read the password of Ansible Vault from this file, or from its output if it is executable',
    type: 'texts',
    ...forWholeRun,
  },
  vaultId: {
    flags: '--vault-id <id>',
    help: 'the same, with a label: prod@FILE, or prod@prompt to be asked',
    type: 'texts',
    ...forWholeRun,
  },
  askVaultPass: {
    flags: '-J, --ask-vault-pass',
    help: 'ask for the password of Ansible Vault',
    type: 'flag',
    ...forWholeRun,
  },
  allow: {
    flags: '--allow <risks>',
    help: 'permit a change that a guard refuses for these risks; the refusal names them',
    type: 'names',
    ...forWholeRun,
  },
  forks: {
    flags: '-f, --forks <n>',
    help: 'maximum number of hosts to work on in parallel (default: 50; with --via: all)',
    type: 'count',
    ...forWholeRun,
  },
  user: {
    flags: '-u, --user <name>',
    help: 'log in as this user, unless the inventory or the playbook names one',
    type: 'text',
    ...forWholeRun,
  },
  privateKey: {
    flags: '--key-file, --private-key <file>',
    help: 'log in with this key',
    type: 'text',
    ...forWholeRun,
  },
  connection: {
    flags: '-c, --connection <kind>',
    help: 'reach hosts by ssh or as local, unless the inventory or the playbook says how',
    type: 'text',
    ...forWholeRun,
  },
  timeout: {
    flags: '-T, --timeout <seconds>',
    help: 'how long ssh waits for a connection (default: 10)',
    type: 'count',
    ...forWholeRun,
  },
  sshCommonArgs: {
    flags: '--ssh-common-args <options>',
    help: 'give ssh these options',
    type: 'text',
    ...forWholeRun,
  },
  sshExtraArgs: {
    flags: '--ssh-extra-args <options>',
    help: 'give ssh these options too',
    type: 'text',
    ...forWholeRun,
  },
  become: {
    flags: '-b, --become',
    help: 'run tasks through sudo, unless the playbook says otherwise',
    type: 'flag',
    ...forWholeRun,
  },
  becomeUser: {
    flags: '--become-user <name>',
    help: 'the user that sudo becomes (default: root)',
    type: 'text',
    ...forWholeRun,
  },
  askBecomePass: {
    flags: '-K, --ask-become-pass',
    help: 'ask for the password of sudo',
    type: 'flag',
    ...forWholeRun,
  },
  becomePasswordFile: {
    flags: '--become-pass-file, --become-password-file <file>',
    help: 'read the password of sudo from this file, or from its output if it is executable',
    type: 'text',
    ...forWholeRun,
  },
  modulePath: {
    flags: '-M, --module-path <folder>',
    help: 'look for modules of Ansible in this folder too',
    type: 'texts',
    ...forWholeRun,
  },
  forceHandlers: {
    flags: '--force-handlers',
    help: 'run notified handlers also on hosts that failed',
    type: 'flag',
    ...forWholeRun,
  },
  thenRun: {
    flags: '--then-run <file>',
    help: 'run this playbook afterwards; the same as naming it after the first',
    type: 'texts',
    ...forWholeRun,
  },
  via: {
    flags: '--via <carrier>',
    help: 'connect through the gateways of this program, for hundreds of hosts',
    type: 'text',
    choices: carriers,
    ...forWholeRun,
  },
} as const satisfies RunOptionTable;

/**
 * The options that control how to log in to hosts. Every command that connects to hosts accepts them, and suggested
 * commands repeat them.
 */
export const loginOptions = {
  user: playbookOptions.user,
  privateKey: playbookOptions.privateKey,
  connection: playbookOptions.connection,
  timeout: playbookOptions.timeout,
  sshCommonArgs: playbookOptions.sshCommonArgs,
  sshExtraArgs: playbookOptions.sshExtraArgs,
  become: playbookOptions.become,
  becomeUser: playbookOptions.becomeUser,
  askBecomePass: playbookOptions.askBecomePass,
  becomePasswordFile: playbookOptions.becomePasswordFile,
  vaultPasswordFile: playbookOptions.vaultPasswordFile,
  vaultId: playbookOptions.vaultId,
  askVaultPass: playbookOptions.askVaultPass,
} as const satisfies RunOptionTable;

/** An option that prints something instead of running. It excludes the options that control a run. */
const insteadOfRun = {
  type: 'flag',
  recorded: false,
  suggested: 'never',
  conflicts: ['check', 'diff', 'yes', 'json', 'allow'],
} as const;

/** All options of `run`. To add one, add an entry here and the code that uses its value. */
export const runOptions = {
  ...playbookOptions,
  check: {
    flags: '-C, --check',
    help: 'check mode: change nothing, show what would change',
    type: 'flag',
    recorded: false,
    suggested: 'long',
  },
  diff: {
    flags: '-D, --diff',
    help: 'show changes to files, overlays and the membership line by line',
    type: 'flag',
    recorded: false,
    suggested: 'long',
  },
  verbose: {
    flags: '-v, --verbose',
    help: 'show every task of shipped playbooks, and the values and output of commands; -vv also shows results',
    type: 'level',
    recorded: false,
    suggested: 'short',
  },
  yes: {
    flags: '-y, --yes',
    help: 'skip the confirmation prompt; also confirms fragile and interrupting changes',
    type: 'flag',
    recorded: false,
    // A confirmation applies only to the planned changes of one run.
    suggested: 'never',
  },
  step: {
    flags: '--step',
    help: 'show each change with its commands, and ask before making it',
    type: 'flag',
    recorded: false,
    suggested: 'long',
    conflicts: ['yes', 'json', 'check'],
  },
  note: {
    flags: '--note <text>',
    help: 'record the reason for the run, such as a ticket number, in the journal and the report',
    type: 'text',
    ...forWholeRun,
  },
  json: {
    flags: '--json',
    help: 'print events as JSON lines',
    type: 'flag',
    recorded: false,
    suggested: 'never',
  },
  listHosts: { flags: '--list-hosts', help: 'list the hosts of each play and exit', ...insteadOfRun },
  listTasks: { flags: '--list-tasks', help: 'list the tasks and handlers of each play and exit', ...insteadOfRun },
  listTags: { flags: '--list-tags', help: 'list the tags of each play and exit', ...insteadOfRun },
  syntaxCheck: { flags: '--syntax-check', help: 'check the playbook for errors and exit', ...insteadOfRun },
} as const satisfies RunOptionTable;

/** An option that answers the questions of only one resume. */
const forOneResume = { recorded: false, suggested: 'never' } as const;

/** All options of `resume`. It also uses the recorded options of the run. */
export const resumeOptions = {
  extraVars: {
    ...runOptions.extraVars,
    help: 'set a secret input again, or correct an input of your own playbook; all other inputs are kept',
    // A suggested command asks for the secrets again.
    suggested: 'never',
  },
  diff: runOptions.diff,
  verbose: runOptions.verbose,
  yes: { ...runOptions.yes, help: 'skip the confirmation prompt' },
  step: { ...runOptions.step, conflicts: ['yes', 'json'] },
  allow: runOptions.allow,
  acceptChanges: {
    flags: '--accept-changes',
    help: 'go on although an edit or a lookup has changed what completed tasks would do',
    type: 'flag',
    ...forOneResume,
  },
  from: {
    flags: '--from <task>',
    help: 'run this task and everything after it again; `handlers` runs only the handlers that are still notified',
    type: 'text',
    ...forOneResume,
  },
  onlyFailed: {
    flags: '--only-failed',
    help: 'with --from, go back only on the hosts that have failed, and only in the current item of a loop around the task',
    type: 'flag',
    ...forOneResume,
  },
  assumeDone: {
    flags: '--assume-done <task>',
    help: 'treat this task as completed: a failed or interrupted one, one that may have been reversed, a reading that --from passes, or a hidden loop whose list has changed',
    type: 'texts',
    ...forOneResume,
  },
  repeat: {
    flags: '--repeat <task>',
    help: 'run this task again: an interrupted one, one that may have been reversed, one that only reads or was skipped, or one whose hidden result is lost',
    type: 'texts',
    ...forOneResume,
  },
  json: runOptions.json,
} as const satisfies RunOptionTable;

/** The options of `quorate undo`, which never asks about an interrupted task. */
export const undoOptions = {
  extraVars: resumeOptions.extraVars,
  diff: resumeOptions.diff,
  verbose: resumeOptions.verbose,
  yes: resumeOptions.yes,
  allow: resumeOptions.allow,
  acceptChanges: resumeOptions.acceptChanges,
  json: resumeOptions.json,
} as const satisfies RunOptionTable;

/** The flags of ansible-playbook that quorate does not have, and what to do instead. */
export const refusedFlags: Readonly<Record<string, string>> = {
  '-k, --ask-pass': 'log in with a key or a ticket: --private-key FILE',
  '--conn-pass-file, --connection-password-file <file>': 'log in with a key or a ticket: --private-key FILE',
  '--become-method <method>': 'leave it out: users are always changed with sudo',
  '--scp-extra-args <options>': 'leave it out: files travel over the connection of ssh',
  '--sftp-extra-args <options>': 'leave it out: files travel over the connection of ssh',
  '--flush-cache': 'leave it out: facts are not cached',
  '--dry-run': 'type `quorate plan` in the place of `quorate run`, or add --check',
  '--inventory-file <file>': 'write -i FILE',
  '--ask-vault-password': 'write -J',
};

export type PlaybookOptions = OptionValues<typeof playbookOptions>;
export type LoginOptions = OptionValues<typeof loginOptions>;
export type RunCommandOptions = OptionValues<typeof runOptions>;
export type ResumeCommandOptions = OptionValues<typeof resumeOptions>;

type Recorded<Table extends RunOptionTable> = {
  readonly [Name in keyof Table as Table[Name]['recorded'] extends true ? Name : never]: Table[Name];
};
/** The options that the journal keeps. */
export type RecordedOptions = OptionValues<Recorded<typeof runOptions>>;

/** Selects the options that the journal keeps. */
export function recordedOptions(options: RunCommandOptions): RecordedOptions {
  const rows: RunOptionTable = runOptions;
  const recorded = Object.entries(options).filter(([name]) => rows[name]?.recorded);
  // The cast is safe because `RecordedOptions` selects the same options as this filter.
  return Object.fromEntries(recorded) as RecordedOptions;
}
