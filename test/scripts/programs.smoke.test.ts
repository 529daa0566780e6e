// A test can start only the programs that scripts/programs.ts declares for its step.
import { existsSync } from 'node:fs';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';

// Every Debian has apt-get. It is not an essential program, and this step does not declare it.
describe.runIf(existsSync('/usr/bin/apt-get'))('on Debian', () => {
  test('an undeclared program cannot be started, although this machine has it', async () => {
    await expect(execa('apt-get', ['--version'])).rejects.toMatchObject({ code: 'ENOENT' });
  });

  test('a shell script cannot start an undeclared program either', async () => {
    await expect(execa('sh', ['-c', 'apt-get --version'])).rejects.toMatchObject({ exitCode: 127 });
  });

  test("Debian's essential programs can be started", async () => {
    const { stdout } = await execa('sh', ['-c', "echo a b | sed s/b/c/ | awk '{ print $2 }'"]);
    expect(stdout).toBe('c');
  });
});
