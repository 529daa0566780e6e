// A site that is slow in all four ways. The test spends nearly all of its time asleep.
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { describeOnLab, succeeded, withLab } from '../../../support/lab.ts';

const LONGEST_MS = 40 * 60_000;

describeOnLab('a site with slow shells, cmsh, starts and storage', () => {
  const site = ['--site', 'slow-shell,slow-cmsh,slow-start,slow-storage'];
  const lab = withLab('e2e-slow', '--nodes', '4', '--members', '3', ...site);
  // The lab's own `exec` would give up after ten minutes.
  const quorate = (line: string) =>
    execa('bin/quorate', ['lab', 'exec', '--name', lab.name, 'headnode', '--', 'quorate', ...line.split(' ')], {
      reject: false,
      stdin: 'ignore',
      all: true,
    });

  test('has a dead member replaced, with the default limits and without --allow', { timeout: LONGEST_MS }, async () => {
    succeeded(await lab.lab('fault', 'power-off', 'node003'));
    const before = await quorate('status');
    expect(before.stdout).toMatch(/^clients can read and write/);
    expect(before.stdout).toContain('quorate run replace-failed-member -e node=node003 -e replacement=node004');

    const run = await quorate('run replace-failed-member -e node=node003 -e replacement=node004 --yes');
    expect(run.exitCode, run.all).toBe(0);
    expect(run.all).toContain('etcd is still starting on');

    const after = await quorate('status');
    expect(after.stdout).toMatch(/^clients can read and write; 1 of 3 voters may fail/);
  });
});
