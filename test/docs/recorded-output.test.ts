import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };

const recordings = [
  { path: 'docs/run.svg', command: 'node scripts/picture.ts' },
  { path: 'docs/sample-report.html', command: 'npm run transcripts' },
  { path: 'docs/operate/lost-quorum.md', command: 'npm run transcripts' },
  ...globSync('docs/operate/scenarios/*.md').map(path => ({ path, command: 'npm run transcripts' })),
];

test.each(recordings)('$path shows the output of the present version', ({ path, command }) => {
  const versions = new Set(readFileSync(path, 'utf8').match(/(?<=quorate )\d+\.\d+\.\d+/g));

  expect([...versions], `record it again with: ${command}`).toEqual([manifest.version]);
});
