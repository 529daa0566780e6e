import type { Risk } from '../../src/core/guard.ts';
import type { Host, Out, RunOptions } from '../../src/core/host.ts';
import { runCmsh } from '../../src/memory-cluster/commands/cmsh.ts';
import type { memoryStore } from '../../src/memory-cluster/platforms/bcm-store.ts';
import type { ModuleCase } from '../../src/sdk/testing/module-case.ts';
import { type Recording, scriptedHost } from '../../src/sdk/testing/scripted-host.ts';

/**
 * A head node whose `cmsh` is the practice cluster's, run in this process on `store`; it answers nothing else. `site` can
 * add scripted nodes, whose commands are in the `recording`.
 */
export function cmshHost(
  store: ReturnType<typeof memoryStore>,
  assumed: readonly Risk[] = [],
  site: Pick<ModuleCase, 'hosts' | 'groups' | 'diff'> = {},
): { host: Host; scripts: string[]; recording: Recording } {
  const scene: ModuleCase = {
    ...site,
    name: 'cmsh',
    params: {},
    hosts: { headnode: {}, ...site.hosts },
    assumed,
    check: assumed.length > 0,
    expect: {},
  };
  // cmsh does not modify the state that it loads, and copying it for each command would take most of a test's time.
  const withoutCopies = { ...store, load: async () => store.state };
  const scripts: string[] = [];
  const execute = async (argv: readonly string[], options: RunOptions): Promise<Out> => {
    if (argv[0] === 'test') return { code: 1, stdout: '', stderr: '', durationMs: 1 };
    scripts.push(options.input ?? '');
    return runCmsh(withoutCopies, argv.slice(1), options.input ?? '');
  };
  const { host, recording } = scriptedHost(scene);
  return {
    host: { ...host, read: command => execute(command.argv, command), run: (argv, o = {}) => execute(argv, o) },
    scripts,
    recording,
  };
}
