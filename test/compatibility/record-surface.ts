// Prints the public surface of a built checkout: node test/compatibility/record-surface.ts CHECKOUT > surface.json
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { type Build, surfaceOf } from './surface.ts';

const root = resolve(process.argv[2] ?? '.');
const { modules }: Pick<Build, 'modules'> = await import(join(root, 'src/modules/index.ts'));
const { Type }: { readonly Type: object } = await import(join(root, 'src/api.ts'));
const quorate = async (...words: string[]): Promise<string> => (await execa(join(root, 'bin/quorate'), words)).stdout;
const surface = await surfaceOf({ root, modules, builders: Object.keys(Type), quorate });
const lines = Object.entries(surface).map(
  ([subject, offers]) => `${JSON.stringify(subject)}: ${JSON.stringify(offers)}`,
);
console.log(`{\n${lines.join(',\n')}\n}`);
