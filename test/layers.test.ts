import { readdir, readFile } from 'node:fs/promises';
import { dirname, join, normalize } from 'node:path';
import { describe, expect, test } from 'vitest';

/** The parts of the language, each of which may import those before it. */
const language = [
  ...['hints', 'types', 'syntax/expressions', 'runtime', 'analysis/expressions', 'templates'],
  ...['syntax', 'schemas', 'analysis', 'plan'],
].map(part => `language/${part}`);
const before = (part: string): readonly string[] => language.slice(0, language.indexOf(`language/${part}`));

/** Who may import whom, besides its own layer. Layers that are not listed do not exist. */
const layers: Readonly<Record<string, readonly string[]>> = {
  core: ['command-lines'],
  'command-lines': ['etcd', 'bcm'],
  etcd: [],
  bcm: [],
  ...Object.fromEntries(language.map((part, i) => [part, ['core', ...language.slice(0, i)]])),
  inventory: ['core', ...before('analysis')],
  'language/analysis': ['core', 'compatibility', 'inventory', ...before('analysis')],
  'language/plan': ['core', 'inventory', ...before('plan')],
  compatibility: ['core'],
  lint: ['core', 'compatibility', 'etcd', 'inventory', ...language],
  runner: ['core', 'journal'],
  simulation: ['core', 'journal', 'runner'],
  transports: ['core'],
  output: ['core'],
  journal: ['core', 'compatibility'],
  'etcd-client': ['core', 'etcd'],
  kubernetes: ['core'],
  modules: ['command-lines', 'core', 'etcd', 'etcd-client', 'bcm', 'diagnosis', 'kubernetes'],
  guards: ['core', 'etcd', 'etcd-client'],
  diagnosis: ['core', 'etcd', 'etcd-client', 'bcm', 'kubernetes'],
  lab: ['core', 'bcm'],
  cli: [
    ...[
      'core',
      'etcd',
      'bcm',
      'inventory',
      ...language,
      'runner',
      'transports',
      'output',
      'journal',
      'simulation',
      'etcd-client',
    ],
    ...[
      'modules',
      'guards',
      'diagnosis',
      'kubernetes',
      'lint',
      'lab',
      'generated',
      'custom',
      'ansible',
      'compatibility',
    ],
  ],
  generated: ['core'],
  custom: ['core', 'compatibility'],
  ansible: ['core'],
  'api.ts': ['core', 'custom'],
  testing: ['core', 'custom'],
  'testing.ts': ['testing'],
  'resolve-api.ts': ['custom'],
  'bundle.ts': ['api.ts', 'cli.ts', 'lint-worker.ts', 'testing.ts'],
  'load-bundle.ts': ['bundle.ts'],
  'start.ts': ['load-bundle.ts'],
  'start-lint-worker.ts': ['load-bundle.ts'],
  'cli.ts': ['cli', 'core'],
  'lint-worker.ts': ['cli', 'core'],
  'ansible-plugins.ts': ['ansible'],
};

/** The programs' own entry points. Only they touch what belongs to a process. */
const entryPoints = [
  'start.ts',
  'start-lint-worker.ts',
  'load-bundle.ts',
  'cli.ts',
  'lint-worker.ts',
  'ansible-plugins.ts',
  'lab/standin/cmsh.ts',
  'lab/standin/cmdaemon.ts',
  'lab/standin/cmha.ts',
  'lab/standin/kubernetes/proxy.ts',
  'lab/standin/kubernetes/cm-kubeadm-manage.ts',
  'lab/writer.ts',
];

/** Layers in which the clock, randomness and the environment arrive as arguments. The others are where these come from. */
const inside = new Set(Object.keys(layers).filter(layer => !['cli', 'lab', 'transports', 'cli.ts'].includes(layer)));

const root = new URL('../src/', import.meta.url).pathname;
const files = (await readdir(root, { recursive: true })).filter(f => /\.ts$/.test(f) && !f.startsWith('generated/'));
/** The most specific layer whose folder holds the file. */
const layerOf = (file: string): string =>
  Object.keys(layers)
    .filter(layer => file === layer || file.startsWith(`${layer}/`))
    .toSorted((a, b) => b.length - a.length)[0] ?? file;

/** Relative imports, of types too, static and lazy. */
function importsOf(text: string): readonly string[] {
  return [...text.matchAll(/(?:\bfrom\s+|\bimport\s*\(\s*|^import\s+)'(\.[^']+)'/gm)].flatMap(match => match[1] ?? []);
}

/** Imports that are there when the program runs and that it can't do without at its start; relative ones by default. */
function valueImportsOf(text: string, isWanted = (target: string) => target.startsWith('.')): readonly string[] {
  const statements = text.matchAll(/^(?:import|export)\s+(?!type\b)([^'";]*?)\s*from\s+'([^']+)'/gm);
  return [...statements].flatMap(([, names = '', target]) => {
    const all = names
      .replace(/[{}]/g, '')
      .split(',')
      .flatMap(name => name.trim() || []);
    return target !== undefined && isWanted(target) && all.some(name => !name.startsWith('type ')) ? [target] : [];
  });
}

/** The groups of files that lead back to themselves, sorted. */
function cyclesIn(imports: ReadonlyMap<string, readonly string[]>): readonly (readonly string[])[] {
  const reachable = (from: string): ReadonlySet<string> => {
    const found = new Set<string>();
    const open = [from];
    for (let file = open.pop(); file !== undefined; file = open.pop()) {
      for (const next of imports.get(file) ?? []) {
        if (found.has(next)) continue;
        found.add(next);
        open.push(next);
      }
    }
    return found;
  };
  const all = new Map([...imports.keys()].map(file => [file, reachable(file)]));
  const groups = [...all].flatMap(([file, found]) =>
    found.has(file) ? [[...found].filter(other => all.get(other)?.has(file)).toSorted()] : [],
  );
  return [...new Map(groups.map(group => [group.join(' '), group])).values()];
}

describe('layers', () => {
  test('every file imports only what its layer may', async () => {
    const wrong: string[] = [];
    let imports = 0;
    for (const file of files) {
      const layer = layerOf(file);
      const allowed = layers[layer];
      if (!allowed) wrong.push(`${file}: the layer ${layer} is not in the table`);
      for (const target of importsOf(await readFile(join(root, file), 'utf8'))) {
        imports += 1;
        const found = normalize(join(dirname(file), target));
        const other = layerOf(found);
        if (!/\.(ts|js|json)$/.test(target)) wrong.push(`${file}: ${target} has no ending`);
        else if (found.startsWith('..')) wrong.push(`${file}: ${target} is outside src`);
        else if (other !== layer && !allowed?.includes(other)) wrong.push(`${file}: ${layer} may not import ${found}`);
      }
    }
    expect(wrong).toEqual([]);
    expect(imports).toBeGreaterThan(100);
  });

  test('only entry points touch the process, only the outermost layers the clock and randomness', async () => {
    const wrong: string[] = [];
    for (const file of files.filter(f => !entryPoints.includes(f))) {
      const text = await readFile(join(root, file), 'utf8');
      const code = text.replace(/\/\*[\s\S]*?\*\/|\/\/.*$/gm, '').replace(/`[^`]*`|'[^'\n]*'/g, '');
      // Where Node lies, and its own modules, are the same for every process.
      const touched = [
        ...code.matchAll(/(?<![\w.])(console\.\w+|process\.(?!execPath|version\b|getBuiltinModule)\w+)/g),
      ];
      if (inside.has(layerOf(file))) {
        touched.push(...code.matchAll(/(?<![\w.])(Date\.now|Math\.random|new Date\(\))/g));
      }
      wrong.push(...touched.map(match => `${file}: ${match[0]}`));
    }
    expect(wrong).toEqual([]);
  });

  test('nothing sets a timer but core/timer, which knows the longest one', async () => {
    const wrong: string[] = [];
    for (const file of files.filter(f => f !== 'core/timer.ts')) {
      const text = await readFile(join(root, file), 'utf8');
      if (/\bsetTimeout\b|AbortSignal\.timeout|timers\/promises/.test(text)) wrong.push(file);
    }
    expect(wrong).toEqual([]);
  });

  test('only custom modules load typebox, which takes longer than all built-in modules', async () => {
    const wrong: string[] = [];
    for (const file of files.filter(f => f !== 'core/schema.ts' && f !== 'api.ts')) {
      if (/from 'typebox'/.test(await readFile(join(root, file), 'utf8'))) wrong.push(file);
    }
    expect(wrong).toEqual([]);
  });

  test('lint loads nothing at its start that runs programs, encrypts or asks: that takes longer than to lint', async () => {
    const slow = /^(execa|node:(child_process|crypto|http|https|net|readline|stream|tls|worker_threads)(\/.*)?)$/;
    const open = ['cli.ts', 'cli/commands/lint.ts'];
    const wrong: string[] = [];
    for (const file of open) {
      const text = await readFile(join(root, file), 'utf8');
      wrong.push(...valueImportsOf(text, target => slow.test(target)).map(target => `${file}: ${target}`));
      const next = valueImportsOf(text).map(target => normalize(join(dirname(file), target)));
      open.push(...next.filter(one => one.endsWith('.ts') && !open.includes(one)));
    }
    expect(wrong).toEqual([]);
    expect(open.length).toBeGreaterThan(100);
  });

  test('no files import each other, but for types', async () => {
    // Blocks hold roles, and roles hold blocks.
    const allowed = [['language/analysis/analyze-role.ts', 'language/analysis/analyze-steps.ts']];
    const imports = new Map<string, readonly string[]>();
    for (const file of files) {
      const values = valueImportsOf(await readFile(join(root, file), 'utf8'));
      imports.set(
        file,
        values.map(target => normalize(join(dirname(file), target))),
      );
    }
    expect(cyclesIn(imports)).toEqual(allowed);
  });

  test('no folder has more files than a reader can take in', () => {
    const sizes = Map.groupBy(files, dirname);
    const large = [...sizes].filter(([, inside]) => inside.length > 27).map(([folder]) => folder);
    expect(large).toEqual([]);
  });

  test('there is one barrel, the list of modules, and no utils', () => {
    expect(files.filter(f => f.endsWith('/index.ts'))).toEqual(['modules/index.ts']);
    expect(files.filter(f => f.includes('utils/'))).toEqual([]);
  });
});
