import type { CommandResult } from '../../../src/lab/machine.ts';
import { leadingServer } from '../../../src/memory-cluster/by-hand.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { memoryStage as basicStage, type RunOn } from '../../../src/stage/memory-stage.ts';
import type { RunOutcome } from '../../../src/stage/stage.ts';
import { configuredNodes } from '../memory-cluster/configured.ts';
import { statusOn } from '../memory-cluster/status.ts';
import type { Stage } from './stage.ts';

export function memoryStage(cluster: MemoryCluster, runOn: RunOn): Stage {
  const stage = basicStage(cluster, runOn);
  const { run, exec, etcdctl } = stage;

  async function type(command: string): Promise<RunOutcome> {
    const [, playbook] = /^quorate run (\S+)/.exec(command) ?? [];
    if (playbook !== undefined) {
      const inputs = [...command.matchAll(/-e (\w+)=(\S+)/g)].map(([, name, value]) => [name, value]);
      const allow = [...command.matchAll(/--allow (\S+)/g)].map(([, risk = '']) => risk);
      return await run(playbook, Object.fromEntries(inputs), allow);
    }
    for (const part of command.split(/ && (?=ssh |cmsh )/)) {
      const { exitCode, stderr } = await typeInShell(part);
      if (exitCode !== 0) return { exitCode, said: stderr };
    }
    return { exitCode: 0, said: '' };
  }

  /** Runs a typed command line. The model has no shell, so only the program and its plain arguments are extracted. */
  function typeInShell(command: string): Promise<CommandResult> {
    const [, cmsh] = /^cmsh -c '(.*)'$/.exec(command) ?? [];
    if (cmsh !== undefined) return exec('headnode', ['cmsh', '-q', '-c', cmsh]);
    const [, host = 'headnode', line = command] = /^ssh (\w+) (.*)$/.exec(command) ?? [];
    const [, request] = /etcdctl (?:--\S+ )*([\w /]+)/.exec(line) ?? [];
    if (request === undefined) return exec(host, line.split(' '));
    const asked = cluster.machine(host).server ? host : leadingServer(cluster).host.name;
    return etcdctl(asked, request.trim().split(' '));
  }

  return {
    ...stage,
    noise: [],
    status: () => statusOn(cluster),
    type,
    configured: async () => configuredNodes(cluster),
    async launchOf(node) {
      const { argv, environment } = cluster.machine(node).etcdLaunch;
      return [...argv, ...[...environment].map(pair => pair.join('='))].join('\n');
    },
    async checkWrites() {
      cluster.isClientWriting = false;
      const databases = cluster.healthyVoters.map(({ data }) => data.database);
      const lost = cluster.acknowledged.filter(key => databases.some(({ keys }) => !keys.has(key)));
      const contents = new Set(databases.map(({ keys, flaw }) => JSON.stringify([flaw, ...keys.keys()])));
      return { acknowledged: cluster.acknowledged.length, lost: lost.length, hashesEqual: contents.size === 1 };
    },
  };
}
