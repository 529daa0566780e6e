import type { Risk } from '../../src/core/guard.ts';
import type { Host, Out, RunOptions } from '../../src/core/host.ts';
import type { Store } from '../../src/lab/standin/store.ts';
import { runCmsh } from '../../src/memory-cluster/commands/cmsh.ts';
import type { ModuleCase } from '../../src/sdk/testing/module-case.ts';
import { scriptedHost } from '../../src/sdk/testing/scripted-host.ts';

/** A head node whose `cmsh` is the practice cluster's, run in this process on `store`; it answers nothing else. */
export function cmshHost(store: Store, assumed: readonly Risk[] = []): { host: Host; scripts: string[] } {
  const scene: ModuleCase = {
    name: 'cmsh',
    params: {},
    hosts: { headnode: {} },
    assumed,
    check: assumed.length > 0,
    expect: {},
  };
  const scripts: string[] = [];
  const execute = async (argv: readonly string[], options: RunOptions): Promise<Out> => {
    if (argv[0] === 'test') return { code: 1, stdout: '', stderr: '', durationMs: 1 };
    scripts.push(options.input ?? '');
    return runCmsh(store, argv.slice(1), options.input ?? '');
  };
  const { host } = scriptedHost(scene);
  return {
    host: { ...host, read: command => execute(command.argv, command), run: (argv, o = {}) => execute(argv, o) },
    scripts,
  };
}
