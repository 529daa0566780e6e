// The files from which systemd starts an etcd, and how one setting is changed in them without touching the rest.
import { parseDocument } from 'yaml';
import { type EtcdSettings, resolveSettings, type Setting } from '../../etcd/model/settings.ts';
import { launchOf, writtenService } from '../../etcd/model/systemd-unit.ts';

export interface UnitFile {
  /** `unit` is the unit file or a drop-in. */
  readonly kind: 'unit' | 'environment' | 'config';
  readonly path: string;
  readonly text: string;
  readonly mode: string;
  /** `user:group`. */
  readonly owner: string;
}

export interface UnitFiles {
  /** What `%H` stands for in the unit. */
  readonly hostname: string;
  /** The unit first, then its drop-ins in systemd's order. */
  readonly files: readonly UnitFile[];
}

/** What etcd would run with. */
export function settingsOf({ hostname, files }: UnitFiles): EtcdSettings {
  const texts = (wanted: UnitFile['kind']) =>
    new Map(files.filter(({ kind }) => kind === wanted).map(({ path, text }) => [path, text]));
  const service = writtenService(texts('unit'), { H: hostname, n: 'etcd.service', N: 'etcd', p: 'etcd' });
  return resolveSettings(launchOf(service, texts('environment')), texts('config'));
}

/**
 * Sets the flag `name` where it is written, and a new one in the form of the peer URL, which every member of a cluster has.
 * Undefined if etcd would not run with that value afterwards.
 */
export function withSetting(unit: UnitFiles, name: string, value: string): UnitFiles | undefined {
  const { values } = settingsOf(unit);
  const present = values.get(name);
  if (present?.value === value) return unit;
  const place = present ?? values.get(ANCHOR);
  const files = unit.files.map(file => {
    if (file.path !== place?.file) return file;
    return { ...file, text: present ? replaced(file, present, name, value) : added(file, place, name, value) };
  });
  const edited = { ...unit, files };
  return settingsOf(edited).values.get(name)?.value === value ? edited : undefined;
}

const ANCHOR = 'initial-advertise-peer-urls';

const variableOf = (name: string): string => `ETCD_${name.toUpperCase().replaceAll('-', '_')}`;

function replaced({ text }: UnitFile, { form }: Setting, name: string, value: string): string {
  if (form === 'config-file') return withKey(text, name, value);
  const head = form === 'flag' ? `(?<![\\w-])--?${name}(?:=|[ \\t]+(?![-\\\\]))` : `\\b${variableOf(name)}=`;
  const assignment = new RegExp(`(${head}["']?)[^\\s"'\\\\]*`, 'g');
  return outsideComments(text, line => line.replace(assignment, (_, kept: string) => `${kept}${value}`));
}

function added({ kind, text }: UnitFile, { form }: Setting, name: string, value: string): string {
  if (form === 'config-file') return withKey(text, name, value);
  if (form === 'flag')
    return outsideComments(text, line =>
      line.replace(new RegExp(`--?${ANCHOR}`), flag => `--${name}=${value} ${flag}`),
    );
  const assignment = `${variableOf(name)}=${value}`;
  if (kind === 'environment') return `${text.trimEnd()}\n${assignment}\n`;
  return text.replace(/^\[Service\]$/m, section => `${section}\nEnvironment=${assignment}`);
}

function outsideComments(text: string, edit: (line: string) => string): string {
  return text
    .split('\n')
    .map(line => (/^\s*[#;]/.test(line) ? line : edit(line)))
    .join('\n');
}

/** etcd refuses a text where it expects a number or a switch. */
function withKey(text: string, name: string, value: string): string {
  const document = parseDocument(text, { version: '1.1', uniqueKeys: false });
  const isTyped = name !== 'name' && /^(\d+|true|false)$/.test(value);
  document.set(name, isTyped ? JSON.parse(value) : value);
  return document.toString({ lineWidth: 0 });
}

/** The user as which etcd runs; undefined for root. */
export function userOf({ files }: UnitFiles): string | undefined {
  const units = files.filter(({ kind }) => kind === 'unit');
  const users = units.flatMap(({ text }) => [...text.matchAll(/^User=([\w.-]*)/gm)].map(([, name]) => name));
  const user = users.at(-1);
  return user && user !== 'root' ? user : undefined;
}
