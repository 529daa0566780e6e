// A message or a hint may be reworded in any release. That must not change what lint reports, nor its exit code.
import { expect, onTestFinished, test, vi } from 'vitest';
import { Findings } from '../../src/language/syntax/findings.ts';
import { type Files, playbook, project } from '../support/lint-project.ts';

function rewordAllFindings() {
  const { report } = Findings.prototype;
  const reworded = (text: string): string => Buffer.from(text).toString('hex');
  const spy = vi.spyOn(Findings.prototype, 'report').mockImplementation(function (...all) {
    report.call(
      this,
      ...all.map(one => ({ ...one, message: reworded(one.message), hint: one.hint && reworded(one.hint) })),
    );
  });
  onTestFinished(() => spy.mockRestore());
  return spy;
}

test.each<[string, Files, number]>([
  ['a misspelt module', playbook('', 'debgu:'), 3],
  ['a misspelt filter', playbook('', 'debug: { msg: "{{ [] | lenght }}" }'), 3],
  ['a test that is used as a filter', playbook('', 'debug: { msg: "{{ 1 | even }}" }'), 3],
  ['a misspelt variable', playbook('', '{ ping: , register: answered }', 'debug: { msg: "{{ answred }}" }'), 3],
  ['a misspelt choice', playbook('', 'file: { path: /a, state: diretcory }'), 3],
  ['an unknown state', playbook('', 'apt: { name: a, state: installed }'), 3],
  ['an unknown action of `meta`', playbook('', 'meta: nothing'), 3],
  ['a task that is a string', playbook('', 'ping'), 3],
  ['a list in the place of a string', playbook('', 'file: { path: [a, b] }'), 0],
  ['a file of the machine', playbook('', 'copy: { src: /nowhere/motd, dest: /a }'), 0],
  ['suppressed braces', playbook('', '{ ping: , when: "{{ 1 == 1 }}" } # noqa: no-jinja-when'), 0],
  ['a suppressed `run_once`', playbook('strategy: free', '{ ping: , run_once: true } # noqa: run-once[task]'), 0],
  ['a suppressed mode', playbook('', 'file: { path: /a, mode: 644 } # noqa: risky-octal'), 0],
])('%s is judged alike in other words', async (_, files, exitCode) => {
  const { lint } = await project({ 'ansible.cfg': '', ...files });
  const usual = await lint('.');
  expect(usual.exitCode).toBe(exitCode);
  const spy = rewordAllFindings();
  expect(await lint('.')).toEqual(usual);
  expect(spy).toHaveBeenCalled();
});
