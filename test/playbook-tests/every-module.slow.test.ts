// Every built-in module can be used in a test. The tasks are those of the modules' own cases.
import { describe, expect, test } from 'vitest';
import type { Module } from '../../src/core/module.ts';
import { modules } from '../../src/modules/index.ts';
import type { WrittenStub } from '../../src/playbook-tests/schema.ts';
import type { ModuleCase } from '../../src/sdk/testing/module-case.ts';
import { playOf, printedAnswers, project } from './project.ts';

const INNER_WORDS =
  /defect|internal error|only look|\(none\)|\((?:is )?answered\)|\(typed\)|in-memory cluster (?:lacks|cannot)|Cannot read prop/;

const LOCAL_FILES: Readonly<Record<string, ModuleCase['params']>> = {
  etcd_schedule_install: { script: 'file', offsite_script: 'file' },
  script: { cmd: 'file' },
  template: { src: 'file' },
};

/** Returns one set of parameters for each form of the module: each combination of names, and each `state`. */
async function formsOf({ name }: Module): Promise<readonly ModuleCase['params'][]> {
  const { cases }: { cases: readonly ModuleCase[] } = await import(`../cases/modules/${name}.ts`);
  const succeeding = cases.filter(({ expect }) => !expect.failure && !expect.lint);
  const chosen = (succeeding.length > 0 ? succeeding : cases).map(({ params }) => ({
    ...params,
    ...LOCAL_FILES[name],
  }));
  // quorate itself sets the `content` of a template.
  const written = name === 'template' ? chosen.map(({ content: _, ...params }) => params) : chosen;
  return [...new Map(written.map(params => [`${Object.keys(params).sort()} ${params.state}`, params])).values()];
}

function platformFor({ name }: Module): string {
  if (/kubeadm|pod/.test(name)) return 'kubeadm';
  return /^etcd_(?:unit|stop_units|issue_certificates)$/.test(name) ? 'systemd' : 'bcm';
}

/** Returns the output of a test of these tasks, each in a playbook of its own. */
async function outputOf(module: Module, forms: readonly object[], answers: readonly WrittenStub[]): Promise<string> {
  const host = module.name.startsWith('cmsh') ? 'headnode' : 'node001';
  const playbooks = forms.map((params, i) => [`${i}.yml`, playOf(host, JSON.stringify({ [module.name]: params }))]);
  const given = { platform: platformFor(module), spare: 2 };
  const tests = playbooks.map(([playbook]) => ({ name: playbook, given, run: { playbook }, answers }));
  const here = await project({ ...Object.fromEntries(playbooks), file: 'text', 'a.test.yml': JSON.stringify(tests) });
  return (await here.quorate('test', 'a.test.yml')).said;
}

describe.each(modules.filter(({ kind }) => kind !== 'control'))('$name', async module => {
  const forms = await formsOf(module);

  test('asks only for stubs that are phrased in terms of the task', async () => {
    const output = await outputOf(module, forms, []);
    expect(output).toContain(`${forms.length} test`);
    expect(output).not.toMatch(INNER_WORDS);
    const written = JSON.stringify(forms);
    const isOfTask = ({ module: name, command = '' }: WrittenStub): boolean =>
      name === module.name || written.includes(`${/[\w./-]+/.exec(command)}`);
    expect(
      output
        .split('✘')
        .flatMap(printedAnswers)
        .filter(answer => !isOfTask(answer)),
    ).toEqual([]);
  });

  test('can be stubbed', async () => {
    const output = await outputOf(module, forms.slice(0, 1), [{ module: module.name }]);
    expect(output).not.toMatch(INNER_WORDS);
    // The guards still judge a stubbed action.
    expect(output).toMatch(new RegExp(`answered: the module ${module.name}|was refused`));
  });
});
