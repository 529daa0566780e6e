// Reads the files beside a playbook, so that the head node in memory has them as the user's machine does.
import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { ProjectFile } from '../playbook-tests/memory/host-files.ts';

/** Every trial copies the files, so their number and size are limited. The nearest ones are taken first. */
const MAX_FILES = 2000;
const MAX_BYTES = 2 ** 18;
const LEFT_OUT = new Set(['.git', 'node_modules']);

export async function readProjectFiles(root: string): Promise<readonly ProjectFile[]> {
  const files: ProjectFile[] = [{ path: root, mode: 0o755 }];
  // The loop also visits the folders that it adds.
  for (const folder of files) {
    if (folder.text !== undefined) continue;
    for (const entry of await readdir(folder.path, { withFileTypes: true }).catch(() => [])) {
      if (files.length >= MAX_FILES) return files;
      if (LEFT_OUT.has(entry.name) || !(entry.isFile() || entry.isDirectory())) continue;
      files.push(...(await readEntry(join(folder.path, entry.name)).catch(() => [])));
    }
  }
  return files;
}

async function readEntry(path: string): Promise<readonly ProjectFile[]> {
  const status = await stat(path);
  const mode = status.mode & 0o777;
  if (status.isDirectory()) return [{ path, mode }];
  return status.size > MAX_BYTES ? [] : [{ path, mode, text: await readFile(path, 'utf8') }];
}
