/** The contents of /etc/passwd, /etc/group and /etc/nsswitch.conf. A file that can't be read gives an empty string. */
export interface Accounts {
  readonly passwd: string;
  readonly group: string;
  readonly nsswitch: string;
}

/** The nsswitch.conf sources that provide only the users in /etc/passwd and service users. */
const LOCAL_SOURCES = ['files', 'systemd'];

const rowsOf = (text: string): readonly (readonly string[])[] => text.split('\n').map(line => line.trim().split(':'));

/**
 * Returns true if a group has no members except the user and root, so that its write permission is harmless. As in
 * Debian's OpenSSH, the user must be a member, because a group without members is meant for setgid programs.
 */
export function isOwnGroup(uid: number, gid: number, accounts: Accounts): boolean {
  if (accounts.group === '') return false;
  const users = rowsOf(accounts.passwd).map(([name = '', , id, primary]) => ({ name, id, primary }));
  const groups = rowsOf(accounts.group).filter(([, , id]) => id === `${gid}`);
  const listed = groups.flatMap(([, , , names = '']) => names.split(',').filter(Boolean));
  const namesOf = (wanted: number) => users.filter(({ id }) => id === `${wanted}`).map(({ name }) => name);
  const own = namesOf(uid);
  const isHarmless = (name: string) => own.includes(name) || namesOf(0).includes(name);
  if (!listed.every(isHarmless)) return false;
  // Trust root's group, because it owns the home directories in containers that run as an arbitrary user.
  if (gid === 0 && uid !== 0) return true;
  const members = [...listed, ...users.filter(({ primary }) => primary === `${gid}`).map(({ name }) => name)];
  if (!members.every(isHarmless)) return false;
  // The files do not list the users of a directory service. With such a service, only the user's personal group counts.
  if (gid === uid || groups.some(([name = '']) => own.includes(name))) return true;
  return members.some(name => own.includes(name)) && hasOnlyLocalUsers(accounts);
}

function hasOnlyLocalUsers({ nsswitch }: Accounts): boolean {
  const sources = /^passwd:([^#\n]*)/m.exec(nsswitch)?.[1]?.match(/\S+/g) ?? [];
  return sources.every(source => LOCAL_SOURCES.includes(source));
}
