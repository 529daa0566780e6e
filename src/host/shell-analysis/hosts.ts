import type { NodeSelection } from '../../core/platform/node-selection.ts';
import { parseNodeList } from '../node-list.ts';
import type { Hosts } from './effects.ts';
import { expandBraces, isDynamic } from './shell-words.ts';

/** Parses host arguments of ssh, pdsh and cmsh, such as `root@node001` or `node00[1-3],node007`. */
export function readHosts(words: readonly string[]): Hosts {
  const written = words.flatMap(expandBraces).map(word => word.replace(/^ssh:(\/\/)?/, '').replace(/^[^@,[]+@/, ''));
  const lists = written.map(parseNodeList);
  const names = lists.flatMap(list => list.nodes);
  const known = names.length > 0 && !written.some(isDynamic) && lists.every(list => list.malformed.length === 0);
  return { names: known ? names : [words.join(',') || 'hosts that are not named'], known };
}

/** True if all the names refer to the local host. */
export function isLocalhost({ names, known }: Hosts): boolean {
  return known && names.every(name => /^(localhost|127\.\d+\.\d+\.\d+|::1)$/.test(name));
}

/** Returns the selection of some hosts, or undefined if not even the platform can say which they are. */
export function selectionOf({ names, known, selection }: Hosts): NodeSelection | undefined {
  return known ? { kind: 'names', names } : selection;
}

/** The inverse of `selectionOf`. */
export function hostsOf(selection: NodeSelection | undefined): Hosts {
  return selection?.kind === 'names' ? { names: selection.names, known: true } : { ...readHosts([]), selection };
}
