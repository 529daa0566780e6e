import { resolve } from 'node:path';
import { parseAnsibleBoolean, readConnectionVar } from '../core/ansible/connection-vars.ts';
import {
  type HonouredSetting,
  type RunSettings,
  readingSettings,
  refusedSettings,
  runSettings,
} from '../core/ansible/settings.ts';
import { isShippedName } from '../core/commands/next-command.ts';
import { type Diagnostic, hasErrors } from '../core/diagnostic.ts';
import type { LoginOptions, RunCommandOptions } from '../core/run-options.ts';
import { withoutUndefined } from '../core/without-undefined.ts';
import type { Io } from '../io/io.ts';
import { printDiagnostics } from '../io/print-diagnostics.ts';
import { certainCorrection } from '../language/hints/did-you-mean.ts';
import type { RunMetadata } from '../runner/journal/format.ts';
import { type AnsibleConfig, ansibleConfig, distrustedConfig, type GivenSetting } from './ansible/config.ts';
import { withConventions } from './inputs/sudo-password.ts';
import { withVault } from './inputs/vault.ts';

/** A command's `Io` and options after the configuration has been applied. */
interface Prepared<Options> {
  readonly io: Io;
  readonly options: Options;
}

/**
 * Reads the configuration for a run of a playbook, and asks for passwords. Shipped playbooks, which have plain names,
 * take nothing from files or the environment. Prints the findings, and returns undefined if there are errors.
 */
export async function prepareRun<Options extends RunCommandOptions>(
  process: Io,
  playbook: string,
  given: Options,
): Promise<Prepared<Options> | undefined> {
  const configured = isShippedName(playbook) ? { settings: {}, diagnostics: [] } : configuredSettings(process);
  const flagged = settingsOfOptions(process, given);
  const diagnostics = [...configured.diagnostics, ...flagged.diagnostics];
  await printDiagnostics(process, diagnostics);
  if (hasErrors(diagnostics)) return undefined;
  const settings = { ...configured.settings, ...flagged.settings };
  const options = withConfigured(given, settings);
  const conventions = { settings, modulePath: options.modulePath };
  const isListing = options.listHosts || options.listTasks || options.listTags || options.syntaxCheck;
  const io = isListing ? { ...process, conventions } : await withConventions(process, conventions);
  return io && { io: await withVault(io, options), options };
}

/**
 * Applies the login options of a command that only reads hosts, and asks for passwords. Prints why, and returns
 * undefined, if that fails.
 */
export async function withLogin(process: Io, options: LoginOptions): Promise<Io | undefined> {
  const { settings, diagnostics } = settingsOfOptions(process, options);
  await printDiagnostics(process, diagnostics);
  if (hasErrors(diagnostics)) return undefined;
  const io = await withConventions(process, { settings });
  const hasVault = options.vaultPasswordFile || options.vaultId || options.askVaultPass;
  return io && hasVault ? await withVault(io, options) : io;
}

/** Adds the conventions with which a run began to `io`. */
export async function withConventionsOf(io: Io, { settings = {}, options }: RunMetadata): Promise<Io | undefined> {
  return await withConventions(io, { settings, modulePath: options.modulePath });
}

interface ReadSettings {
  readonly settings: RunSettings;
  readonly diagnostics: readonly Diagnostic[];
}

export function configuredSettings(io: Io): ReadSettings {
  const config = ansibleConfig(io);
  const settings: Record<string, string> = {};
  const diagnostics = [...untrustedConfig(io), ...refusals(config), ...misplacedKeys(config)];
  for (const [name, setting] of Object.entries<HonouredSetting>(runSettings)) {
    const [given, text] = [config.given(setting), config.value(setting)];
    if (!given || text === undefined) continue;
    diagnostics.push(...wrongValue(setting, given));
    settings[name] = setting.kind === 'path' ? resolve(io.cwd, text) : text;
  }
  return { settings, diagnostics };
}

function untrustedConfig(io: Io): readonly Diagnostic[] {
  const distrusted = distrustedConfig(io);
  if (!distrusted) return [];
  const message = `${distrusted.path} is not used, because ${distrusted.why}`;
  return [
    { code: 'untrusted-file', severity: 'warning', message, hint: 'make the file yours, and writable only by you' },
  ];
}

function refusals(config: AnsibleConfig): readonly Diagnostic[] {
  return refusedSettings.flatMap(setting => {
    const given = config.given(setting);
    if (!given || setting.accepted.test(given.text)) return [];
    const message = `Ansible's setting \`${given.name}\` cannot be honoured: ${setting.why}`;
    const hint = given.span ? 'remove it, or name another file: ANSIBLE_CONFIG=FILE quorate …' : `unset ${given.name}`;
    // Do not quote the line of a `password` setting, which would reveal the password.
    const span = given.name === 'password' ? undefined : given.span;
    return [settingError(message, hint, span)];
  });
}

/**
 * Warns about misspelled or misplaced keys in ansible.cfg. Ansible ignores them silently, so a run could, for example,
 * log in as an unintended user.
 */
function misplacedKeys({ entries }: AnsibleConfig): readonly Diagnostic[] {
  const honoured = [...Object.values(readingSettings), ...Object.values(runSettings)].flatMap(({ keys }) => keys);
  const known = new Set([...honoured, ...refusedSettings.flatMap(({ keys }) => keys)]);
  const nameOf = (key: string) => key.replace(/^\w+\./, '');
  return [...entries].flatMap(([key, { span }]): readonly Diagnostic[] => {
    const [section] = key.split('.');
    // Plugins have sections of their own, with keys such as `timeout`.
    if (known.has(key) || !['defaults', 'privilege_escalation', 'ssh_connection'].includes(section ?? '')) return [];
    const name = certainCorrection(nameOf(key), honoured.map(nameOf)) ?? nameOf(key);
    const [meantSection] = honoured.find(one => nameOf(one) === name)?.split('.') ?? [];
    if (meantSection === undefined) return [];
    const message = `[${section}] has no setting \`${nameOf(key)}\`, so this has no effect`;
    return [
      {
        code: 'invalid-setting',
        severity: 'warning',
        message,
        span,
        hint: `did you mean \`${name}\` in [${meantSection}]?`,
      },
    ];
  });
}

function wrongValue(
  { kind, variable }: HonouredSetting,
  { name, text, span }: Omit<GivenSetting, 'folder'>,
): readonly Diagnostic[] {
  const wrong = (wanted: string) => [settingError(`\`${name}\` must be ${wanted}`, `it is \`${text}\``, span)];
  if (typeof kind !== 'string') return kind.includes(text) ? [] : wrong(`one of ${kind.join(', ')}`);
  if (kind === 'switch' && parseAnsibleBoolean(text) === undefined) return wrong('true or false');
  if (kind === 'count' && !/^\d+$/.test(text)) return wrong('a whole number');
  const read = variable === undefined ? {} : readConnectionVar(variable, text);
  return 'wanted' in read ? wrong(read.wanted) : [];
}

function settingError(message: string, hint: string, span: Diagnostic['span']): Diagnostic {
  return { code: 'invalid-setting', severity: 'error', message, hint, ...(span ? { span } : {}) };
}

/** Converts Ansible-compatible command-line flags, such as `--user`, to run settings. */
function settingsOfOptions({ cwd }: Io, options: RunCommandOptions): ReadSettings {
  const path = (given: string | undefined) => given && resolve(cwd, given);
  const flags = [
    ['remote_user', '--user', options.user],
    ['private_key_file', '--private-key', path(options.privateKey)],
    ['transport', '--connection', options.connection],
    ['timeout', '--timeout', options.timeout],
    ['ssh_common_args', '--ssh-common-args', options.sshCommonArgs],
    ['ssh_extra_args', '--ssh-extra-args', options.sshExtraArgs],
    ['become', '--become', options.become],
    ['become_user', '--become-user', options.becomeUser],
    ['become_ask_pass', '--ask-become-pass', options.askBecomePass],
    ['become_password_file', '--become-password-file', path(options.becomePasswordFile)],
    ['force_handlers', '--force-handlers', options.forceHandlers],
  ] as const;
  const given = flags.filter(([, , value]) => value !== undefined);
  return {
    settings: Object.fromEntries(given.map(([setting, , value]) => [setting, String(value)])),
    diagnostics: given.flatMap(([setting, name, value]) =>
      wrongValue(runSettings[setting], { name, text: String(value) }),
    ),
  };
}

/**
 * Merges the configured settings into the options. As in Ansible, command-line tags are added to the configured ones,
 * while other options override their settings.
 */
function withConfigured<Options extends RunCommandOptions>(options: Options, settings: RunSettings): Options {
  const names = (text: string, given: readonly string[] = []) => [
    ...new Set([...text.split(',').flatMap(name => name.trim() || []), ...given]),
  ];
  const { forks, run_tags: tags, skip_tags: skipped, diff_always: diff = 'no', ask_vault_pass: asks = 'no' } = settings;
  return {
    ...withoutUndefined({
      forks: Number(forks) > 0 ? Number(forks) : undefined,
      diff: parseAnsibleBoolean(diff) ? true : undefined,
      askVaultPass: parseAnsibleBoolean(asks) ? true : undefined,
    }),
    ...options,
    ...(tags === undefined ? {} : { tags: names(tags, options.tags) }),
    ...(skipped === undefined ? {} : { skipTags: names(skipped, options.skipTags) }),
  };
}
