import { globSync, lstatSync, mkdirSync, readFileSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { execPath } from 'node:process';
import { decodeUtf8 } from '../core/ansible/bytes.ts';
import { Failure } from '../core/failure.ts';
import type { FoundFile, Machine } from '../core/template.ts';
import type { Io } from '../io/io.ts';
import { runPlugin } from './ansible/plugins.ts';

/** The size limit for a lookup's result, which must be small because the run keeps it as a value. */
const MAX_BYTES = 2 ** 20;

/** The time limit for a lookup's command or HTTP request, which blocks the whole process. */
const TIMEOUT_MS = 60_000;

/**
 * Gives expressions access to this machine: its environment, UTF-8 files of at most 1 MiB, commands, URLs and the time.
 */
export function machineOf(io: Io): Machine {
  return io.sandbox?.machine(realMachine(io)) ?? realMachine(io);
}

function realMachine(io: Io): Machine {
  const whole = (path: string) => resolve(io.cwd, path);
  let seed: string | undefined;
  const { settings } = io.conventions ?? {};
  return {
    managedText: settings?.ansible_managed,
    mergesMaps: settings?.hash_behaviour === 'merge',
    env: name => (Object.hasOwn(io.env, name) ? io.env[name] : undefined),
    text(paths) {
      for (const path of paths) {
        const bytes = read(whole(path), path);
        if (bytes) return decoded(bytes, path);
      }
      return undefined;
    },
    look: path => look(whole(path)),
    glob: pattern =>
      globSync(whole(pattern))
        .filter(path => statSync(path, { throwIfNoEntry: false })?.isFile())
        .toSorted(),
    run: (command, folder = '.') =>
      outputOf('/bin/sh', ['-c', command], { ...io, cwd: whole(folder) }, 'the command of `pipe`'),
    fetch: (url, headers) =>
      outputOf(execPath, [...REQUEST, url, JSON.stringify(headers)], io, `the request to ${url}`),
    now: () => io.clock.now(),
    get seed() {
      seed ??= io.seed?.() ?? io.random(16);
      return seed;
    },
    openVault: text => io.vault?.open(text),
    wasEncrypted: text => io.vault?.hasOpened(text) ?? false,
    secretBytes: count => Buffer.from(io.random(count), 'hex'),
    plugin: call => runPlugin(io, call),
    save(path, text) {
      try {
        mkdirSync(dirname(whole(path)), { recursive: true, mode: 0o700 });
        writeFileSync(whole(path), text, { mode: 0o600 });
      } catch (error) {
        throw new Failure('file-not-found', `${path} cannot be written on this machine`, { cause: error });
      }
    },
  };
}

/** Node's arguments for making an HTTP request in a child process, because expressions are evaluated synchronously. */
const REQUEST = [
  '--input-type=module',
  '--eval',
  `const [url, headers] = process.argv.slice(1);
const fail = why => { process.stderr.write(why); process.exit(1); };
const answer = await fetch(url, { headers: JSON.parse(headers) }).catch(error => fail((error.cause ?? error).message));
if (!answer.ok) fail(answer.status + ' ' + answer.statusText);
process.stdout.write(Buffer.from(await answer.arrayBuffer()));`,
  '--',
];

const LIMIT_ERRORS: Readonly<Record<string, string>> = {
  ETIMEDOUT: `it did not finish within ${TIMEOUT_MS / 1000} s, the limit for lookups`,
  ENOBUFS: 'it printed more than 1 MiB, the limit for lookups',
};

function outputOf(program: string, args: readonly string[], io: Io, what: string): string {
  const { spawnSync } = process.getBuiltinModule('node:child_process');
  const { status, stdout, stderr, error } = spawnSync(program, args, {
    cwd: io.cwd,
    env: io.env,
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: TIMEOUT_MS,
    maxBuffer: MAX_BYTES,
  });
  if (status === 0) return decoded(stdout, what);
  const limit = error && 'code' in error ? LIMIT_ERRORS[String(error.code)] : undefined;
  const why = limit ?? error?.message ?? stderr.toString().trim().split('\n').at(-1) ?? '';
  throw new Failure('evaluation-failed', `${what} failed on this machine${why === '' ? '' : `: ${why}`}`);
}

function look(path: string): FoundFile | undefined {
  const own = lstatSync(path, { throwIfNoEntry: false });
  if (!own) return undefined;
  const target = statSync(path, { throwIfNoEntry: false });
  let kind: 'file' | 'directory' | 'other' = 'other';
  if (target?.isFile()) kind = 'file';
  else if (target?.isDirectory()) kind = 'directory';
  const parent = statSync(dirname(path), { throwIfNoEntry: false });
  return {
    path,
    kind: target && kind,
    mode: target && (target.mode & 0o7777).toString(8).padStart(4, '0'),
    isLink: own.isSymbolicLink(),
    isMount: own.isDirectory() && (own.dev !== parent?.dev || own.ino === parent.ino),
    realPath: target ? realpathSync(path) : path,
  };
}

function read(place: string, path: string): Uint8Array | undefined {
  const found = statSync(place, { throwIfNoEntry: false });
  if (!found?.isFile()) return undefined;
  if (found.size > MAX_BYTES) throw new Failure('invalid-value', `${path} is larger than 1 MiB, the limit for lookups`);
  try {
    return readFileSync(place);
  } catch (error) {
    throw new Failure('file-not-found', `${path} cannot be read on this machine`, { cause: error });
  }
}

function decoded(bytes: Uint8Array, path: string): string {
  const text = decodeUtf8(bytes);
  if (text !== undefined) return text;
  throw new Failure('invalid-value', `${path} is not UTF-8 text`, { note: 'to send a file unchanged, use `copy`' });
}
