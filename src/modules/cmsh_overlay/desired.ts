import type { ModuleFinding } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import type { Json } from '../../core/value.ts';

const NAME = { pattern: '^[A-Za-z0-9_.:][A-Za-z0-9_.:-]*$' };
const name = (description: string) => Type.String({ ...NAME, description });
const names = (description: string) => Type.Array(Type.String(NAME), { uniqueItems: true, description });
/** A list of strings that can be quoted in cmsh. */
const options = (description: string) =>
  Type.Array(Type.String({ minLength: 1, pattern: '^[^"`;\\n\\r\\t]*$' }), { uniqueItems: true, description });

const role = closedObject({
  name: name('The role; assigned if the overlay does not have it.'),
  options: Type.Optional(options('The exact list of options.')),
  options_present: Type.Optional(options('Options that the role must have.')),
  options_absent: Type.Optional(options('Options that the role must not have.')),
});

/** One entry of `overlays`. */
export const desiredOverlaySchema = closedObject({
  name: name('The name of the overlay. An entry with only a name is read, not changed.'),
  state: Type.Enum(['present', 'absent'], { default: 'present', description: '`absent` removes the overlay.' }),
  clone_from: Type.Optional(
    name('The overlay from which to create a missing one. The clone has its priority and roles, but no nodes.'),
  ),
  priority: Type.Optional(
    Type.Integer({
      minimum: -1,
      maximum: 1000,
      description: 'The overlay with the highest priority wins; -1 disables it.',
    }),
  ),
  all_head_nodes: Type.Optional(Type.Boolean({ description: 'Whether the overlay applies to all head nodes.' })),
  categories: Type.Optional(names('The exact list of categories to whose nodes the overlay applies.')),
  nodes: Type.Optional(names('The exact list of nodes.')),
  nodes_present: Type.Optional(names('Nodes that the overlay must have, possibly among others.')),
  nodes_absent: Type.Optional(
    names('Nodes that the overlay must not have. An overlay that does not exist fulfils this.'),
  ),
  roles: Type.Optional(Type.Array(role, { minItems: 1, description: 'Roles with their options.' })),
});

export type DesiredOverlay = Static<typeof desiredOverlaySchema>;

/** True if an entry only reads the overlay. */
export function isReadOnly(given: DesiredOverlay): boolean {
  return given.state === 'present' && Object.keys(given).every(key => key === 'name' || key === 'state');
}

/** True if an entry is fulfilled when the overlay does not exist. */
export function isFulfilledByAbsence(given: DesiredOverlay): boolean {
  return given.state === 'absent' || Object.keys(given).every(key => /^(name|state|nodes_absent)$/.test(key));
}

/** Finds contradictory entries. Accepts values that have not been validated. */
export function contradictions(overlays: Json | undefined): readonly ModuleFinding[] {
  if (!Array.isArray(overlays)) return [];
  const findings: ModuleFinding[] = [];
  const seen = new Set<Json>();
  overlays.forEach((overlay: Json, index) => {
    if (typeof overlay !== 'object' || overlay === null || Array.isArray(overlay)) return;
    const requested = new Map(Object.entries(overlay));
    const error = (key: string, message: string, hint: string): void => {
      findings.push({ at: ['overlays', index, key], severity: 'error', message, hint });
    };
    const overlayName = requested.get('name');
    if (overlayName !== undefined && seen.has(overlayName)) {
      error('name', `the overlay ${overlayName} is named twice`, 'combine both entries');
    }
    if (overlayName !== undefined) seen.add(overlayName);
    if (requested.has('clone_from') && requested.get('clone_from') === overlayName) {
      error('clone_from', 'an overlay cannot be cloned from itself', 'name the overlay to copy');
    }
    if (requested.has('nodes')) {
      for (const key of ['nodes_present', 'nodes_absent']) {
        if (requested.has(key)) error(key, `nodes is the exact list, so ${key} has no effect`, 'remove one of them');
      }
    }
    const both = firstCommonItem(requested.get('nodes_present'), requested.get('nodes_absent'));
    if (both !== undefined)
      error('nodes_absent', `${both} cannot be both present and absent`, 'remove it from one of them');
    if (requested.get('state') === 'absent') {
      const other = [...requested.keys()].find(key => key !== 'name' && key !== 'state');
      if (other !== undefined) error(other, `${other} has no effect with state: absent`, 'remove it');
    }
  });
  return findings;
}

function firstCommonItem(a: Json | undefined, b: Json | undefined): Json | undefined {
  return Array.isArray(a) && Array.isArray(b) ? a.find((item: Json) => b.includes(item)) : undefined;
}
