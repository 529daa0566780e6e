import { posix, resolve } from 'node:path';
import { type HonouredSetting, readingSettings, type SettingPlaces } from '../../core/ansible/settings.ts';
import type { Span } from '../../core/source.ts';
import type { Io } from '../../io/io.ts';
import { readText } from '../../io/text-file.ts';
import { whyDistrusted } from '../../io/trust.ts';
import { type ConfigEntry, parseConfigFile } from '../../modules/ansible/config-file.ts';

/** The raw value of a setting, and where it came from. */
export interface GivenSetting {
  readonly text: string;
  /** The key in ansible.cfg, or the name of the environment variable. */
  readonly name: string;
  /** The folder against which relative paths in the value are resolved. */
  readonly folder: string;
  readonly span?: Span;
}

/** The settings of an ansible.cfg and of the environment. */
export class AnsibleConfig {
  readonly #entries: ReadonlyMap<string, ConfigEntry>;
  readonly #folder: string;
  readonly #env: Io['env'];

  constructor(path: string, text: string, env: Io['env']) {
    this.#entries = parseConfigFile({ name: path, text });
    this.#folder = posix.dirname(path);
    this.#env = env;
  }

  given({ keys, env }: SettingPlaces): GivenSetting | undefined {
    const variable = env.findLast(name => this.#env[name]);
    if (variable !== undefined) return { text: this.#env[variable] ?? '', name: variable, folder: '.' };
    const key = keys.findLast(one => this.#entries.get(one)?.text);
    const entry = key === undefined ? undefined : this.#entries.get(key);
    if (key === undefined || !entry) return undefined;
    // Strip trailing comments, except from `ansible_managed`, whose value may contain `#`.
    const text = key.endsWith('.ansible_managed') ? entry.text : entry.text.replace(/\s#.*/, '').trimEnd();
    return { text: unquoted(text), name: key.replace(/^\w+\./, ''), folder: this.#folder, span: entry.span };
  }

  /** The entries of the file, by `SECTION.KEY`. */
  get entries(): ReadonlyMap<string, ConfigEntry> {
    return this.#entries;
  }

  /** The value of a setting, with its paths relative to the working directory. */
  value(setting: HonouredSetting): string | undefined {
    const given = this.given(setting);
    if (!given) return undefined;
    const { text, folder } = given;
    const path = (written: string) => this.#path(written.trim(), folder);
    if (setting.kind === 'path') return path(text);
    if (setting.kind === 'paths') return text.split(':').map(path).join(':');
    if (setting.kind !== 'list' || folder === '.') return text;
    // An Ansible Vault identity has the form `label@path`, and only the path is resolved.
    return text
      .split(',')
      .map(item => item.trim().replace(/(?<=^|@)(?!prompt)[^@]+$/, path))
      .join(',');
  }

  reading(name: keyof typeof readingSettings): string | undefined {
    return this.value(readingSettings[name]);
  }

  /** Returns the folders that a setting lists, except those that begin with an unknown variable or home folder. */
  folders(name: 'roles_path' | 'collections_path' | 'library', usual = ''): readonly string[] {
    const folders = this.reading(name)?.split(':') ?? usual.split(':').map(folder => this.#path(folder, '.'));
    return folders.filter(folder => folder !== '' && !/^[~$]/.test(folder));
  }

  #path(written: string, folder: string): string {
    const path = written
      .replace(/^~(?=\/|$)/, this.#env.HOME ?? '~')
      .replaceAll(/\$\{?(\w+)\}?/g, (whole, name: string) => this.#env[name] ?? whole);
    if (path === '' || /^[~$]/.test(path)) return path;
    return posix.isAbsolute(path) ? posix.normalize(path) : posix.join(folder, path);
  }
}

const unquoted = (text: string): string => /^(["'])((?:(?!\1).)*)\1$/s.exec(text)?.[2] ?? text;

/** Returns the paths that Ansible searches for its configuration file, in order. */
function configPaths({ env }: Io): readonly string[] {
  const { ANSIBLE_CONFIG: named, HOME: home = '~' } = env;
  const usual = ['ansible.cfg', posix.join(home, '.ansible.cfg'), '/etc/ansible/ansible.cfg'];
  return named ? [named, posix.join(named, 'ansible.cfg'), ...usual] : usual;
}

/** Reads the first configuration file in Ansible's search order that other users cannot modify. */
export function ansibleConfig(io: Io): AnsibleConfig {
  for (const path of configPaths(io)) {
    const text = whyDistrusted(resolve(io.cwd, path)) === undefined ? readText(io)(path) : undefined;
    if (text !== undefined) return new AnsibleConfig(path, text, io.env);
  }
  return new AnsibleConfig('ansible.cfg', '', io.env);
}

/** Returns the configuration file that Ansible would use but quorate ignores, because other users can change it. */
export function distrustedConfig(io: Io): { readonly path: string; readonly why: string } | undefined {
  const path = configPaths(io).find(one => readText(io)(one) !== undefined);
  const why = path === undefined ? undefined : whyDistrusted(resolve(io.cwd, path));
  return path === undefined || why === undefined ? undefined : { path, why };
}
