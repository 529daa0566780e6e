import { accessSync, constants, lstatSync, readFileSync, readlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { geteuid } from 'node:process';
import { orUndefined } from '../core/limits/or-undefined.ts';
import { isOwnGroup } from './own-group.ts';

/** The owner of a file, folder or link, and who can write to it. */
export interface Ownership {
  readonly uid: number;
  readonly gid: number;
  /** The permission bits, including the sticky bit. */
  readonly mode: number;
  /** The target of a symbolic link. */
  readonly link?: string | undefined;
}

/** The current user, and access to the file system. */
export interface Trust {
  readonly uid: number;
  /** Returns a path's owner and mode, or undefined if it does not exist. */
  readonly look: (path: string) => Ownership | undefined;
  /**
   * Returns true for a group whose only members are the user and root; many systems have such a group for each user.
   */
  readonly isOwnGroup: (gid: number) => boolean;
}

const GROUP = 0o020;
const OTHERS = 0o002;
const STICKY = 0o1000;
const MAX_LINKS = 40;

/**
 * Returns the reason why quorate must not use an automatically discovered path, or undefined if it is safe. As in git
 * and ssh, the path and each folder and link leading to it must belong to the user or root, and be writable by nobody
 * else. A parent folder may be writable if it is sticky, like /tmp. So may the path itself if `as` marks it as a folder
 * that users can share. `path` must be absolute. If it does not exist yet, the folder that would contain it is checked.
 */
export function whyDistrusted(
  path: string,
  as: 'private' | 'folder' = 'private',
  trust: Trust = thisUser,
): string | undefined {
  const names = path.split('/').filter(Boolean);
  let folder = '/';
  let links = 0;
  for (let name = names.shift(); name !== undefined; name = names.shift()) {
    const why = faultOf(folder, trust, 'folder');
    if (why !== undefined) return why;
    const next = name === '..' ? dirname(folder) : join(folder, name);
    const found = trust.look(next);
    if (!found) return undefined;
    if (found.link === undefined) folder = next;
    else {
      if (!isTrusted(found.uid, trust)) return `the link ${next} belongs to another user (uid ${found.uid})`;
      links += 1;
      if (links > MAX_LINKS) return `${next} leads from link to link`;
      names.unshift(...found.link.split('/').filter(part => part !== '' && part !== '.'));
      if (found.link.startsWith('/')) folder = '/';
    }
  }
  return faultOf(folder, trust, as);
}

function faultOf(path: string, trust: Trust, as: 'folder' | 'private'): string | undefined {
  const found = trust.look(path);
  if (!found) return undefined;
  const { uid, gid, mode } = found;
  if (!isTrusted(uid, trust)) return `${path} belongs to another user (uid ${uid})`;
  if (as === 'folder' && (mode & STICKY) !== 0) return undefined;
  const byGroup = (mode & GROUP) !== 0 && !trust.isOwnGroup(gid);
  let who: string | undefined;
  if ((mode & OTHERS) !== 0) who = 'everybody';
  else if (byGroup) who = `the group ${gid}`;
  return who === undefined ? undefined : `${who} may write to ${path} (mode ${(mode & 0o7777).toString(8)})`;
}

const isTrusted = (owner: number, { uid }: Trust): boolean => owner === uid || owner === 0;

const uid = geteuid?.() ?? 0;

const thisUser: Trust = {
  uid,
  // If the user can't enter the folder, or the name is invalid, reading or writing the path will report that.
  look: path =>
    orUndefined(() => {
      const found = lstatSync(path, { throwIfNoEntry: false });
      return found && { ...found, link: found.isSymbolicLink() ? readlinkSync(path) : undefined };
    }),
  isOwnGroup: gid =>
    isOwnGroup(uid, gid, { passwd: readEtc('passwd'), group: readEtc('group'), nsswitch: readEtc('nsswitch.conf') }),
};

function readEtc(name: string): string {
  return orUndefined(() => readFileSync(`/etc/${name}`, 'utf8')) ?? '';
}

export function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
