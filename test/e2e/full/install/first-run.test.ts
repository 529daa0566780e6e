// What a new user sees first: the main job in a pseudo-terminal of 80 × 24, and the demo without a terminal.
import { rm } from 'node:fs/promises';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { registerLab } from '../../../../scripts/jobs/labs.ts';
import { homeWithCheckout, optionsIn, scripts } from '../../../support/checkout.ts';
import { describeOnLab, projectRoot, quorate, withLab } from '../../../support/lab.ts';
import { FakeTerminal } from '../../../support/screen.ts';
import { Terminal } from '../../../support/terminal.ts';

/** The lines that are on the screen after this was printed. None may be so long that the terminal breaks it. */
function screenAfter(printed: string): string {
  const terminal = new FakeTerminal();
  terminal.write(printed);
  const lines = terminal.text.split('\n');
  expect(lines.filter(line => [...line].length > 80)).toEqual([]);
  return lines.slice(-24).join('\n');
}

describeOnLab('the main job in a terminal of 80 × 24', () => {
  const lab = withLab('e2e-small', '--nodes', '3', '--members', '1');

  test('fits on the screen at the confirmation prompt and at the end', async () => {
    const person = new Terminal(lab.name, 'headnode', 'columns 80 rows 24');
    try {
      await person.type('export NO_COLOR=1');
      person.answer('quorate run extend-to-three -e nodes=node001..node003');
      const asking = await person.waitFor(text => text.includes('Type yes or no:'), 'the prompt', 120_000);
      expect(screenAfter(asking)).toMatch(
        /^extend-to-three [\s\S]*Planned changes[\s\S]*now: node001[\s\S]*^ 1\. [\s\S]*these 11 steps/m,
      );
      person.answer('yes');
      const ending = await person.waitFor(text => /after .*\n[\s\S]*\]# $/.test(text), 'the end', 500_000);
      expect(screenAfter(asking + ending)).toMatch(
        /Check the cluster[\s\S]*Add node002[\s\S]*Add node003[\s\S]*Verify[\s\S]*^done after/m,
      );
    } finally {
      person.close();
    }
  });
});

describeOnLab('the demo', () => {
  test('prints fewer than 80 lines without a terminal', async () => {
    registerLab('demo');
    try {
      const { all } = await execa('npm', ['start'], { cwd: projectRoot, all: true, stdin: 'ignore' });
      expect(all).toContain('3 voters, 0 learners');
      expect(all.split('\n').length, all).toBeLessThan(80);
    } finally {
      await quorate(['demo', '--down']);
    }
  });
});

describe('as the root of a container without capabilities', () => {
  test.runIf(process.getuid?.() === 0)(
    'npm start explains its fallback in one line, and runs etcd as local processes',
    async ({ onTestFinished }) => {
      const home = await homeWithCheckout();
      const confined = (...argv: string[]) =>
        execa('setpriv', ['--bounding-set=-all', '--inh-caps=-all', '--no-new-privs', ...argv], optionsIn(home));
      onTestFinished(async () => {
        await confined('bin/quorate', 'demo', '--down', '--platform', 'local');
        await rm(home, { recursive: true, force: true });
      });
      const { exitCode, all } = await confined('sh', '-c', scripts.start);
      expect(exitCode, all).toBe(0);
      expect(all).toMatch(
        /^demo: the practice cluster needs the capabilities .*; running etcd as local processes instead$/m,
      );
      expect(all).toContain('none of them lost');
    },
  );
});
