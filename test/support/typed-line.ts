import type { MemoryCluster } from '../../src/memory-cluster/cluster.ts';
import type { Exit } from '../../src/memory-cluster/commands/program.ts';
import { RunProcess } from '../../src/memory-cluster/process.ts';
import { runTyped } from '../../src/memory-cluster/typed/shell.ts';

interface Typing {
  readonly input?: string | undefined;
  readonly environment?: Readonly<Record<string, string>>;
}

/** Runs a command line on an in-memory host, as an administrator would. Throws if the host does not know it. */
export async function typeLine(cluster: MemoryCluster, host: string, line: string, typing: Typing = {}): Promise<Exit> {
  const { input = '', environment = {} } = typing;
  const argv = ['sh', '-c', line];
  const job = { id: 'typed', argv, input, environment, signal: new AbortController().signal };
  const exit = runTyped({ cluster, machine: cluster.machine(host), job, answer: async () => undefined }, argv);
  await new RunProcess(cluster).until(exit);
  return await exit;
}
