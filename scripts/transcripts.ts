// `npm run transcripts` records the manual's transcripts, the README's picture and the sample report. It needs root and
// tmux. The stand-in keeps the delays of the vendor's article, so that the waits and limits are those that a user sees.
import { globSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import manifest from '../package.json' with { type: 'json' };
import { drawScreen } from './transcripts/picture.ts';
import {
  extendToThree,
  failReplacement,
  loseOneNode,
  loseQuorum,
  type Transcripts,
  useHealthyCluster,
} from './transcripts/scenes.ts';
import { lab } from './transcripts/terminal.ts';

const VERSION = `quorate ${manifest.version}`;
const pages = globSync('docs/*.md');

/** Replaces the block of code below the comment `<!-- transcript: NAME -->`, and adds the version to that comment. */
async function writeTranscript(name: string, screen: string): Promise<void> {
  const block = new RegExp(`^<!-- transcript[^:\n]*: ${name} -->\n\`{3}console\n.*?^\`{3}$`, 'ms');
  const recorded = [`<!-- transcript of ${VERSION}: ${name} -->`, '```console', screen, '```'].join('\n');
  for (const path of pages) {
    const page = await readFile(path, 'utf8');
    if (!block.test(page)) continue;
    const updated = page.replace(block, () => recorded);
    await writeFile(path, updated);
    console.log(`recorded ${name} in ${path}`);
    return;
  }
  throw new Error(`no page has the transcript ${name}`);
}

async function writeTranscripts(transcripts: Transcripts): Promise<void> {
  for (const [name, screen] of Object.entries(transcripts)) await writeTranscript(name, screen);
}

// An interrupted recording leaves its cluster behind.
await lab('down');
try {
  await lab('up', '--nodes', '5', '--members', '1', '--etcd', '3.5', '--realtime');
  const { transcripts, withColours, report } = await extendToThree();
  await writeFile('docs/run.svg', drawScreen(withColours, `The output of ${VERSION} on the practice cluster`));
  await writeFile('docs/sample-report.html', `${report}\n`);
  await writeTranscripts(transcripts);
  for (const scene of [useHealthyCluster, loseOneNode, loseQuorum]) await writeTranscripts(await scene());
  await lab('down');
  await lab('up', '--nodes', '4', '--members', '3', '--etcd', '3.5', '--realtime');
  await writeTranscripts(await failReplacement());
} finally {
  await lab('down');
}
