import { isShippedStep } from '../../core/event.ts';
import type { SkippedEffect } from './skipped-effects.ts';

/** Returns the hosts on which the skipped changes leave etcd stopped, each with the changes from its stop on. */
function stoppedHosts(effects: readonly SkippedEffect[]): ReadonlyMap<string, readonly SkippedEffect[]> {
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
    .filter(([, since]) => since[0]?.where && !since.some(({ isUndecided }) => isUndecided))
    .map(([host]) => host);
}

/** A task that may start the stopped member on a host. */
export interface PossibleStart {
  readonly host: string;
  readonly task: string;
}

/** Returns the stopped members that a task of unknown effect may have started. */
export function possibleStarts(effects: readonly SkippedEffect[]): readonly PossibleStart[] {
  return [...stoppedHosts(effects)].flatMap(([host, since]) => {
    const { where } = since.slice(1).findLast(mayStartEtcd) ?? {};
    return where ? [{ host, task: where.name }] : [];
  });
}

/** Shipped steps declare their starts. */
const mayStartEtcd = ({ where, risks, isUndecided = false }: SkippedEffect): boolean =>
  !(where && isShippedStep(where)) && (isUndecided || risks.some(({ kind }) => kind === 'opaque'));
