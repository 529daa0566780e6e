import type { Probe } from '../../../core/host.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import { valuesWithin } from '../../../core/limits/within.ts';
import type { ReadFailure, ValueOrReason } from '../../model/value-or-reason.ts';
import { reachableHosts } from '../ask-hosts.ts';

/**
 * Reads all hosts in parallel, and returns a result for each, so that a slow one cannot drop out of the evidence. A
 * host that was unreachable before is queried too, but is not waited for.
 */
export async function readAllHosts<T>(
  probe: Probe,
  hosts: readonly string[],
  read: (host: string) => Promise<ValueOrReason<T>>,
): Promise<ReadonlyMap<string, ValueOrReason<T>>> {
  const awaited = reachableHosts(probe, hosts);
  const results = await valuesWithin(
    probe,
    LIMITS.examination.ms,
    new Map(hosts.map(host => [host, read(host)])),
    awaited,
  );
  const silenceOf = (host: string): ReadFailure =>
    awaited.includes(host)
      ? { why: `${host} could not be read in time`, isUnmeasured: true }
      : { why: `${host} does not answer`, isUnreachable: true };
  return new Map(hosts.map(host => [host, results.get(host) ?? silenceOf(host)]));
}
