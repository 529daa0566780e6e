import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import type { Release } from './release.ts';

/** The notices that the licences of the bundled packages ask for, and where those of Node and of the C library are. */
export async function licences({ root }: Release): Promise<string> {
  const { stdout } = await execa('npm', ['ls', '--omit=dev', '--all', '--parseable'], { cwd: root });
  const folders = [...new Set(stdout.split('\n').filter(path => path.includes('/node_modules/')))].toSorted();
  const notices = folders.map(async folder => {
    const { name, version, license } = JSON.parse(await readFile(join(folder, 'package.json'), 'utf8'));
    const file = (await readdir(folder)).find(one => /^licen[cs]e/i.test(one));
    const text = file === undefined ? '' : `\n${(await readFile(join(folder, file), 'utf8')).trim()}\n`;
    return `${name} ${version} (${license})\n${text}`;
  });
  return [
    'quorate contains these packages. The licence of Node.js lies beside it in runtime; the libraries in compat are',
    'Debian packages of glibc (LGPL-2.1-or-later) and gcc (GPL-3.0-or-later with the GCC Runtime Library Exception),',
    'whose sources Debian publishes.\n',
    ...(await Promise.all(notices)),
  ].join('\n');
}
