// Counts the processes and threads that the hosts of a practice cluster start. Each host has its own PID namespace, so
// nothing else that runs on the machine is counted.
import type { Practice } from './practice.ts';

const COUNTERS = ['/proc/sys/kernel/ns_last_pid', '/proc/sys/kernel/pid_max'];

/**
 * Runs `work`, and returns its result with the number of processes and threads that began on `hosts` meanwhile. That
 * includes those of the hosts' own services. No host may reboot during the work.
 */
export async function countProcesses<T>(
  practice: Practice,
  hosts: readonly string[],
  work: () => Promise<T>,
): Promise<{ readonly result: T; readonly processes: number }> {
  const read = () => Promise.all(hosts.map(host => readCounter(practice, host)));
  const before = await read();
  const result = await work();
  const after = await read();
  // The second reading is a process itself, and IDs begin anew at the limit.
  const started = after.map(({ last, limit }, i) => (last - 1 - (before[i]?.last ?? 0) + limit) % limit);
  return { result, processes: started.reduce((sum, count) => sum + count, 0) };
}

async function readCounter(practice: Practice, host: string): Promise<{ last: number; limit: number }> {
  const [last = 0, limit = 1] = (await practice.on(host, 'cat', ...COUNTERS)).split('\n').map(Number);
  return { last, limit };
}
