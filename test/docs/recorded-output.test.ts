import { expect, test } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import { pages, textOf } from './pages.ts';

const transcripts = pages.filter(page => /^<!-- transcript/m.test(textOf(page)));

test.each(['docs/run.svg', 'docs/sample-report.html', ...transcripts])('%s shows the present version', path => {
  const versions = new Set(textOf(path).match(/(?<=quorate )\d+\.\d+\.\d+/g));

  expect([...versions], 'record it again with: npm run transcripts').toEqual([manifest.version]);
});
