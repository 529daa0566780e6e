import type { ClusterAccess, Risk, ServiceRisk } from '../../core/guard.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import type { Effect, Hosts, MembershipEffect, ServiceEffect, StartEffect } from '../../host/shell-analysis/effects.ts';
import type { CommandLine } from '../../host/shell-analysis/read-command-line.ts';

/**
 * Empty access settings for a command that names no etcd connection. The guard then uses the affected host's cluster.
 */
const OF_THE_HOST: ClusterAccess = {};

/** The risks of a command line on `host`, including `opaque` if parts of the command are unknown. */
export function commandRisks({ effects, opaque }: CommandLine, text: string, host: string): readonly Risk[] {
  const known = effects.flatMap(effect => riskOf(effect, host) ?? []);
  return opaque ? [...known, { kind: 'opaque', command: text }] : known;
}

function riskOf(effect: Effect, host: string): Risk | undefined {
  switch (effect.kind) {
    case 'membership':
      return { kind: 'membership', change: effect.change, member: effect.member, access: accessOf(effect) };
    case 'leadership':
      return effect;
    case 'start':
      return startRisk(effect, host);
    case 'unit':
      return { kind: 'unit', hosts: effect.hosts?.names ?? [host] };
    case 'service':
      return serviceRisk(effect, host);
    case 'exposure':
      return { kind: 'exposure', ...targetOf(effect.hosts, host), deletedBy: effect.by, ifProtected: true };
    case 'full-install':
      return undefined;
  }
}

const startRisk = ({ hosts }: StartEffect, host: string): Risk => ({ kind: 'start', ...targetOf(hosts, host) });

function serviceRisk({ effect, hosts, together, reboots, disconnects, ...more }: ServiceEffect, host: string): Risk {
  const { path, isDeferred, roleEdit, reinstalls } = more;
  return {
    kind: 'service',
    effect,
    ...targetOf(hosts, host),
    ...withoutUndefined({
      reboots,
      disconnects,
      path,
      isDeferred,
      roleEdit,
      reinstalls,
      wipesDisks: reinstalls,
    }),
    together: together === true,
    access: OF_THE_HOST,
  };
}

function targetOf(hosts: Hosts | undefined, host: string): Pick<ServiceRisk, 'hosts' | 'anyHost' | 'selection'> {
  const { names = [host], known = true, selection } = hosts ?? {};
  return { hosts: names, ...withoutUndefined({ anyHost: !known || undefined, selection }) };
}

function accessOf({ access: { endpoints, ...files } }: MembershipEffect): ClusterAccess {
  return endpoints === undefined ? OF_THE_HOST : { endpoints: endpoints.split(','), ...files };
}
