import type { SkippedEffect } from './skipped-effects.ts';

/** Returns the hosts on which the skipped changes leave etcd stopped, each with the changes from its stop on. */
export function stoppedHosts(effects: readonly SkippedEffect[]): ReadonlyMap<string, readonly SkippedEffect[]> {
  const stoppedAt = new Map<string, number>();
  for (const [index, { risks }] of effects.entries()) {
    for (const risk of risks) {
      if (risk.kind === 'configuration') for (const host of risk.starts ?? []) stoppedAt.delete(host);
      if (risk.kind !== 'service' && risk.kind !== 'start') continue;
      for (const host of risk.hosts) {
        if (risk.kind === 'start' || risk.effect === 'restart') stoppedAt.delete(host);
        else stoppedAt.set(host, index);
      }
    }
  }
  return new Map([...stoppedAt].map(([host, index]) => [host, effects.slice(index)]));
}

/** Returns the hosts that the playbook is meant to leave stopped: no start follows, not even a conditional one. */
export function leftStopped(effects: readonly SkippedEffect[]): readonly string[] {
  return [...stoppedHosts(effects)]
    .filter(([, since]) => !since.some(({ isUndecided }) => isUndecided))
    .map(([host]) => host);
}
