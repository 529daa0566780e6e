// Keeps a tested playbook away from this machine. It can read files here, but it starts no program, sends no request
// and writes no file. Only the user's own code runs: custom modules, and filter and test plugins.
import { resolve } from 'node:path';
import { digest } from '../core/digest.ts';
import { Failure } from '../core/failure.ts';
import type { Module } from '../core/module.ts';
import type { Machine } from '../core/template.ts';
import type { Io } from '../io/io.ts';
import type { FileReadOptions } from '../io/io-parts.ts';
import type { FindModule } from '../language/analysis/modules/custom-modules.ts';
import { stubbedModule, testedModule } from '../playbook-tests/memory/modules.ts';
import type { Stubs } from '../playbook-tests/memory/stubs.ts';
import { withAnsibleModules } from '../project/ansible/modules.ts';

/** Canned output for the commands that supply a template's metadata: host, owner and date. */
const ABOUT_TEMPLATES = [
  [/^uname -n$/, 'headnode'],
  [/^stat -Lc '?%U'? -- /, 'root'],
  [/^date -r /, '2030-01-01 00:00:00'],
] as const;

export interface Sandboxed {
  readonly io: Io;
  /**
   * Begins a trial on a cluster with this clock. Each trial gets the same random numbers, so that it can be repeated.
   */
  reset(clock: Io['clock']): void;
  /** True once a playbook that was read uses a module or plugin of Ansible. */
  needsAnsible(): boolean;
}

export function sandboxed(outer: Io, answers: Stubs): Sandboxed {
  const savedFiles = new Map<string, string>();
  let [draws, clock] = [0, outer.clock];
  let needsAnsible = false;
  const noteAnsible = (): void => {
    needsAnsible = true;
  };
  const random = (bytes: number): string => {
    draws += 1;
    return digest('sha256', `${draws}`)
      .toString('hex')
      .repeat(bytes)
      .slice(0, 2 * bytes);
  };
  const machine = (real: Machine): Machine => ({
    // Each property is listed explicitly, so that a new one does not enter the sandbox unnoticed.
    managedText: real.managedText,
    mergesMaps: real.mergesMaps === true,
    env: real.env,
    look: real.look,
    glob: real.glob,
    openVault: real.openVault,
    wasEncrypted: real.wasEncrypted,
    seed: 'test',
    now: () => clock.now(),
    secretBytes: count => Buffer.from(random(count), 'hex'),
    text: paths => paths.map(path => savedFiles.get(resolve(outer.cwd, path))).find(Boolean) ?? real.text(paths),
    save: (path, text) => void savedFiles.set(resolve(outer.cwd, path), text),
    run: command => outputOf(command, answers),
    fetch: url => String(answers.forLookup('url', url)),
    plugin: call =>
      call.kind === 'lookup' ? answers.forLookup(call.name, call.positional.map(String).join(' ')) : real.plugin(call),
  });
  const io: Io = {
    ...outer,
    random,
    sandbox: { machine, reading: real => readingIn(outer, real, answers, noteAnsible) },
  };
  return {
    io,
    needsAnsible: () => needsAnsible,
    reset(ofCluster) {
      [draws, clock] = [0, ofCluster];
      savedFiles.clear();
      answers.reset();
    },
  };
}

function outputOf(command: string, answers: Stubs): string {
  const answer = answers.forCommand('headnode', [command]);
  if (answer?.rc) throw new Failure('evaluation-failed', `the command of \`pipe\` failed: ${answer.stderr ?? ''}`);
  if (answer) return answer.stdout ?? '';
  const [, output] = ABOUT_TEMPLATES.find(([pattern]) => pattern.test(command)) ?? [];
  return output ?? answers.fail(`\`${command}\` in a lookup`, { command, stdout: '' });
}

function readingIn(io: Io, real: FileReadOptions, answers: Stubs, noteAnsible: () => void): FileReadOptions {
  const adapted = (module: Module): Module => testedModule(module, answers);
  const findCustom: FindModule = async (...question) => {
    const found = await real.findReplacement?.(...question);
    return found && !('why' in found) ? adapted(found) : found;
  };
  // As in lint, Ansible's modules are known by their names and parameters, and ansible-core is not started.
  const findOfAnsible = withAnsibleModules(io, async () => undefined);
  const findModule: FindModule = async (name, ...place) => {
    if (name === 'ansible.builtin.setup') noteAnsible();
    if (name === 'ansible.builtin.setup' && !answers.hasModule(name))
      return { why: 'a test has only the facts of quorate', hint: 'add an answer with `module: setup` to the test' };
    const custom = await findCustom(name, ...place);
    if (custom) return custom;
    const found = await findOfAnsible(name, ...place);
    if (!found || 'why' in found) return found;
    noteAnsible();
    return stubbedModule(found);
  };
  return {
    ...real,
    modules: new Map([...real.modules].map(([name, module]) => [name, adapted(module)])),
    findModule,
    findReplacement: findCustom,
    knowsPlugin(plugin, file) {
      noteAnsible();
      // Assume that every lookup exists, because asking Ansible would execute the plugin's file.
      return plugin.kind === 'lookup' || (real.knowsPlugin?.(plugin, file) ?? false);
    },
  };
}
