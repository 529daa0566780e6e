// Writes what is made from the modules' schemas and the tables of keywords: validators (src/generated, not committed), the
// JSON Schemas for editors (schemas/) and the generated pages of docs/. `--check` writes nothing committed and fails where
// something is stale.
import { glob, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { modules } from '../src/modules/index.ts';
import { readRuleExports, rulesModule } from './lint-rules.ts';

const check = process.argv.includes('--check');

// The other generated files depend on the list of rules, so what makes them is imported after it is written.
if (!check) await write('src/lint/rules.ts', rulesModule(await readRuleExports()));
const { compiledValidator, compiledValidators, separateValidators, typesOfValidator, validatorTypes } = await import(
  './validators.ts'
);
const { committedFiles, readWritten } = await import('./generated-files.ts');

await write('src/generated/validators.js', await compiledValidators(modules));
await write('src/generated/validators.d.ts', validatorTypes);
for (const validator of separateValidators) {
  await write(`src/generated/${validator.file}.js`, await compiledValidator(validator));
  await write(`src/generated/${validator.file}.d.ts`, typesOfValidator(validator.name));
}

const committed = committedFiles(modules, await readWritten());
const stale: string[] = [];
for (const [path, text] of committed) {
  const found = await readFile(path, 'utf8').catch(() => undefined);
  if (found === text) continue;
  if (check) stale.push(path);
  else await write(path, text);
}
for await (const path of glob(['schemas/modules/*', 'docs/reference/modules/*'])) {
  if (committed.has(path)) continue;
  if (check) stale.push(`${path} (of no module)`);
  else await rm(path);
}
if (stale.length > 0) {
  console.error(`stale; run \`npm run generate\`: ${stale.join(', ')}`);
  process.exitCode = 1;
}

async function write(path: string, text: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, text);
}
