// A node that boots in the install mode FULL loses its disk, and no later check could bring its data back.

import type { NodeSelection } from '../../core/platform/node-selection.ts';
import type { Effect, Hosts, ServiceEffect } from './effects.ts';
import { hostsOf, selectionOf } from './hosts.ts';

/** Replaces the reboot of each node that the same command line sets to FULL by a wipe. */
export function withReinstalls(effects: readonly Effect[]): readonly Effect[] {
  const marked = effects.filter(effect => effect.kind === 'full-install').map(({ hosts }) => hosts);
  return marked.reduce((all, hosts) => all.flatMap(effect => afterMark(effect, hosts)), effects);
}

function afterMark(effect: Effect, marked: Hosts): readonly Effect[] {
  if (effect.kind !== 'service' || !effect.reboots || !effect.hosts) return [effect];
  const { hosts: rebooted } = effect;
  const wipe: ServiceEffect = { kind: 'service', effect: 'wipe', reinstalls: true, together: true };
  const [booting, full] = [selectionOf(rebooted), selectionOf(marked)];
  if (!full) return [{ ...wipe, hosts: rebooted }];
  if (!booting) return [{ ...wipe, hosts: marked }, effect];
  const { wiped, restarted } = split(booting, full);
  const parts = [
    { ...wipe, hosts: hostsOf(wiped) },
    { ...effect, hosts: hostsOf(restarted) },
  ];
  return parts.filter(({ hosts }) => hosts.names.length > 0);
}

function split(booting: NodeSelection, full: NodeSelection): Record<'wiped' | 'restarted', NodeSelection> {
  if (booting.kind === 'names' && full.kind === 'names') {
    const [all, marked] = [new Set(booting.names), new Set(full.names)];
    return {
      wiped: { kind: 'names', names: [...all.intersection(marked)] },
      restarted: { kind: 'names', names: [...all.difference(marked)] },
    };
  }
  return {
    wiped: { kind: 'intersection', parts: [booting, full] },
    restarted: { kind: 'difference', of: booting, without: full },
  };
}
