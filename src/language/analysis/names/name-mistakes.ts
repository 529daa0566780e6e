import type { Span } from '../../../core/source.ts';
import { certainCorrection, suggest } from '../../hints/did-you-mean.ts';
import type { Analysis } from '../analysis.ts';
import { type PlacedLayer, typesOfMagicNames } from './layers.ts';
import type { NamesStart } from './names-start.ts';

/**
 * Returns the variable that a misspelled name probably refers to. Without an inventory, the only candidates are names
 * that no inventory sets: registered results, facts and loop variables.
 */
export function suggestVariable(
  layers: readonly PlacedLayer[],
  name: string,
  hasInventory: boolean,
): string | undefined {
  const compared = layers.filter(({ level, loop }) => hasInventory || level === 'found' || loop);
  const meant = certainCorrection(
    name,
    compared.flatMap(({ names }) => [...names.keys()].filter(one => Math.abs(one.length - name.length) <= 2)),
  );
  // Roles often have both `port` and `ports`, or `port` and `_port`.
  const stem = (one: string) => one.replace(/^_+/, '').replace(/[s\d]$/, '');
  // A length difference of two letters, as in `ceph_pools` and `cephfs_pools`, indicates a different name rather than a
  // typo.
  const isNear = meant !== undefined && stem(meant) !== stem(name) && Math.abs(meant.length - name.length) < 2;
  return isNear ? meant : undefined;
}

interface Place {
  readonly layers: readonly PlacedLayer[];
  readonly start: NamesStart;
  readonly isInVariable: boolean;
}

/** The minimum name length for typo detection. Shorter names resemble each other by chance. */
const SHORTEST_COMPARED = 8;

/** Checks the use of a name that has no value yet: a later task may register it, or it may be misspelt. */
export function checkUnsetName(analysis: Analysis, name: string, span: Span, place: Place): void {
  const registeredAt = place.start.registers.get(name);
  // A tasks file that is checked alone can see any name of the playbook that includes it.
  const isSure = !analysis.lacksNames && !place.start.isOpen;
  if (registeredAt) {
    const severity = isSure ? 'error' : 'warning';
    analysis[severity]('unset-register', span, `\`${name}\` is used before the task that registers it`, {
      doubt: isSure ? analysis.doubtOfTask : 'unproven',
      absent: { kind: 'variable', name },
      isMinor: !isSure && place.isInVariable,
      related: [{ span: registeredAt, message: 'registered here' }],
      hint: `move the task up, or test it with \`${name} is defined\``,
    });
    return;
  }
  // If all variables are known, the expression check has already reported this name as undefined.
  if (isSure || name.length < SHORTEST_COMPARED || name.startsWith('ansible_') || typesOfMagicNames.has(name)) return;
  const meant = suggestVariable(place.layers, name, true);
  if (meant === undefined) return;
  analysis.warning('undefined-name', span, `\`${name}\` is not defined in the files that were read`, {
    absent: { kind: 'variable', name },
    hint: suggest(meant),
  });
}
