import type { Span } from '../../../core/source.ts';
import { surelyMeant } from '../../hints/did-you-mean.ts';
import type { Analysis } from '../analysis.ts';
import type { PlacedLayer } from './layers.ts';

/** Without an inventory, only names that no inventory sets are compared: registers, facts and the variables of loops. */
export function isMisspeltIn(layers: readonly PlacedLayer[], name: string, hasInventory: boolean): boolean {
  const compared = layers.filter(({ level, loop }) => hasInventory || level === 'found' || loop);
  const meant = surelyMeant(
    name,
    compared.flatMap(({ names }) => [...names.keys()]),
  );
  // Roles often have both `port` and `ports`, or `port` and `_port`.
  const stem = (one: string) => one.replace(/^_+/, '').replace(/[s\d]$/, '');
  // Two more letters, as in `ceph_pools` and `cephfs_pools`, make another name.
  return meant !== undefined && stem(meant) !== stem(name) && Math.abs(meant.length - name.length) < 2;
}

interface EarlyUse {
  readonly name: string;
  readonly span: Span;
  readonly registeredAt: Span;
  /** True for a tasks file that is checked alone, which can see the result of a task before it. */
  readonly isOpen: boolean;
  readonly isInVariable: boolean;
}

export function reportEarlyUse(analysis: Analysis, { name, span, registeredAt, isOpen, isInVariable }: EarlyUse): void {
  const isSure = !analysis.lacksNames && !isOpen;
  const severity = isSure ? 'error' : 'warning';
  analysis[severity]('unset-register', span, `\`${name}\` is used before the task that registers it`, {
    doubt: isSure ? analysis.doubtOfTask : 'unproven',
    absent: { kind: 'variable', name: name },
    isMinor: !isSure && isInVariable,
    related: [{ span: registeredAt, message: 'registered here' }],
    hint: `move the task up, or test it with \`${name} is defined\``,
  });
}
