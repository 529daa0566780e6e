// The state of one cmsh process: its location and its uncommitted changes. Also resolves the target of a command.

import { lastSequence } from '../events.ts';
import type { CmObject, ObjectKind, Role, State } from '../state.ts';
import type { Store } from '../store.ts';
import { Drafts } from './drafts.ts';
import { type Location, levelOf } from './location.ts';
import { KINDS, type Kind, kindOfRole } from './properties.ts';

export interface Session {
  readonly store: Store;
  readonly drafts: Drafts;
  /** CMDaemon's state as last read. Drafts take precedence over it. */
  state: State;
  location: Location;
  /** False if commands come from -c, -f or standard input. */
  readonly interactive: boolean;
  /** False if CMDaemon is unreachable or connecting was disabled. No modes are available then. */
  readonly connected: boolean;
  /** The name of this host, if it is the passive head node. */
  readonly passiveHost?: string | undefined;
  /** The sequence number of the last event that was printed. */
  eventsSeen: number;
  /** The sequence number of the last event before the session began. */
  readonly eventsBefore: number;
  /** True once `quit` has ended the session. */
  ended: boolean;
}

export interface CommandOutput {
  /** The output, without a trailing newline. An empty string prints nothing. */
  readonly text: string;
  readonly failed: boolean;
}

export function openSession(
  store: Store,
  state: State,
  options: { interactive: boolean; connected: boolean; passiveHost?: string | undefined },
): Session {
  const eventsSeen = lastSequence(state);
  return {
    store,
    drafts: new Drafts(),
    state,
    location: {},
    eventsSeen,
    eventsBefore: eventsSeen,
    ended: false,
    ...options,
  };
}

export function success(text = ''): CommandOutput {
  return { text, failed: false };
}

export function failure(text: string): CommandOutput {
  return { text, failed: true };
}

export function notFound(kind: Kind, name: string): CommandOutput {
  return failure(`Unable to find ${KINDS[kind].typeName} '${name}' (type 'list' to get a list)`);
}

/** The object or role that a command such as `show`, `get` or `set` operates on. */
export interface Target {
  /** The kind whose properties apply. Inside the `roles` submode, it is the role's kind. */
  readonly kind: Kind;
  readonly mode: ObjectKind;
  /** The name of the object to commit. For a role, this is its overlay, device or category. */
  readonly objectName: string;
  readonly object: CmObject;
  readonly role?: Role;
  /** The words that follow the object's name. */
  readonly rest: readonly string[];
}

/**
 * Resolves a command's target: the session's current object or, at mode level, the object that the first word names.
 */
export function findTarget(session: Session, words: readonly string[]): Target | CommandOutput {
  const { mode, object: here, role: roleHere } = session.location;
  if (mode === undefined) return failure('No object selected');
  const level = levelOf(session.location);
  const objectName = level === 'mode' ? words[0] : here;
  if (objectName === undefined) return failure('No object selected');
  const object = session.drafts.find(session.state, mode, objectName);
  if (object === undefined) return notFound(mode, objectName);
  if (level === 'mode') return { kind: mode, mode, objectName, object, rest: words.slice(1) };
  if (level === 'object') return { kind: mode, mode, objectName, object, rest: words };
  const wanted = level === 'roles' ? words[0] : roleHere;
  if (wanted === undefined) return failure('No object selected');
  const role = findRole(object, wanted);
  if (role === undefined) return notFound('role', wanted);
  return { kind: kindOfRole(role), mode, objectName, object, role, rest: level === 'roles' ? words.slice(1) : words };
}

export function isCommandOutput(value: Target | CommandOutput): value is CommandOutput {
  return 'failed' in value;
}

/** Finds a role by name, ignoring case as in `use etcd::host`. */
export function findRole(object: CmObject, name: string): Role | undefined {
  return object.roles.find(role => role.name.toLowerCase() === name.toLowerCase());
}
