// Lets a test answer single commands in the place of the in-memory cluster.
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { etcdctl } from '../../../src/memory-cluster/commands/etcdctl.ts';
import { curl } from '../../../src/memory-cluster/commands/network.ts';
import type { Exit } from '../../../src/memory-cluster/commands/program.ts';
import { journalctl } from '../../../src/memory-cluster/commands/systemd.ts';
import type { Event } from '../guards/in-memory.ts';

const PROGRAMS = { etcdctl, curl, journalctl };

/** `run` carries the command out, and returns what it prints. */
export type Reply = (run: () => Promise<string>, cluster: MemoryCluster) => Promise<Exit | string> | Exit | string;

/** Replies to the commands whose line fits the pattern. */
export const replying =
  (pattern: RegExp, reply: Reply): Event =>
  cluster => {
    const { platform } = cluster;
    const findCommand = (argv: readonly string[], machine) => {
      const program = PROGRAMS[argv[0].replace(/.*\//, '')];
      if (!program || !pattern.test(argv.join(' '))) return platform.findCommand?.(argv, machine);
      return (words, shell) =>
        reply(async () => {
          const result = await program(words, shell);
          return result.stdout ?? result;
        }, cluster);
    };
    Object.assign(cluster, { platform: { ...platform, findCommand } });
  };

/** Replaces a part of what a command prints. */
export const editing = (pattern: RegExp, from: RegExp, to: string): Event =>
  replying(pattern, async run => (await run()).replace(from, to));

/** Returns the commands that contain these words, each as the last digits of the nodes to which it was sent. */
export const recipientsOf = (words: string, commands: readonly string[]): readonly string[] =>
  commands
    .filter(command => command.includes(` ${words}`))
    .map(command =>
      [...command.matchAll(/0\.(\d):2379/g)]
        .map(([, digit]) => digit)
        .toSorted()
        .join(),
    );
