// A session's position in cmsh's tree of modes, and the prompt that shows it.

import type { ObjectKind } from '../state.ts';
import { type Drafts, isRoleDirty } from './drafts.ts';

export interface Location {
  readonly mode?: ObjectKind;
  readonly object?: string;
  /** True inside the object's `roles` submode. */
  readonly roles?: true;
  readonly role?: string;
  /** The submode of a device, other than `roles`. */
  readonly submode?: 'interfaces' | 'services';
}

export type Level = 'main' | 'mode' | 'object' | 'interfaces' | 'services' | 'roles' | 'role';

export function levelOf(location: Location): Level {
  if (location.mode === undefined) return 'main';
  if (location.object === undefined) return 'mode';
  if (location.submode) return location.submode;
  if (location.roles === undefined) return 'object';
  return location.role === undefined ? 'roles' : 'role';
}

/** Returns the location one level up. The main level is its own parent. */
export function parentOf({ mode, object, roles, role, submode }: Location): Location {
  if (mode === undefined || object === undefined) return {};
  if (role !== undefined) return { mode, object, roles: true };
  return roles || submode ? { mode, object } : { mode };
}

/**
 * Formats the prompt, with stars for uncommitted changes:
 * `[headnode->configurationoverlay*[kube-default-etcd*]->roles*[Etcd::Host*]]%`.
 */
export function formatPrompt(headNode: string, location: Location, drafts: Drafts): string {
  const { mode, object, roles, role } = location;
  if (mode === undefined) return `[${headNode}]%`;
  const star = (dirty: boolean): string => (dirty ? '*' : '');
  let text = `${mode}${star(drafts.dirty(mode).length > 0)}`;
  if (object !== undefined) {
    const draft = drafts.dirty(mode, object).find(candidate => !candidate.removed);
    text += `[${object}${star(draft !== undefined)}]`;
    const isDirty = (name: string): boolean => draft !== undefined && isRoleDirty(draft, name);
    const anyDirty = draft !== undefined && (isDirty('') || [...draft.touched].some(key => key.startsWith('roles/')));
    if (location.submode) text += `->${location.submode}`;
    if (roles) text += `->roles${star(anyDirty)}`;
    if (role !== undefined) text += `[${role}${star(isDirty(role))}]`;
  }
  return `[${headNode}->${text}]%`;
}
