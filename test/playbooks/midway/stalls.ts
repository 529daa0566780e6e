// The things that a run uses, each of which can stall for a minute.
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { connectWithDelays, type Delays } from '../../support/memory-cluster/delays.ts';

type Affects = (host: string, line: string, cluster: MemoryCluster) => boolean;

/** Returns a fault for one trial. It holds up the commands or the logins that it affects, from the moment it is set. */
export function stallOf(kind: keyof Delays, affects: Affects, seconds = 60) {
  let leftMs = (_host: string, _line: string): number => 0;
  return {
    connect: connectWithDelays(
      kind === 'loginMs'
        ? { loginMs: host => leftMs(host, '') }
        : { commandMs: (host, { argv }) => leftMs(host, argv.join(' ')) },
    ),
    set(cluster: MemoryCluster): undefined {
      const untilMs = cluster.clock.now() + seconds * 1000;
      leftMs = (host, line) => (affects(host, line, cluster) ? untilMs - cluster.clock.now() : 0);
    },
  };
}

/** Returns a fault with which one write of the journal takes a minute. */
export const stalledJournal = () => ({ set: (cluster: MemoryCluster) => cluster.clock.skip(60_000) });

/** Returns a fault with which the user takes an hour for each answer, and notes whether etcd took writes meanwhile. */
export function pauseAtEachQuestion() {
  const wasWritable: boolean[] = [];
  const prompts = (cluster: MemoryCluster) => ({
    ask: async () => true,
    step: {
      async ask() {
        wasWritable.push(cluster.healthyVoters.length > 0);
        await cluster.pass(60);
        cluster.clock.skip(3_540_000);
        return 'yes';
      },
      review: async () => {},
    },
  });
  return { wasWritable, prompts };
}

export function stallsFor({ site, nodes }): readonly (readonly [string, keyof Delays, Affects])[] {
  return [
    ['etcdctl', 'commandMs', (_, line) => line.includes('etcdctl')],
    ['the storage', 'commandMs', (_, line, { platform }) => line.includes(platform.backupDirectory)],
    ...(site.platform === 'bcm' ? [['cmsh', 'commandMs', (_, line) => /^\S*cmsh /.test(line)]] : []),
    ...nodes.flatMap(node => [
      [`every login to ${node}`, 'loginMs', host => host === node],
      [`every command on ${node}`, 'commandMs', host => host === node],
    ]),
  ];
}
