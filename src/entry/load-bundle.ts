// Loads `dist/bundle.cjs` with the compiled code that an earlier process kept. Node's own cache holds a module as it is before it
// runs; this one also holds the functions that ran, which saves a third of the time that lint takes.

// Not by `import`, which looks up every export, and so loads modules that most commands do without.
const { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } = process.getBuiltinModule('node:fs');
const { createRequire, Module } = process.getBuiltinModule('node:module');
const { dirname, join } = process.getBuiltinModule('node:path');
const { Script } = process.getBuiltinModule('node:vm');
const { crc32 } = process.getBuiltinModule('node:zlib');

/** Of the bundle that was built with this file, because V8 compares only the length of a source. */
declare const BUNDLE_DIGEST: string;

/**
 * Commands that are typed often. What each runs is kept apart, because all of it is read at the start.
 * The worker has a memory limit, and V8 takes only code that was compiled with the same flags.
 */
const frequent: readonly (string | undefined)[] = ['lint', 'lint-worker', 'run', 'status'];

/** Each of so many processes with the same command adds the functions that it ran. Later ones only read. */
const MOST_ADDITIONS = 5;
/** In a process that lives longer, V8 has dropped the code of functions that ran only at the start. */
const SHORT_S = 20;
/** In front of the compiled code, which has to be aligned: how many processes have added to it (32 bits), and its checksum. */
const HEADER_BYTES = 8;

/** `folder` is `dist`. Where nothing can be kept there, the code is compiled each time. */
export function loadBundle(folder: string, command: string | undefined): typeof import('./bundle.ts') {
  const file = join(folder, 'bundle.cjs');
  const use = frequent.includes(command) ? command : 'other';
  const pathFor = (name = '') =>
    join(folder, 'compiled', `${name}-${BUNDLE_DIGEST}-${process.version}-${process.arch}`);
  const kept = pathFor(use);
  const own = readKept(kept);
  // Installers run a lint, so that users who cannot write there find compiled code too.
  const found = own ?? readKept(pathFor('lint'));
  const script = new Script(asFunction(file), { filename: file, ...(found && { cachedData: found.code }) });
  const additions = script.cachedDataRejected ? 0 : (own?.additions ?? 0);
  if (additions < (use === 'other' ? 1 : MOST_ADDITIONS)) process.once('exit', () => keep(kept, script, additions + 1));
  const require = createRequire(file);
  const module = new Module(file);
  // `api.js` finds it there, so that a custom module throws the same `Failure` that the runner knows.
  require.cache[file] = module;
  script.runInThisContext()(module.exports, require, module, file, folder);
  return module.exports;
}

/** The bundle is ASCII. A large text in Latin-1 stays outside V8's heap, and is not copied again. */
function asFunction(file: string): string {
  const head = Buffer.from('(function (exports, require, module, __filename, __dirname) {');
  return Buffer.concat([head, readFileSync(file), Buffer.from('\n})')]).toString('latin1');
}

/** V8 itself would run damaged code. */
function readKept(path: string): { readonly code: Buffer; readonly additions: number } | undefined {
  try {
    const bytes = readFileSync(path);
    const code = bytes.subarray(HEADER_BYTES);
    return crc32(code) === bytes.readUInt32LE(4) ? { code, additions: bytes.readUInt32LE(0) } : undefined;
  } catch {
    return undefined;
  }
}

/** Another process may do the same, or read. */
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
