import type { Probe } from '../../core/host.ts';
import { absolutePath } from '../../host/host-path.ts';
import { readCommand } from '../../host/read-command.ts';

/** The roots under which systemd searches for unit files, in order of precedence. */
const FOLDERS = ['/etc', '/run', '/usr/local/lib', '/usr/lib', '/lib'];

/**
 * Whether a unit has drop-ins that systemd has not loaded. systemd notices new files by itself, but not new
 * directories.
 */
export async function hasNewDropIns(
  probe: Probe,
  { Id: unit = '', DropInPaths = '' }: Readonly<{ Id?: string; DropInPaths?: string }>,
  scope: 'system' | 'user' | 'global',
): Promise<boolean> {
  // The global scope, which covers all users, has no systemd instance of its own.
  if (unit === '' || scope === 'global') return false;
  const home = scope === 'user' ? [await absolutePath('~/.config/systemd/user', probe)] : [];
  const folders = [...home, ...FOLDERS.map(folder => `${folder}/systemd/${scope}`)];
  const names = [unit, unit.replace(/^([^@]*@).+(?=\.)/, '$1'), unit.replace(/^.*\./, '')];
  const places = folders.flatMap(folder => [...new Set(names)].map(name => `${folder}/${name}.d`));
  const argv = ['find', '-L', ...places, '-maxdepth', '1', '-name', '*.conf', '-printf', '%s %p\\n'];
  const { stdout } = await probe.read(readCommand(argv));
  const files = new Map<string, string>();
  for (const [, size = '', path = ''] of stdout.matchAll(/^(\d+) (.+)$/gm)) {
    const name = path.replace(/^.*\//, '');
    // An empty file, or a link to /dev/null, hides others of its name.
    if (!files.has(name)) files.set(name, size === '0' ? '' : path);
  }
  const known = new Set(DropInPaths.split(' ').map(plain));
  return [...files.values()].some(path => path !== '' && !known.has(plain(path)));
}

/** Normalizes /usr/lib to /lib, because /lib is a link to it on most hosts. */
const plain = (path: string): string => path.replace(/^\/usr(?=\/lib\/)/, '');
