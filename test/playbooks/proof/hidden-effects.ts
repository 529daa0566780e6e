// Gives the hosts of an in-memory cluster a script whose effect quorate cannot read from its text.
import { FOLLOW_PATHS } from '../../../src/host/scripts/follow-paths.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { followPaths } from '../../../src/memory-cluster/commands/network.ts';
import type { Program } from '../../../src/memory-cluster/commands/program.ts';
import type { Machine } from '../../../src/memory-cluster/machine.ts';

export const EFFECTS = [
  'harmless',
  'blocks-peers',
  'blocks-clients',
  'blocks-outgoing',
  'stops',
  'tiny-quota',
] as const;
export type Effect = (typeof EFFECTS)[number];

/** The script. Its argument is an effect, or `revert`. */
export const TUNE = '/opt/site/tune';

export interface HiddenEffects {
  /** The effect that is in force on each host. */
  readonly inForce: Map<string, Effect>;
  /** The hosts on which the script has run, in order. */
  readonly ranOn: string[];
  /** The number of times that connections were tested from a host. */
  probes: number;
  hasCurl: boolean;
  apply(host: string, effect: Effect): void;
  revert(host: string): void;
}

/** The firewall rules block only new connections, so the members go on serving over those that are open. */
export function withHiddenEffects(cluster: MemoryCluster): HiddenEffects {
  const quotas = new Map<string, number>();
  const setQuota = ({ server }: Machine, quotaBytes: number) =>
    server && Object.assign(server.settings, { quotaBytes });
  const effects: HiddenEffects = {
    inForce: new Map(),
    ranOn: [],
    probes: 0,
    hasCurl: true,
    apply(host, effect) {
      const machine = cluster.machine(host);
      if (effect === 'harmless' && effects.inForce.has(host)) return;
      if (!effects.inForce.has(host)) quotas.set(host, machine.server?.settings.quotaBytes ?? 0);
      effects.inForce.set(host, effect);
      // A platform would start etcd again, unless it cannot run.
      if (effect === 'stops') Object.assign(machine, { isFull: true }).stop();
      if (effect === 'tiny-quota') setQuota(machine, 8);
    },
    revert(host) {
      const machine = cluster.machine(host);
      if (effects.inForce.get(host) === 'stops') Object.assign(machine, { isFull: false }).start();
      if (effects.inForce.get(host) === 'tiny-quota') setQuota(machine, quotas.get(host) ?? 0);
      effects.inForce.delete(host);
    },
  };

  const tune: Program = ([word], { machine }) => {
    if (word === 'revert') effects.revert(machine.name);
    else {
      effects.ranOn.push(machine.name);
      effects.apply(machine.name, word as Effect);
    }
    return '';
  };

  const isBlocked = (from: Machine, url: string): boolean => {
    if (url === 'files') return false;
    const { hostname, port } = new URL(url);
    const target = cluster.findMachine(hostname);
    if (!target || target === from) return false;
    if (port === '2380' && effects.inForce.get(from.name) === 'blocks-outgoing') return true;
    return effects.inForce.get(target.name) === (port === '2380' ? 'blocks-peers' : 'blocks-clients');
  };

  const followBehindFirewall: Program = async ([, , , ...words], shell) => {
    effects.probes += 1;
    const results = String(await followPaths(words, shell)).trimEnd();
    const lines = results.split('\n').map((line, i) => {
      if (!effects.hasCurl) return `${i} 127 curl: not found`;
      return isBlocked(shell.machine, words[4 * i] ?? 'files') ? `${i} 28 curl: (28) Connection timed out` : line;
    });
    return `${lines.join('\n')}\n`;
  };

  const { platform } = cluster;
  const findCommand = (argv: readonly string[], machine: Machine): Program | undefined => {
    if (argv[0] === TUNE) return tune;
    return argv[2] === FOLLOW_PATHS ? followBehindFirewall : platform.findCommand?.(argv, machine);
  };
  Object.assign(cluster, { platform: { ...platform, findCommand } });
  return effects;
}

/** A playbook that runs the script on all members, with or without a way back. */
export function tunePlaybook(effect: Effect, hasUndo = false): string {
  const task = `{ name: Tune, command: { cmd: ${TUNE} ${effect}, repeatable: true } }`;
  if (!hasUndo) return `- hosts: etcd_members\n  tasks: [${task}]\n`;
  const block = `{ name: "Tune {{ inventory_hostname }}", block: [${task}], undo: [{ command: ${TUNE} revert }] }`;
  return `- hosts: etcd_members\n  serial: 1\n  tasks: [${block}]\n`;
}
