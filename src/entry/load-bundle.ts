// Loads `dist/bundle.cjs` with compiled code cached by an earlier process. Node's own cache stores a module before it
// runs. This cache also stores the functions that ran, which cuts lint's time by a third.

// `import` would access every export, and so load modules that most commands do not need.
const { closeSync, fstatSync, mkdirSync, openSync, readFileSync, readSync, renameSync, rmSync, writeFileSync } =
  process.getBuiltinModule('node:fs');
const { createRequire, Module } = process.getBuiltinModule('node:module');
const { dirname, join } = process.getBuiltinModule('node:path');
const { Script } = process.getBuiltinModule('node:vm');
const { crc32 } = process.getBuiltinModule('node:zlib');

/**
 * The digest of the bundle that was built with this file. It is needed because V8 compares only the length of a source.
 */
declare const BUNDLE_DIGEST: string;

/**
 * Frequent commands each get their own code cache, because a cache is read in full at startup. The lint worker needs
 * one because it has a memory limit, and V8 accepts only code that was compiled with the same flags. `plan` fills the
 * cache of `run`, whose own processes usually take too long for that.
 */
const caches: ReadonlyMap<string | undefined, string> = new Map([
  ['lint', 'lint'],
  ['lint-worker', 'lint-worker'],
  ['status', 'status'],
  ['run', 'run'],
  ['plan', 'run'],
  ['resume', 'run'],
]);

/**
 * The number of invocations of a command that add the functions they ran to its code cache. Later invocations only read
 * the cache.
 */
const MAX_ADDITIONS = 5;
/**
 * A process that runs longer than this does not write the cache, because V8 has dropped the code that ran only at
 * startup.
 */
const SHORT_S = 20;
/**
 * The header holds the number of processes that have added to the cache (32 bits) and a checksum. The code after it
 * must be aligned.
 */
const HEADER_BYTES = 8;

/**
 * Loads the bundle from `folder`, which is `dist`. If no cache can be written there, the code is compiled each time.
 */
export function loadBundle(folder: string, command: string | undefined): typeof import('./bundle.ts') {
  const file = join(folder, 'bundle.cjs');
  const use = caches.get(command) ?? 'other';
  const pathFor = (name = '') =>
    join(folder, 'compiled', `${name}-${BUNDLE_DIGEST}-${process.version}-${process.arch}`);
  const kept = pathFor(use);
  const own = readKept(kept);
  // Fall back to the caches that precompile.sh creates for users who cannot write a cache themselves.
  const found = own ?? readKept(pathFor('lint')) ?? readKept(pathFor('status'));
  const script = new Script(asFunction(file), { filename: file, ...(found && { cachedData: found.code }) });
  const additions = script.cachedDataRejected ? 0 : (own?.additions ?? 0);
  if (additions < (use === 'other' ? 1 : MAX_ADDITIONS)) process.once('exit', () => keep(kept, script, additions + 1));
  const require = createRequire(file);
  const module = new Module(file);
  // `api.js` finds the bundle in this cache, so custom modules and the runner share one `Failure` class.
  require.cache[file] = module;
  script.runInThisContext()(module.exports, require, module, file, folder);
  return module.exports;
}

/**
 * Wraps the bundle, which is ASCII, in a function. It is decoded as Latin-1, because such a large string stays outside
 * V8's heap and is not copied again.
 */
function asFunction(file: string): string {
  const [head, tail] = ['(function (exports, require, module, __filename, __dirname) {', '\n})'];
  const descriptor = openSync(file, 'r');
  // The file is read straight into its place, because each copy of it takes milliseconds.
  const source = Buffer.allocUnsafe(head.length + fstatSync(descriptor).size + tail.length);
  let end = source.write(head);
  let count: number;
  do {
    count = readSync(descriptor, source, { offset: end });
    end += count;
  } while (count > 0);
  closeSync(descriptor);
  end += source.write(tail, end);
  return source.toString('latin1', 0, end);
}

/** Reads cached code and verifies its checksum, because V8 would run damaged code. */
function readKept(path: string): { readonly code: Buffer; readonly additions: number } | undefined {
  try {
    const bytes = readFileSync(path);
    const code = bytes.subarray(HEADER_BYTES);
    return crc32(code) === bytes.readUInt32LE(4) ? { code, additions: bytes.readUInt32LE(0) } : undefined;
  } catch {
    return undefined;
  }
}

/** Writes the cache atomically, because another process may be reading or writing it. */
function keep(path: string, script: InstanceType<typeof Script>, additions: number): void {
  if (process.uptime() > SHORT_S) return;
  const made = `${path}.${process.pid}`;
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(made, '', { flag: 'wx' });
    const code = script.createCachedData();
    const header = Buffer.alloc(HEADER_BYTES);
    header.writeUInt32LE(additions, 0);
    header.writeUInt32LE(crc32(code), 4);
    writeFileSync(made, Buffer.concat([header, code]), { flush: true });
    renameSync(made, path);
  } catch {
    rmSync(made, { force: true });
  }
}
