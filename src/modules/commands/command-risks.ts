import type { ClusterAccess, Risk } from '../../core/guard.ts';
import type { Effect, MembershipEffect, ServiceEffect, StartEffect } from '../../host/shell-analysis/effects.ts';
import type { CommandLine } from '../../host/shell-analysis/read-command-line.ts';

/**
 * Empty access settings for a command that names no etcd connection. The guard then uses the affected host's cluster.
 */
const OF_THE_HOST: ClusterAccess = {};

/** The risks of a command line on `host`, including `opaque` if parts of the command are unknown. */
export function commandRisks({ effects, opaque }: CommandLine, text: string, host: string): readonly Risk[] {
  const known = effects.map(effect => riskOf(effect, host));
  return opaque ? [...known, { kind: 'opaque', command: text }] : known;
}

function riskOf(effect: Effect, host: string): Risk {
  switch (effect.kind) {
    case 'membership':
      return { kind: 'membership', change: effect.change, member: effect.member, access: accessOf(effect) };
    case 'leadership':
      return effect;
    case 'start':
      return startRisk(effect, host);
    case 'service':
      return serviceRisk(effect, host);
  }
}

function startRisk({ hosts }: StartEffect, host: string): Risk {
  const risk = { kind: 'start', hosts: hosts?.names ?? [host] } as const;
  return hosts?.known === false ? { ...risk, anyHost: true } : risk;
}

function serviceRisk({ effect, hosts, together, reboots, disconnects, path }: ServiceEffect, host: string): Risk {
  return {
    kind: 'service',
    effect,
    hosts: hosts?.names ?? [host],
    ...(hosts?.known === false ? { anyHost: true } : {}),
    ...(reboots && { reboots }),
    ...(disconnects && { disconnects }),
    ...(path && { path }),
    together: together === true,
    access: OF_THE_HOST,
  };
}

function accessOf({ access: { endpoints, ...files } }: MembershipEffect): ClusterAccess {
  return endpoints === undefined ? OF_THE_HOST : { endpoints: endpoints.split(','), ...files };
}
