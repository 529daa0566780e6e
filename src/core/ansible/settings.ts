// Defines how quorate treats each setting of ansible.cfg and `ANSIBLE_*`. The lists in
// docs/reference/ansible-settings.md are generated from these tables.

/**
 * The config keys and environment variables of a setting. Later entries win, and the environment wins over the file.
 */
export interface SettingPlaces {
  /** The keys in ansible.cfg, written as `SECTION.KEY`. */
  readonly keys: readonly string[];
  readonly env: readonly string[];
}

export interface HonouredSetting extends SettingPlaces {
  /**
   * The type of the value. Paths are relative to the file that sets them. `paths` is separated by colons and `list` by
   * commas. An array lists the allowed values.
   */
  readonly kind: 'text' | 'switch' | 'count' | 'path' | 'paths' | 'list' | readonly string[];
  /** The host variable for which this setting is the default. */
  readonly variable?: string;
  /** The play keyword for which this setting is the default. */
  readonly keyword?: string;
}

export interface RefusedSetting extends SettingPlaces {
  /** The values that match what quorate does anyway. */
  readonly accepted: RegExp;
  readonly why: string;
}

/** Describes a setting. Its environment variable is named after its key, unless `env` is given. */
function settingAt(key: string, ...env: readonly string[]): SettingPlaces {
  const names = env.length > 0 ? env : [key.replace(/^\w+\./, '').toUpperCase()];
  return { keys: [key], env: names.map(name => `ANSIBLE_${name}`) };
}

const mergePlaces = (...all: readonly SettingPlaces[]): SettingPlaces => ({
  keys: all.flatMap(({ keys }) => keys),
  env: all.flatMap(({ env }) => env),
});

/** Settings that say where files are and how they are read. A resume reads them again, like the files. */
export const readingSettings = {
  inventory: { ...settingAt('defaults.inventory'), kind: 'list' },
  inventory_ignore_patterns: {
    ...mergePlaces(
      settingAt('defaults.inventory_ignore_patterns', 'INVENTORY_IGNORE_REGEX'),
      settingAt('inventory.ignore_patterns', 'INVENTORY_IGNORE_REGEX'),
    ),
    kind: 'text',
  },
  inventory_ignore_extensions: {
    ...mergePlaces(
      settingAt('defaults.inventory_ignore_extensions', 'INVENTORY_IGNORE'),
      settingAt('inventory.ignore_extensions', 'INVENTORY_IGNORE'),
    ),
    kind: 'text',
  },
  roles_path: { ...settingAt('defaults.roles_path'), kind: 'paths' },
  collections_path: {
    ...mergePlaces(settingAt('defaults.collections_paths'), settingAt('defaults.collections_path')),
    kind: 'paths',
  },
  library: { ...settingAt('defaults.library'), kind: 'paths' },
  vault_password_file: { ...settingAt('defaults.vault_password_file'), kind: 'path' },
  vault_identity_list: { ...settingAt('defaults.vault_identity_list'), kind: 'list' },
  gathering: { ...settingAt('defaults.gathering'), kind: ['implicit', 'explicit', 'smart'] },
  error_on_missing_handler: { ...settingAt('defaults.error_on_missing_handler'), kind: 'switch' },
} as const satisfies Readonly<Record<string, HonouredSetting>>;

/**
 * Settings that control which tasks run, where, and as which user. The journal records them. For shipped playbooks,
 * only command-line options set them.
 */
export const runSettings = {
  remote_user: { ...settingAt('defaults.remote_user'), kind: 'text', variable: 'ansible_user' },
  remote_port: { ...settingAt('defaults.remote_port'), kind: 'count', variable: 'ansible_port' },
  private_key_file: { ...settingAt('defaults.private_key_file'), kind: 'path', variable: 'ansible_private_key_file' },
  transport: {
    ...settingAt('defaults.transport'),
    kind: ['ssh', 'smart', 'paramiko', 'local'],
    variable: 'ansible_connection',
  },
  timeout: {
    ...mergePlaces(settingAt('defaults.timeout'), settingAt('ssh_connection.timeout', 'SSH_TIMEOUT')),
    kind: 'count',
    variable: 'ansible_ssh_timeout',
  },
  host_key_checking: {
    ...mergePlaces(
      settingAt('defaults.host_key_checking'),
      settingAt('ssh_connection.host_key_checking', 'SSH_HOST_KEY_CHECKING'),
    ),
    kind: 'switch',
    variable: 'ansible_host_key_checking',
  },
  ssh_args: { ...settingAt('ssh_connection.ssh_args'), kind: 'text', variable: 'ansible_ssh_args' },
  ssh_common_args: {
    ...settingAt('ssh_connection.ssh_common_args'),
    kind: 'text',
    variable: 'ansible_ssh_common_args',
  },
  ssh_extra_args: { ...settingAt('ssh_connection.ssh_extra_args'), kind: 'text', variable: 'ansible_ssh_extra_args' },
  interpreter_python: { ...settingAt('defaults.interpreter_python', 'PYTHON_INTERPRETER'), kind: 'text' },
  become: { ...settingAt('privilege_escalation.become'), kind: 'switch', keyword: 'become' },
  become_user: {
    ...mergePlaces(settingAt('privilege_escalation.become_user'), settingAt('sudo_become_plugin.user', 'SUDO_USER')),
    kind: 'text',
    keyword: 'become_user',
  },
  become_flags: {
    ...mergePlaces(settingAt('privilege_escalation.become_flags'), settingAt('sudo_become_plugin.flags', 'SUDO_FLAGS')),
    kind: 'text',
    keyword: 'become_flags',
  },
  become_ask_pass: { ...settingAt('privilege_escalation.become_ask_pass'), kind: 'switch' },
  become_password_file: { ...settingAt('defaults.become_password_file'), kind: 'path' },
  ask_vault_pass: { ...settingAt('defaults.ask_vault_pass'), kind: 'switch' },
  forks: { ...settingAt('defaults.forks'), kind: 'count' },
  run_tags: { ...settingAt('tags.run', 'RUN_TAGS'), kind: 'text' },
  skip_tags: { ...settingAt('tags.skip', 'SKIP_TAGS'), kind: 'text' },
  diff_always: { ...settingAt('diff.always', 'DIFF_ALWAYS'), kind: 'switch' },
  any_errors_fatal: { ...settingAt('defaults.any_errors_fatal'), kind: 'switch', keyword: 'any_errors_fatal' },
  force_handlers: { ...settingAt('defaults.force_handlers'), kind: 'switch', keyword: 'force_handlers' },
  no_log: { ...settingAt('defaults.no_log'), kind: 'switch', keyword: 'no_log' },
  task_timeout: { ...settingAt('defaults.task_timeout'), kind: 'count', keyword: 'timeout' },
  strategy: { ...settingAt('defaults.strategy'), kind: ['linear', 'free', 'host_pinned'], keyword: 'strategy' },
  hash_behaviour: { ...settingAt('defaults.hash_behaviour'), kind: ['replace', 'merge'] },
  ansible_managed: { keys: ['defaults.ansible_managed'], env: [], kind: 'text' },
} as const satisfies Readonly<Record<string, HonouredSetting>>;

/** The settings of a run as strings, with paths made absolute. */
export type RunSettings = { readonly [Name in keyof typeof runSettings]?: string };

const OFF = /^(?:n|no|f|false|off|0)$/i;
const ON = /^(?:y|yes|t|true|on|1)$/i;
const EMPTY = /^$/;
const NO_PASSWORD_LOGIN = 'quorate logs in with a key or a ticket, never with a password';

/** Settings that would make Ansible behave differently from quorate. They prevent a run from starting. */
export const refusedSettings: readonly RefusedSetting[] = [
  { ...settingAt('defaults.ask_pass'), accepted: OFF, why: NO_PASSWORD_LOGIN },
  { ...settingAt('defaults.connection_password_file'), accepted: EMPTY, why: NO_PASSWORD_LOGIN },
  {
    ...settingAt('ssh_connection.pkcs11_provider'),
    accepted: EMPTY,
    why: 'ssh takes it from `PKCS11Provider` in ~/.ssh/config',
  },
  {
    ...settingAt('ssh_connection.ssh_executable'),
    accepted: /^(?:\/usr\/bin\/)?ssh$/,
    why: 'quorate runs the `ssh` in PATH',
  },
  {
    ...settingAt('privilege_escalation.become_method'),
    accepted: /^(?:ansible\.builtin\.)?sudo$/,
    why: 'users are always changed with `sudo`',
  },
  {
    ...mergePlaces(
      settingAt('privilege_escalation.become_exe'),
      settingAt('sudo_become_plugin.executable', 'SUDO_EXE'),
    ),
    accepted: /^(?:\/usr\/bin\/)?sudo$/,
    why: 'users are always changed with `sudo`',
  },
  {
    ...settingAt('sudo_become_plugin.password', 'BECOME_PASS', 'SUDO_PASS'),
    accepted: EMPTY,
    why: 'the password of sudo comes from `-K`, `--become-password-file` or `ansible_become_password`',
  },
  { ...settingAt('defaults.su'), accepted: OFF, why: 'users are always changed with `sudo`' },
  {
    ...settingAt('defaults.executable'),
    accepted: /^\/bin\/sh$/,
    why: '`shell` uses /bin/sh, or the `executable` of its task',
  },
  {
    ...settingAt('defaults.fact_path'),
    accepted: /^\/etc\/ansible\/facts\.d\/?$/,
    why: 'local facts are read from /etc/ansible/facts.d, or from the `fact_path` of a play',
  },
  { ...settingAt('defaults.private_role_vars'), accepted: OFF, why: 'the whole play sees the variables of its roles' },
  {
    ...settingAt('defaults.playbook_vars_root'),
    accepted: /^top$/,
    why: '`group_vars` and `host_vars` are read beside the first playbook',
  },
  { ...settingAt('defaults.precedence'), accepted: EMPTY, why: 'the precedence of variables is fixed' },
  {
    ...settingAt('defaults.vars_plugins_enabled', 'VARS_ENABLED'),
    accepted: /^(?:ansible\.builtin\.)?host_group_vars$/,
    why: 'quorate runs no plugins for variables',
  },
  { ...settingAt('defaults.error_on_undefined_vars'), accepted: ON, why: 'an undefined variable is always an error' },
  { ...settingAt('defaults.null_representation'), accepted: EMPTY, why: 'none is always written as an empty string' },
  {
    ...settingAt('defaults.force_valid_group_names', 'TRANSFORM_INVALID_GROUP_CHARS'),
    accepted: /^(?:never|ignore)$/,
    why: 'groups keep their names',
  },
  {
    ...settingAt('inventory.host_pattern_mismatch'),
    accepted: /^(?:warning|ignore)$/,
    why: 'a pattern that matches nothing is an error only with `expect_hosts` or `params`',
  },
];
