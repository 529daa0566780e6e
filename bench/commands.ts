// Counts the commands of one `rotate-authority` on three members in memory. The floor is the number of different ones.
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { printHead, printRow, ratio } from './compare-times.ts';
import { versions } from './procedures/contenders.ts';

export async function countCommands(): Promise<void> {
  printHead('`rotate-authority` by', 'different commands', 'commands', 'times the floor');
  for (const { name, root } of versions) {
    const load = (path: string) => import(pathToFileURL(resolve(root, path)).href);
    const { memoryCluster }: typeof import('../src/memory-cluster/cluster.ts') = await load(
      'src/memory-cluster/cluster.ts',
    );
    const { runOn }: typeof import('../test/support/memory-cluster/runs.ts') = await load(
      'test/support/memory-cluster/runs.ts',
    );
    const { commands, error } = await runOn(
      await memoryCluster({ platform: 'systemd', voters: 3 }),
      'rotate-authority',
    );
    if (error) throw new Error(error.message);
    const different = new Set(commands).size;
    printRow(name, different, commands.length, ratio(commands.length, different));
  }
}
