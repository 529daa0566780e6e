// `npm run mutations` puts small bugs into the source, one at a time, and lists those that the tests do not notice.
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { relative } from 'node:path';
import { Command } from '@commander-js/extra-typings';
import { PARTS, partsFor } from './parts.ts';
import { installStryker, runStryker } from './stryker.ts';

const command = new Command('npm run mutations --')
  .argument('[paths...]', 'folders or files of src, or lines such as FILE:10-20; by default all of parts.ts')
  .option('--tests <patterns...>', 'the unit tests to run instead of the usual ones')
  .option('--workers <number>', 'how many mutants to try at a time', Number, availableParallelism())
  .parse();
const { tests, workers } = command.opts();
const paths = command.args.map(path => relative('.', path));

const wrongPath = paths.find(path => !path.startsWith('src/') || !existsSync(path.replace(/:[\d:-]+$/, '')));
if (wrongPath !== undefined) command.error(`${wrongPath} is not a file or a folder in src`, { exitCode: 2 });
if (!Number.isInteger(workers) || workers < 1) command.error('--workers needs a number above 0', { exitCode: 2 });

installStryker();
for (const part of paths.length > 0 ? partsFor(paths) : PARTS) {
  console.log(`\nmutations: ${part.sources.join(', ')}`);
  if (!runStryker(tests ? { ...part, tests } : part, workers)) process.exitCode = 1;
}
