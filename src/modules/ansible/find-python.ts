import { readFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { Bridge, BridgeError } from './bridge.ts';

/**
 * Starts the bridge with the first Python that has ansible-core, or returns undefined if none does. If
 * `QUORATE_ANSIBLE_PYTHON` is set, only that Python is tried.
 */
export async function startBridge(
  env: Readonly<Record<string, string | undefined>>,
  script: string,
  folders: readonly string[],
  libraries: readonly string[] = [],
): Promise<Bridge | undefined> {
  for (const python of await pythons(env)) {
    try {
      return await Bridge.start(python, script, folders, libraries);
    } catch (error) {
      if (!(error instanceof BridgeError)) throw error;
    }
  }
  return undefined;
}

async function pythons({ QUORATE_ANSIBLE_PYTHON: chosen, PATH = '' }: Readonly<Record<string, string | undefined>>) {
  if (chosen) return [chosen];
  const own = await pythonOfAnsible(PATH);
  return new Set([...(own === undefined ? [] : [own]), 'python3', '/usr/bin/python3']);
}

/**
 * Returns the Python in the shebang of the `ansible` command, which is that of its virtual environment if it has one.
 */
async function pythonOfAnsible(path: string): Promise<string | undefined> {
  for (const folder of path.split(delimiter)) {
    const text = await readFile(join(folder, 'ansible'), 'utf8').catch(() => undefined);
    if (text !== undefined) return /^#!\s*(\/\S*python[\d.]*)\s*$/m.exec(text.slice(0, 1000))?.[1];
  }
  return undefined;
}
