import { readdir, readFile } from 'node:fs/promises';
import { dirname, join, normalize } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { PLATFORM_NAMES } from '../src/core/cluster.ts';
import { platformOf } from '../src/platforms/registry.ts';

/** The parts of the language, each of which may import those before it. */
const language = [
  ...['hints', 'types', 'syntax/expressions', 'runtime', 'analysis/expressions', 'templates'],
  ...['syntax', 'schemas', 'analysis', 'plan'],
].map(part => `language/${part}`);
const before = (part: string): readonly string[] => language.slice(0, language.indexOf(`language/${part}`));

/** The six parts of the runner, each of which may import those before it. The interpreter's own parts are in order too. */
const runner = [
  ...['journal', 'run-deps.ts'],
  ...[
    'fault.ts',
    'timeout.ts',
    'variables',
    'hosts',
    'result.ts',
    'run-context.ts',
    'parts.ts',
    'state',
    'tasks',
    'steps',
    'summarize-result.ts',
  ].map(part => `interpreter/${part}`),
  ...['dry-run', 'safety', 'stepping', 'recovery'],
].map(part => `runner/${part}`);

const etcd = ['etcd/model', 'etcd/client', 'etcd/guards'];

/**
 * The other layers that each layer may import. A name stands for all layers in that folder. Every layer must be listed.
 */
const layers: Readonly<Record<string, readonly string[]>> = {
  core: [],
  generated: ['core'],
  host: ['core'],
  'host/transports': ['core', 'host'],
  ...Object.fromEntries(language.map((part, i) => [part, ['core', ...language.slice(0, i)]])),
  'language/inventory': ['core', ...before('analysis')],
  'language/analysis': ['core', 'language/inventory', ...before('analysis')],
  'language/plan': ['core', 'language/inventory', ...before('plan')],
  'etcd/model': ['core'],
  'etcd/client': ['core', 'host', 'etcd/model'],
  'etcd/guards': ['core', 'host', 'etcd/model', 'etcd/client'],
  platforms: ['core', 'host', 'etcd/model', 'etcd/client'],
  facts: ['core', 'host', 'etcd/model', 'etcd/client', 'platforms'],
  diagnosis: ['core', 'host', ...etcd, 'platforms', 'facts'],
  modules: ['core', 'host', 'etcd/model', 'etcd/client', 'platforms', 'facts', 'diagnosis'],
  lint: ['core', 'host', 'etcd/model', 'language'],
  ...Object.fromEntries(runner.map((part, i) => [part, ['core', 'host', ...runner.slice(0, i)]])),
  'runner/journal': ['core'],
  runner: ['core', 'host', 'runner'],
  sdk: ['core', 'host', 'etcd/client', 'platforms'],
  lab: ['core', 'host', 'platforms'],
  'memory-cluster': [
    'core',
    'generated',
    'host',
    'language',
    'etcd',
    'platforms',
    'facts',
    'diagnosis',
    'modules',
    'runner',
    'lab',
  ],
  stage: ['core', 'host', 'platforms', 'runner', 'lab', 'memory-cluster'],
  'playbook-tests': [
    ...['core', 'generated', 'host', 'language', 'etcd', 'platforms'],
    ...['lab', 'memory-cluster', 'stage'],
  ],
  doctor: ['core', 'host', 'etcd', 'platforms', 'facts', 'diagnosis'],
  io: ['core', 'language', 'lint'],
  history: ['core', 'host', 'etcd', 'platforms', 'facts', 'diagnosis', 'modules', 'runner', 'io'],
  project: [
    ...['core', 'generated', 'host', 'language', 'etcd', 'platforms', 'diagnosis'],
    ...['modules', 'lint', 'runner', 'sdk', 'io', 'history'],
  ],
  snapshots: ['core', 'host', 'etcd', 'facts', 'runner', 'io', 'history', 'project'],
  reference: [
    ...['core', 'language', 'platforms', 'diagnosis', 'modules', 'lint', 'runner', 'sdk'],
    ...['stage', 'playbook-tests', 'io', 'project'],
  ],
  'lint-driver': ['core', 'generated', 'language', 'lint', 'playbook-tests', 'io', 'project'],
  'test-driver': [
    ...['core', 'language', 'lint', 'runner', 'sdk', 'lab', 'memory-cluster', 'stage'],
    ...['playbook-tests', 'io', 'project', 'lint-driver'],
  ],
  'cli/output': ['core'],
  cli: [
    ...['core', 'host', 'language', 'etcd', 'platforms', 'facts', 'diagnosis', 'modules', 'lint'],
    ...['runner', 'lab', 'playbook-tests', 'doctor', 'io', 'history', 'project', 'snapshots', 'reference'],
    ...['lint-driver', 'test-driver', 'cli'],
  ],
  'api.ts': ['core', 'host', 'sdk'],
  'testing.ts': ['sdk'],
  entry: ['core', 'modules', 'sdk', 'io', 'lint-driver', 'cli', 'api.ts', 'testing.ts'],
};

/** The entry points of the programs. Only they may use the state of the process. */
const entryPoints = [
  'entry/start.ts',
  'entry/start-lint-worker.ts',
  'entry/load-bundle.ts',
  'entry/cli.ts',
  'entry/interrupts.ts',
  'entry/terminals.ts',
  'entry/lint-worker.ts',
  'entry/ansible-plugins.ts',
  'lab/standin/cmsh.ts',
  'lab/standin/cmdaemon.ts',
  'lab/standin/cmha.ts',
  'lab/standin/kubernetes/proxy.ts',
  'lab/standin/kubernetes/cm-kubeadm-manage.ts',
  'lab/writer.ts',
];

/** Layers that receive the clock, randomness and the environment as arguments. The other layers supply them. */
const inside = new Set(Object.keys(layers).filter(layer => !['lab', 'host/transports', 'entry'].includes(layer)));

const root = fileURLToPath(new URL('../src/', import.meta.url));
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

/** Returns the imports that are loaded at startup, by default only the relative ones. */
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

/** Returns the import cycles, sorted. */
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

/** Returns each file and package that a command loads before it begins, with the chain of imports that leads to it. */
async function loadedAtStart(command: string): Promise<ReadonlyMap<string, string>> {
  const chains = new Map(['entry/cli.ts', `cli/commands/${command}.ts`].map(file => [file, file]));
  for (const [file, chain] of chains) {
    if (!file.endsWith('.ts')) continue;
    for (const name of valueImportsOf(await readFile(join(root, file), 'utf8'), () => true)) {
      const target = name.startsWith('.') ? normalize(join(dirname(file), name)) : name;
      if (!chains.has(target)) chains.set(target, `${chain} > ${target}`);
    }
  }
  return chains;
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
        else if (other !== layer && !allowed?.some(one => `${other}/`.startsWith(`${one}/`)))
          wrong.push(`${file}: ${layer} may not import ${found}`);
      }
    }
    expect(wrong).toEqual([]);
    expect(imports).toBeGreaterThan(100);
  });

  test('no two top folders import each other, directly or through others', () => {
    const top = (layer: string): string => layer.split('/')[0] ?? '';
    const imports = new Map<string, string[]>();
    for (const [layer, allowed] of Object.entries(layers)) {
      const others = allowed.map(top).filter(other => other !== top(layer));
      imports.set(top(layer), [...(imports.get(top(layer)) ?? []), ...others]);
    }
    expect(cyclesIn(imports)).toEqual([]);
  });

  test('only entry points touch the process, only the outermost layers the clock and randomness', async () => {
    const wrong: string[] = [];
    for (const file of files.filter(f => !entryPoints.includes(f))) {
      const text = await readFile(join(root, file), 'utf8');
      const code = text.replace(/\/\*[\s\S]*?\*\/|\/\/.*$/gm, '').replace(/`[^`]*`|'[^'\n]*'/g, '');
      // Node's path and its built-in modules are the same for every process.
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

  test('only core/timer sets timers, because it handles the maximum delay', async () => {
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

  test('only a list in a sentence needs the data of locales, which take 10 ms to load', async () => {
    const wrong: string[] = [];
    for (const file of files.filter(f => f !== 'core/units/lists.ts')) {
      if (/\bIntl\.|\.toLocale|\.localeCompare/.test(await readFile(join(root, file), 'utf8'))) wrong.push(file);
    }
    expect(wrong).toEqual([]);
  });

  test('lint starts without the slow imports for running programs, encrypting and prompting', async () => {
    const slow = /^(execa|node:(child_process|crypto|http|https|net|readline|stream|tls|worker_threads)(\/.*)?)$/;
    const loaded = await loadedAtStart('lint');
    expect([...loaded].filter(([target]) => slow.test(target))).toEqual([]);
    expect(loaded.size).toBeGreaterThan(100);
  });

  test.each([
    ['status', ['modules/index.ts', 'language/analysis/analyze-playbook.ts']],
    [
      'inspect',
      ['modules/index.ts', 'language/analysis/analyze-playbook.ts', 'runner/interpreter/', 'diagnosis/check-status.ts'],
    ],
    ['lint', ['runner/interpreter/steps/', 'diagnosis/check-status.ts']],
    ['run', ['diagnosis/check-status.ts']],
  ])('%s starts without the clusters for tests, and without %j', async (command, unneeded) => {
    const loaded = [...(await loadedAtStart(command))];
    for (const start of [...unneeded, 'lab/', 'memory-cluster/']) {
      expect(
        files.some(file => file.startsWith(start)),
        `${start} exists`,
      ).toBe(true);
      expect(loaded.find(([target]) => target.startsWith(start))).toBeUndefined();
    }
  });

  test('no files import each other, not even for types', async () => {
    const imports = new Map<string, readonly string[]>();
    for (const file of files) {
      const text = await readFile(join(root, file), 'utf8');
      const targets = importsOf(text);
      imports.set(
        file,
        targets.map(target => normalize(join(dirname(file), target))),
      );
    }
    expect(cyclesIn(imports)).toEqual([]);
  });

  test('the most common names of types have one meaning each', async () => {
    const declaration = /^(?:export )?(?:interface|type|class) (Risk|Check|Outcome|Fault|Answer|Evidence)\b/gm;
    const texts = await Promise.all(files.map(file => readFile(join(root, file), 'utf8')));
    const declared = texts.flatMap(text => [...text.matchAll(declaration)].map(([, name]) => name));
    expect(declared.toSorted()).toEqual(['Answer', 'Check', 'Outcome', 'Risk']);
  });

  test('no folder exceeds the limit on the number of files', () => {
    const sizes = Map.groupBy(files, dirname);
    const large = [...sizes].filter(([, inside]) => inside.length > 27).map(([folder]) => folder);
    expect(large).toEqual([]);
  });

  test('the top of src/modules has the five modules of the article, each as one file or one folder', () => {
    const five = ['cmsh_overlay', 'etcdctl_member', 'rsync_dir', 'systemd_check', 'wait_for_learner'];
    for (const name of five) {
      const own = files.filter(file => file.startsWith('modules/') && file.includes(name));
      const places = new Set(own.map(file => file.split('/')[1]));
      expect([...places]).toEqual([expect.stringMatching(`^${name}(.ts)?$`)]);
    }
  });

  test('there is one barrel, the list of modules, and no utils', () => {
    expect(files.filter(f => f.endsWith('/index.ts'))).toEqual(['modules/index.ts']);
    expect(files.filter(f => f.includes('utils/'))).toEqual([]);
  });
});

/** Code that is about one platform by its purpose, with the platforms that it may name and import. */
const ofPlatforms: Readonly<Record<string, readonly string[]>> = {
  'platforms/': PLATFORM_NAMES,
  // The list of names, against which inventories are checked.
  'core/cluster.ts': PLATFORM_NAMES,
  // Modules that only a platform's own steps use.
  'modules/bcm/': ['bcm'],
  'modules/cmsh_overlay/': ['bcm'],
  'modules/systemd/': ['systemd'],
  'modules/kubeadm/': ['kubeadm'],
  // BCM's inventory, the doctor for BCM, and the cluster that tests of custom modules have.
  'project/inventory/bcm-inventory.ts': ['bcm'],
  'project/inventory/hosts.ts': ['bcm'],
  'cli/commands/doctor.ts': ['bcm'],
  'doctor/': ['bcm'],
  'sdk/testing/scripted-host.ts': ['bcm'],
  // Only BCM is known to require TLS between peers.
  'lint/procedure/follow.ts': ['bcm'],
  // The vendor's article is about BCM.
  'reference/article.ts': ['bcm'],
  // The practice cluster, the in-memory cluster and the demo build one.
  'memory-cluster/': PLATFORM_NAMES,
  'stage/': PLATFORM_NAMES,
  'playbook-tests/cases.ts': ['bcm'],
  'playbook-tests/read.ts': ['bcm'],
  'test-driver/on-lab.ts': PLATFORM_NAMES,
  'lab/': PLATFORM_NAMES,
  'cli/commands/lab.ts': PLATFORM_NAMES,
  'cli/commands/demo.ts': PLATFORM_NAMES,
  'cli/program.ts': PLATFORM_NAMES,
};

describe('platforms', () => {
  const names = PLATFORM_NAMES.join('|');

  test('shared code neither names a platform nor imports its folder', async () => {
    // `local`, `systemd` and `external` also mean other things, so these count only beside the word "platform".
    const named = new RegExp(`platforms/(${names})/|'(bcm)'|[Pp]latform\\w*\\b[^\\n]{0,40}?'(${names})'`, 'g');
    const wrong: string[] = [];
    for (const file of files) {
      const allowed = Object.entries(ofPlatforms).find(([place]) => file.startsWith(place))?.[1] ?? [];
      for (const [whole, ...groups] of (await readFile(join(root, file), 'utf8')).matchAll(named))
        if (!allowed.includes(groups.find(Boolean) ?? '')) wrong.push(`${file}: ${whole}`);
    }
    expect(wrong).toEqual([]);
  });

  test('the client, the guards and the diagnosis do not ask systemd about etcd', async () => {
    const wrong: string[] = [];
    for (const file of files.filter(one => /^(etcd\/(client|guards)|diagnosis)\//.test(one))) {
      const text = await readFile(join(root, file), 'utf8');
      if (/'(systemctl|journalctl)', '(show|--)|(systemctl|journalctl) [\w -]*\betcd\b|systemdUnit/.test(text))
        wrong.push(file);
    }
    expect(wrong).toEqual([]);
  });

  test('no shared playbook names a platform, or assumes that etcd is a systemd unit', async () => {
    const folder = join(root, '../playbooks');
    const shared = (await readdir(folder, { recursive: true })).filter(
      // These are procedures that only BCM has.
      file =>
        file.endsWith('.yml') &&
        !/^platforms\/|replace-online-member|update-api-servers|protect-data|schedule/.test(file),
    );
    const named = new RegExp(
      `\\.platform\\b|platforms/(${names})|\\b(systemd_\\w+|cmsh_\\w+|etcd_unit|etcd_issue_certificates):`,
    );
    const wrong: string[] = [];
    for (const file of shared) {
      // The comment at the top of a scenario lists the files of its steps under BCM.
      const tasks = (await readFile(join(folder, file), 'utf8')).replace(/^(#.*\n)*/, '');
      if (named.test(tasks)) wrong.push(file);
    }
    expect(wrong).toEqual([]);
    expect(shared.length).toBeGreaterThan(40);
  });

  test('each platform has the steps that shared playbooks include', async () => {
    const folder = join(root, '../playbooks');
    const shared = (await readdir(folder, { recursive: true })).filter(file => /^(steps\/)?[\w-]+\.yml$/.test(file));
    const texts = await Promise.all(shared.map(file => readFile(join(folder, file), 'utf8')));
    const included = new Set([...texts.join('').matchAll(/\.steps \}\}\/([\w-]+\.yml)/g)].map(([, step = '']) => step));
    for (const { steps, traits } of PLATFORM_NAMES.map(platform => platformOf({ platform }))) {
      if (steps === '') continue;
      const unused = traits.writes_settings
        ? ['check-new-nodes.yml']
        : [
            'check-member.yml',
            'check-options.yml',
            'finish-options.yml',
            'mark-restored-nodes.yml',
            'read-before-restore.yml',
            'set-cluster-options.yml',
            'unmark-nodes.yml',
          ];
      const present = new Set([
        ...(await readdir(join(folder, 'platforms', steps))),
        ...unused,
        ...(traits.stores_options ? [] : ['store-options.yml']),
        ...(traits.local_api_servers ? [] : ['renew-control-plane.yml']),
      ]);
      expect([...included.difference(present)], steps).toEqual([]);
    }
    expect(included.size).toBeGreaterThan(10);
  });
});
