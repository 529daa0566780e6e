// `npm run transcripts -- [SCENARIO…]` types the commands of docs/operate/scenarios on the practice cluster, and writes their output
// into the pages. The comment above a block has the commands of `quorate lab` that prepare its cluster.
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { execa } from 'execa';
import manifest from '../package.json' with { type: 'json' };

const FOLDER = 'docs/operate/scenarios';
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

async function record(scenario: string): Promise<void> {
  const path = `${FOLDER}/${scenario}.md`;
  const [, preparation, block] = BLOCK.exec(await readFile(path, 'utf8')) ?? [];
  if (preparation === undefined || block === undefined) throw new Error(`${path} has no transcript`);
  const lines: string[] = [];
  try {
    for (const step of preparation.split('; ')) {
      const [command = '', ...words] = step.split(' ');
      await lab(command, ...words);
    }
    for (const typed of block.split('\n').filter(line => line.startsWith(PROMPT)))
      lines.push(typed, await onHeadNode(typed.slice(PROMPT.length)));
    if (scenario === SAMPLE)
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
const scenarios = named.length > 0 ? named : (await readdir(FOLDER)).map(file => basename(file, '.md'));
for (const scenario of scenarios) await record(scenario);
