import { Failure } from '../../core/failure.ts';
import type { Host, LocalFile } from '../../core/host.ts';
import { isRecord, type Json } from '../../core/value.ts';

type Params = Readonly<Record<string, Json>>;

/** The path to a value within the parameters, such as `['body', 'photo', 'filename']`. */
export type ParameterPath = readonly string[];

/** Returns the file names in the given parameters, keyed by each parameter's path joined with slashes. */
export function filesAt(params: Params, paths: readonly ParameterPath[]): Readonly<Record<string, string>> {
  return Object.fromEntries(
    paths.flatMap(path => {
      const value = path.reduce<Json | undefined>((at, key) => (isRecord(at) ? at[key] : undefined), params);
      return typeof value === 'string' ? [[path.join('/'), value]] : [];
    }),
  );
}

/** Copies local files to the host temporarily, and runs `work` with parameters that point to the copies. */
export async function withSentFiles<T>(
  host: Host,
  params: Params,
  paths: readonly ParameterPath[],
  work: (params: Params) => Promise<T>,
): Promise<T> {
  const folders: string[] = [];
  try {
    let given = params;
    for (const path of paths) {
      const file = host.files.get(path.join('/'));
      if (!file) throw new Failure('file-not-found', `the file in \`${path.join('.')}\` is not on this machine`);
      const made = await host.run(['mktemp', '-d', '/var/tmp/quorate-XXXXXXXX']);
      const folder = made.stdout.trim();
      if (made.code !== 0) throw new Failure('task-failed', `${host.name}: no temporary folder: ${made.stderr.trim()}`);
      folders.push(folder);
      given = replaced(given, path, await send(host, folder, file));
    }
    return await work(given);
  } finally {
    if (folders.length > 0) await host.run(['rm', '-rf', '--', ...folders]);
  }
}

/**
 * Uploads a file and returns its path on the host. The file keeps its name, which some modules use. A folder is sent
 * without its subfolders.
 */
async function send(host: Host, folder: string, { path, bytes, entries }: LocalFile): Promise<string> {
  if (!entries) {
    const sent = `${folder}/${path.replace(/^.*\//, '')}`;
    await host.writeFile(sent, bytes, 0o600);
    return sent;
  }
  for (const entry of entries) {
    if (!entry.entries && !entry.path.includes('/'))
      await host.writeFile(`${folder}/${entry.path}`, entry.bytes, 0o600);
  }
  return folder;
}

function replaced(params: Params, [key = '', ...rest]: ParameterPath, value: string): Params {
  const inner = params[key];
  return { ...params, [key]: rest.length > 0 && isRecord(inner) ? replaced(inner, rest, value) : value };
}
