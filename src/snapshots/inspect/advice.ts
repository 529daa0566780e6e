// Works out what would make a database smaller.
import { type Caller, formatCommand } from '../../core/commands/next-command.ts';
import { formatBytes } from '../../core/units/bytes.ts';
import type { Contents } from '../../etcd/model/contents/contents.ts';

export interface Advice {
  readonly action: 'compact' | 'defragment' | 'delete';
  /** The space that it would free. */
  readonly bytes: number;
  readonly text: string;
  readonly command?: string;
}

/** Less than this share of the database, or than this size, is not worth the work. */
const LEAST_SHARE = 0.1;
const LEAST_BYTES = 1e6;

/** Returns the steps that would help, in the order in which to take them. */
export function adviceFor(contents: Contents, caller: Caller): readonly Advice[] {
  const { sizeBytes, historyBytes, freeBytes, resources } = contents;
  const isWorth = (bytes: number): boolean => bytes >= Math.max(LEAST_SHARE * sizeBytes, LEAST_BYTES);
  const advice: Advice[] = [];
  const largest = largestGroup(contents);
  if (largest && isWorth(largest.bytes))
    advice.push({
      action: 'delete',
      bytes: largest.bytes,
      text: `${largest.what} take ${size(largest.bytes)}. Only deleting those that you do not need frees that space, after a compaction`,
    });
  const compacts = isWorth(historyBytes);
  if (compacts)
    advice.push({
      action: 'compact',
      bytes: historyBytes,
      text: `A compaction frees ${size(historyBytes)} of history for reuse${resources.length > 0 ? '. Kubernetes does that every five minutes, so see the most written keys too' : ''}`,
      command: formatCommand({ playbook: 'compact' }, caller),
    });
  const returned = freeBytes + (compacts ? historyBytes : 0);
  if (isWorth(returned))
    advice.push({
      action: 'defragment',
      bytes: returned,
      text: `A defragmentation ${compacts ? 'then ' : ''}makes the file about ${size(returned)} smaller`,
      command: formatCommand({ playbook: 'defragment' }, caller),
    });
  return advice;
}

const size = (bytes: number): string => formatBytes(bytes, ' ');

/** Returns the most specific group that holds most of the current data of the largest one. */
function largestGroup({
  resources,
  namespaces,
  prefixes,
  kubernetesPrefixes,
}: Contents): { what: string; bytes: number } | undefined {
  const byBytes = (a: { bytes: number }, b: { bytes: number }): number => b.bytes - a.bytes;
  const [outer] = prefixes.toSorted(byBytes);
  const [resource] = resources.toSorted(byBytes);
  const isOfKubernetes =
    !outer || kubernetesPrefixes.some(one => outer.prefix.startsWith(one) || one.startsWith(outer.prefix));
  if (resource && isOfKubernetes) {
    const [namespace] = namespaces.toSorted(byBytes);
    return namespace && namespace.bytes > resource.bytes
      ? { what: `The ${namespace.keys} objects in the namespace ${namespace.name}`, bytes: namespace.bytes }
      : { what: `The ${resource.keys} ${resource.name}`, bytes: resource.bytes };
  }
  const inner = outer && prefixes.findLast(one => one.prefix.startsWith(outer.prefix) && one.bytes > outer.bytes / 2);
  return inner && { what: `The ${inner.keys} keys below ${inner.prefix}`, bytes: inner.bytes };
}
