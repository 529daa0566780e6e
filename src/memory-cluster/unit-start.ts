// The reasons for which systemd refuses a unit or cannot start its process (systemd.service(5), systemd.exec(5)), and
// the limits of this model.
import { posix } from 'node:path';
import type { Disk } from './disk.ts';
import { commandOf, type Directive, type Unit, valuesOf, wordsOf } from './units.ts';

/** The parts of a host on which the start of a unit depends. */
interface UnitHost {
  readonly disk: Disk;
  readonly users: ReadonlySet<string>;
}

const COMMANDS = ['ExecStartPre', 'ExecStart', 'ExecStartPost'];
const SYSTEM_FOLDERS = ['/usr/bin', '/usr/sbin', '/bin', '/sbin'];
const HOME_FOLDERS = ['/home', '/root', '/run/user'];
const TRUE = /^(?:1|yes|true|on)$/;

/** The directives whose effect the model has, and those that only describe or order a unit, by section. */
const MODELLED: Readonly<Record<string, string>> = {
  Unit: 'Description Documentation After Before Wants',
  Service: `Environment EnvironmentFile User Group WorkingDirectory Restart RestartSec TimeoutStartSec SyslogIdentifier
    ProtectSystem ProtectHome ReadWritePaths ReadOnlyPaths InaccessiblePaths StateDirectory`,
  Install: 'WantedBy Alias',
};

/** True if the model behaves as systemd does with this line in the unit of etcd. */
export function isModelled({ section, name, value }: Directive): boolean {
  if (section === 'Service' && name === 'Type') return ['simple', 'exec', 'notify'].includes(value);
  if (section === 'Service' && name === 'ExecStart')
    return value === '' || posix.basename(commandOf(value).words[0] ?? '') === 'etcd';
  return MODELLED[section]?.split(/\s+/).includes(name) === true;
}

/** Returns the reason, if any, for which systemd gives a service the load state `bad-setting`. */
export function whyBadSetting(unit: Unit): string | undefined {
  if (!unit.path.endsWith('.service')) return undefined;
  const starts = valuesOf(unit, 'ExecStart');
  if (starts.length === 0 && valuesOf(unit, 'ExecStop').length === 0) return 'Service has no ExecStart=. Refusing.';
  if (starts.length > 1 && unit.type !== 'oneshot')
    return 'Service has more than one ExecStart= setting, which is only allowed for Type=oneshot services. Refusing.';
  const relative = programsOf(unit).find(program => program.includes('/') && !program.startsWith('/'));
  return relative && `Neither a valid executable name nor an absolute path: ${relative}`;
}

/** Returns the reason, if any, for which systemd fails before the main process runs. */
export function whyNotSpawned(unit: Unit, { disk, users }: UnitHost): string | undefined {
  const isMissing = (path: string): boolean => !path.startsWith('-') && !disk.find(path.replace(/^\+/, ''));
  const file = valuesOf(unit, 'EnvironmentFile').find(isMissing);
  if (file !== undefined) return `Failed to load environment files: ${file}: No such file or directory`;
  const isKnown = (name: string): boolean => users.has(name) || /^(?:\d+|nobody|nogroup|daemon)$/.test(name);
  if (!isKnown(unit.user)) return `Failed at step USER: there is no user ${unit.user}`;
  const group = valuesOf(unit, 'Group').at(-1);
  if (group !== undefined && !isKnown(group)) return `Failed at step GROUP: there is no group ${group}`;
  const mounted = ['ReadWritePaths', 'ReadOnlyPaths'].flatMap(name => valuesOf(unit, name).flatMap(wordsOf));
  const unmountable = mounted.find(isMissing);
  if (unmountable !== undefined) return `Failed at step NAMESPACE: ${unmountable}: No such file or directory`;
  const folder = valuesOf(unit, 'WorkingDirectory').at(-1);
  if (folder?.startsWith('/') && isMissing(folder)) return `Failed at step CHDIR: ${folder}: No such file or directory`;
  return programsOf(unit)
    .map(program => whyFailing(program, disk))
    .find(Boolean);
}

/** Returns the programs that must succeed for the unit to start. */
function programsOf(unit: Unit): readonly string[] {
  const commands = COMMANDS.flatMap(name => valuesOf(unit, name)).map(commandOf);
  return commands.filter(({ prefix }) => !prefix.includes('-')).flatMap(({ words }) => words[0] ?? []);
}

function whyFailing(program: string, disk: Disk): string | undefined {
  const name = posix.basename(program);
  if (name === 'false') return `Control process ${program} exited with status 1`;
  if (!program.includes('/')) return undefined;
  // The disks lack the programs of the distribution, so these are taken to exist.
  if (SYSTEM_FOLDERS.includes(posix.dirname(program)) && !name.startsWith('etcd')) return undefined;
  const file = disk.find(program) ?? disk.find(`/usr${program}`);
  if (!file) return `Failed at step EXEC spawning ${program}: No such file or directory`;
  return (file.mode & 0o111) === 0 ? `Failed at step EXEC spawning ${program}: Permission denied` : undefined;
}

/** Returns the access to a path that the unit's protection of the file system leaves. The most specific rule wins. */
export function accessTo(path: string, unit: Unit): 'write' | 'read' | 'none' {
  const paths = (name: string): readonly string[] =>
    valuesOf(unit, name).flatMap(value => wordsOf(value).map(word => word.replace(/^[-+]+/, '')));
  const contains = (folder: string): boolean => `${path}/`.startsWith(folder.replace(/\/?$/, '/'));
  const home = valuesOf(unit, 'ProtectHome').at(-1) ?? '';
  const hidden = [...paths('InaccessiblePaths'), ...(TRUE.test(home) || home === 'tmpfs' ? HOME_FOLDERS : [])];
  if (hidden.some(contains)) return 'none';
  const readOnly = [...paths('ReadOnlyPaths'), ...protectedSystem(unit), ...(home === 'read-only' ? HOME_FOLDERS : [])];
  const writable = [...paths('ReadWritePaths'), ...paths('StateDirectory').map(name => `/var/lib/${name}`)];
  const depth = (folders: readonly string[]): number => Math.max(0, ...folders.filter(contains).map(one => one.length));
  return depth(readOnly) > depth(writable) ? 'read' : 'write';
}

function protectedSystem(unit: Unit): readonly string[] {
  const level = valuesOf(unit, 'ProtectSystem').at(-1) ?? '';
  if (level === 'strict') return ['/'];
  if (level === 'full') return ['/usr', '/boot', '/etc'];
  return TRUE.test(level) ? ['/usr', '/boot'] : [];
}
