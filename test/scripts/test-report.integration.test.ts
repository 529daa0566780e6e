// Tests how `npm test` handles real vitest reports of suites whose practice cluster does not start.
import { mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { failuresIn, readReport, retriedStarts } from '../../scripts/test-report.ts';
import { projectRoot } from '../support/lab.ts';

/** A suite as `withLab` makes it. Its cluster fails to start `failedStarts` times, and its test fails only the first time that it runs. */
const suiteText = (failedStarts: number, firstValue: number): string => `
import { beforeAll, describe, expect, test } from 'vitest';
import { startLab } from ${JSON.stringify(join(projectRoot, 'test/support/start-lab.ts'))};
let [starts, value] = [0, ${firstValue}];
const lab = async verb => ({ exitCode: verb === 'up' && (starts += 1) <= ${failedStarts} ? 4 : 0, stdout: '', stderr: 'no ssh' });
describe('on a lab', () => {
  beforeAll(() => startLab({ name: 'lab-${failedStarts}-${firstValue}', lab }, []));
  test('works', () => {
    const seen = value;
    value = 0;
    expect(seen).toBe(0);
  });
});`;

test('a failed suite is retried only if its practice cluster did not start', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-report-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  await symlink(join(projectRoot, 'node_modules'), join(folder, 'node_modules'));
  const suites = {
    'late-start': suiteText(1, 0),
    'late-start-and-failure': suiteText(1, 5),
    'failure-once': suiteText(0, 5),
    'no-start': suiteText(2, 0),
  };
  for (const [name, text] of Object.entries(suites)) await writeFile(join(folder, `${name}.test.mjs`), text);
  const words = ['run', '--no-cache', '--reporter=default', '--reporter=json', '--outputFile.json=report.json'];
  const { all } = await execa(join(projectRoot, 'node_modules/.bin/vitest'), words, {
    cwd: folder,
    reject: false,
    all: true,
  });

  const report = readReport(JSON.parse(await readFile(join(folder, 'report.json'), 'utf8')), folder);
  expect(report.tests.map(({ file, status }) => `${file} ${status}`).sort()).toEqual([
    'failure-once.test.mjs failed',
    'late-start-and-failure.test.mjs failed',
    'late-start.test.mjs passed',
    'no-start.test.mjs failed',
    'no-start.test.mjs skipped',
  ]);
  expect(failuresIn(report).map(({ text }) => text)).not.toContain('');
  expect(retriedStarts(all).toSorted()).toEqual(['lab-1-0: no ssh', 'lab-1-5: no ssh', 'lab-2-0: no ssh']);
});
