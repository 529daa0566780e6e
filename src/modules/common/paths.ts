/** JSON Schema keywords for parameters. */
export const PATH = { pattern: '^/[^\\n\\r]*$' };
/** Like `PATH`, but it may also be relative, or begin with `~`: modules of Ansible accept that. */
export const HOST_PATH = { pattern: '^[^\\n\\r]+$', 'x-quorate-path': true };
export const MODE = { pattern: '^0?[0-7]{3,4}$', 'x-quorate-mode': true };
export const OWNER = { pattern: '^[A-Za-z0-9_.$-]+$' };

/** Directories that the system needs: their contents are never moved, and their permissions never changed. */
const SYSTEM =
  /^\/$|^\/(bin|boot|cm|dev|etc|home|lib|lib32|lib64|libx32|media|mnt|opt|proc|root|run|sbin|srv|sys|tmp|usr|var)$|^\/usr\/(bin|sbin|lib|lib32|lib64|libexec|share|include|local|src)$|^\/usr\/local\/(bin|sbin|lib|share|etc)$|^\/var\/(lib|log|spool|cache|tmp|run|lock|mail|opt)$|^\/cm\/(local|shared|node-installer|images)$|^\/cm\/local\/apps$/;

/** Matches kernel and boot paths, except /dev/shm, which holds ordinary files. */
const OF_KERNEL = /^\/(?!dev\/shm\/)(proc|sys|dev|boot)\//;

/**
 * Explains why a path is refused; undefined if it is accepted. `deeply` means that its contents or permissions would
 * change.
 */
export function pathRefusal(path: string, deeply: boolean): string | undefined {
  if (/(^|\/)\.\.?(\/|$)/.test(path)) return `${path}: write the path without . and ..`;
  return deeply && isSystemDirectory(path) ? `${path} is a system directory` : undefined;
}

/** True if the path, if it is a directory, is one that the system needs. */
export const isSystemDirectory = (path: string): boolean =>
  isAlwaysSystemDirectory(path) || OF_KERNEL.test(plainPath(path));

export const isAlwaysSystemDirectory = (path: string): boolean => SYSTEM.test(plainPath(path));

/** Removes repeated and trailing slashes. */
export const plainPath = (path: string): string => path.replace(/\/+/g, '/').replace(/(.)\/$/, '$1');
/** A mode in octal without leading zeros, as `stat` prints it. */
export const octal = (mode: string): string => Number.parseInt(mode, 8).toString(8);

/** Formats a time for a file name, such as `20260401T083000Z`. */
export function fileTimestamp(nowMs: number): string {
  return new Date(nowMs).toISOString().replace(/\.\d+/, '').replace(/[-:]/g, '');
}

/**
 * The path at which a file or directory is prepared before it is moved to `path`. The name is quorate's own, so that a
 * later run may delete what a killed one has left there.
 */
export const stagingPath = (path: string): string => path.replace(/[^/]*$/, '.$&.quorate-new');
