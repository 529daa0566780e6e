// Bundles the program into `dist`: one file for all commands (src/entry/load-bundle.ts says why), and the practice cluster's stand-ins.
import { createHash } from 'node:crypto';
import { copyFile, mkdir, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type BuildOptions, build, type Plugin } from 'esbuild';
import { execa } from 'execa';
import { modules } from '../src/modules/index.ts';
import { schemaText } from '../src/reference/schema-text.ts';
import { isSchemaName, publishedSchema, schemas } from '../src/reference/schemas.ts';

const options = {
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node26',
  sourcemap: false,
  legalComments: 'none',
  // Shorter to load; names stay, so that the trace of a defect can be read.
  minifyWhitespace: true,
  minifySyntax: true,
  // Bundled CommonJS (ajv's standalone output, proper-lockfile) still calls require for Node's own modules.
  banner: { js: "import { createRequire as _cr } from 'node:module'; const require = _cr(import.meta.url);" },
} satisfies BuildOptions;

/** Files of their own in `dist`: what Node's loader must run, and TypeBox, which only custom modules need. */
const apart: Plugin = {
  name: 'apart',
  setup({ onResolve }) {
    onResolve({ filter: /\/import-file\.ts$/ }, () => ({ path: './import-file.cjs', external: true }));
    onResolve({ filter: /^typebox$/ }, () => ({ path: './typebox.cjs', external: true }));
  },
};

/** commander loads `child_process` for subcommands that are programs, which quorate has not. That takes 4 ms of each start. */
const withoutSubprograms: Plugin = {
  name: 'without-subprograms',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^node:child_process$/ }, ({ path, importer }) =>
      importer.includes('/node_modules/commander/') ? { path, namespace: 'unused' } : undefined,
    );
    onLoad({ filter: /./, namespace: 'unused' }, () => ({ contents: 'export default {};' }));
  },
};

/** string-width compiles Unicode's list of emoji, which takes 40 ms. So it is loaded only for text that is not ASCII. */
const widthOnDemand: Plugin = {
  name: 'width-on-demand',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^string-width$/ }, ({ path, namespace }) =>
      namespace === 'on-demand' ? undefined : { path, namespace: 'on-demand' },
    );
    onLoad({ filter: /./, namespace: 'on-demand' }, () => ({
      contents: `export default (text, options) =>
        /^[ -~]*$/.test(text) ? text.length : require('string-width').default(text, options);`,
      resolveDir: '.',
    }));
  },
};

// Built beside, then put in place, so that a failed build leaves the last one.
const made = 'dist.new';
await rm(made, { recursive: true, force: true });
const commonJs = {
  ...options,
  splitting: false,
  format: 'cjs',
  outExtension: { '.js': '.cjs' },
  outdir: made,
} as const;
const { outputFiles } = await build({
  ...commonJs,
  entryPoints: { bundle: 'src/entry/bundle.ts' },
  // The library's build for Node reads a debug setting from the environment for each token.
  alias: { yaml: './node_modules/yaml/browser/index.js' },
  // `import()` becomes `require`: code with a cache of its own cannot import.
  supported: { 'dynamic-import': false },
  plugins: [apart, withoutSubprograms, widthOnDemand],
  banner: { js: "const import_meta_url = require('node:url').pathToFileURL(__filename).href;" },
  define: { 'import.meta.url': 'import_meta_url' },
  write: false,
});
await build({
  ...commonJs,
  entryPoints: { 'import-file': 'src/sdk/custom/import-file.ts', typebox: 'typebox' },
  banner: {},
});
const [bundle] = outputFiles;
if (!bundle) throw new Error('esbuild made no bundle');
// esbuild leaves other characters in tagged templates, and a single one makes V8 decode and keep the whole source at two bytes each.
const escaped = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
await writeFile(join(made, 'bundle.cjs'), bundle.text.replaceAll(/[\u0080-\uffff]/g, escaped));
await build({
  ...options,
  splitting: false,
  entryPoints: {
    quorate: 'src/entry/start.ts',
    'lint-worker': 'src/entry/start-lint-worker.ts',
    'resolve-api': 'src/entry/resolve-api.ts',
  },
  outdir: made,
  banner: {},
  define: { BUNDLE_DIGEST: JSON.stringify(createHash('sha256').update(bundle.contents).digest('hex').slice(0, 12)) },
});
// What custom modules and their tests import is in the bundle too.
for (const name of ['api', 'testing']) {
  const { metafile } = await build({
    ...options,
    entryPoints: [`src/${name}.ts`],
    outdir: made,
    metafile: true,
    write: false,
  });
  const names = Object.values(metafile.outputs).find(({ entryPoint }) => entryPoint)?.exports ?? [];
  const text = [
    "import { createRequire } from 'node:module';",
    `export const { ${names.join(', ')} } = await createRequire(import.meta.url)('./bundle.cjs').${name}();`,
  ];
  await writeFile(join(made, `${name}.js`), `${text.join('\n')}\n`);
}
// Programs of their own, which share no code with the others, so that they load only what they need.
await build({
  ...options,
  entryPoints: {
    'ansible-plugins': 'src/entry/ansible-plugins.ts',
    cmsh: 'src/lab/standin/cmsh.ts',
    cmdaemon: 'src/lab/standin/cmdaemon.ts',
    cmha: 'src/lab/standin/cmha.ts',
    'kube-apiserver': 'src/lab/standin/kubernetes/kube-apiserver.ts',
    'api-server-proxy': 'src/lab/standin/kubernetes/proxy.ts',
    kubelet: 'src/lab/standin/kubernetes/kubelet.ts',
    'cm-kubeadm-manage': 'src/lab/standin/kubernetes/cm-kubeadm-manage.ts',
    writer: 'src/lab/writer.ts',
  },
  chunkNames: 'apart-[hash]',
  outdir: made,
});
// Read at run time, from beside the code that sends it to hosts.
await copyFile('src/host/transports/driver.sh', `${made}/driver.sh`);
await copyFile('src/host/transports/clustershell/relay.sh', `${made}/relay.sh`);
for (const name of (await readdir('src/host/scripts')).filter(file => file.endsWith('.sh')))
  await copyFile(`src/host/scripts/${name}`, `${made}/${name}`);
await copyFile('src/entry/precompile.sh', `${made}/precompile.sh`);
// The copies of schemas/ for editors, with keywords that strict validators refuse.
await mkdir(`${made}/schemas`);
for (const name of Object.keys(schemas).filter(isSchemaName))
  await writeFile(
    `${made}/schemas/${name}.schema.json`,
    schemaText(publishedSchema(name, modules, { playbooks: 'playbooks', isForEditors: true })),
  );
// The types of what modules of the user's own import, for editors.
await execa('tsc', ['-p', 'scripts/tsconfig.types.json'], { preferLocal: true, stdio: 'inherit' });
await rm('dist', { recursive: true, force: true });
await rename(made, 'dist');
await execa('sh', ['dist/precompile.sh'], { stdin: 'ignore' });
