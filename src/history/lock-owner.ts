import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { orUndefined } from '../core/limits/or-undefined.ts';
import type { LockOwner } from '../etcd/client/lock/lock.ts';
import type { Io } from '../io/io.ts';

/** Describes this process as the holder of a lock. */
export function lockOwner(io: Io, run: string): LockOwner {
  return {
    run,
    who: `${io.user} on ${hostname()}`,
    sinceMs: io.clock.now(),
    process: processName('self') ?? '',
    isDead,
  };
}

/**
 * Returns `<boot>:<host>:<pid>:<start>`. The start time distinguishes the process from a later one with the same ID.
 * Undefined if there is no such process, or no /proc on this system.
 */
export function processName(number: string): string | undefined {
  return orUndefined(() => {
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    const stat = readFileSync(`/proc/${number}/stat`, 'utf8');
    // The second field, the program's name in parentheses, can contain anything; the start time is field 22.
    const started = stat.replace(/^.*\) /s, '').split(' ')[19];
    return [boot, hostname(), stat.split(' ')[0], started].join(':');
  });
}

/** Returns true if the process is certainly gone. For another host, or an earlier boot of this one, that is unknown. */
export function isDead(holder: string): boolean {
  const number = pidHere(holder);
  return number !== undefined && processName(number) !== holder;
}

/** Returns true if the process still exists on this host, even if it is suspended (SIGSTOP, Ctrl-Z). */
export function isAlive(holder: string): boolean {
  const number = pidHere(holder);
  return number !== undefined && processName(number) === holder;
}

/** Returns the process ID of a suspended process, and undefined for any other. */
export function stoppedPid(holder: string): string | undefined {
  const number = pidHere(holder);
  if (number === undefined || !isAlive(holder)) return undefined;
  const status = orUndefined(() => readFileSync(`/proc/${number}/status`, 'utf8')) ?? '';
  return /^State:\s*[Tt]/m.test(status) ? number : undefined;
}

/** Returns the holder's process ID, or undefined if it is on another host or from an earlier boot of this one. */
export function pidHere(holder: string): string | undefined {
  const [boot, host, number = ''] = holder.split(':');
  const own = processName('self')?.split(':');
  return own?.[0] === boot && own?.[1] === host && /^\d+$/.test(number) ? number : undefined;
}

/** Returns true if the lock's holder is on another host. Whether it still runs can't be checked from here. */
export function isOfOtherHost(holder: string): boolean {
  return processName('self')?.split(':')[1] !== holder.split(':')[1];
}

/**
 * Returns true if this host was rebooted since the process started. The process is then almost certainly gone, but
 * another host could have the same name.
 */
export function isOfEarlierBoot(holder: string): boolean {
  const [boot, host] = holder.split(':');
  const own = processName('self')?.split(':');
  return own?.[1] === host && own?.[0] !== boot;
}
