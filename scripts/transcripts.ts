// `npm run transcripts -- [PAGE…]` types the commands of the manual's transcripts on the practice cluster, and writes their output
// into the pages. The comment above a block has the commands of `quorate lab` that prepare its cluster.
import { globSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { execa } from 'execa';
import manifest from '../package.json' with { type: 'json' };

const PAGES = [...globSync('docs/operate/scenarios/*.md'), 'docs/operate/lost-quorum.md'];
const PROMPT = '[root@headnode ~]# ';
const BLOCK = /^<!-- transcript[^:]*: (.*) -->\n```console\n([\s\S]*?)^```$/m;

/** The scenario whose report is the sample. */
const SAMPLE = 'extend-to-three';

/** Throws if the command fails, so that no page shows a failure as the way to do it. */
async function lab(command: string, ...words: readonly string[]): Promise<string> {
  const { stdout } = await execa('bin/quorate', ['lab', command, '--name', 'manual', ...words]);
  return stdout;
}

const onHeadNode = (line: string): Promise<string> => lab('exec', 'headnode', '--', 'bash', '-lc', `${line} 2>&1`);

/** `status` exits with 4 if it finds an error, which a page may show on purpose. */
const outputOf = (line: string): Promise<string> =>
  onHeadNode(line === 'quorate status' ? `{ ${line} || [ $? = 4 ]; }` : line);

async function record(path: string): Promise<void> {
  const [, preparation, block] = BLOCK.exec(await readFile(path, 'utf8')) ?? [];
  if (preparation === undefined || block === undefined) throw new Error(`${path} has no transcript`);
  const lines: string[] = [];
  try {
    for (const step of preparation.split('; ')) {
      const [command = '', ...words] = step.split(' ');
      await lab(command, ...words);
    }
    for (const typed of block.split('\n').filter(line => line.startsWith(PROMPT)))
      lines.push(typed, await outputOf(typed.slice(PROMPT.length)));
    if (basename(path, '.md') === SAMPLE)
      await writeFile('docs/sample-report.html', `${await onHeadNode('quorate report last --format html')}\n`);
  } finally {
    await lab('down');
  }
  const comment = `<!-- transcript of quorate ${manifest.version}: ${preparation} -->`;
  const recorded = [comment, '```console', ...lines, '```'].join('\n');
  await writeFile(
    path,
    (await readFile(path, 'utf8')).replace(BLOCK, () => recorded),
  );
  console.log(`recorded ${path}`);
}

const named = process.argv.slice(2);
const pages = PAGES.filter(path => named.length === 0 || named.includes(basename(path, '.md')));
if (pages.length < named.length) throw new Error(`only these pages have a transcript: ${PAGES.join(', ')}`);
for (const path of pages) await record(path);
