/** The texts of /etc/passwd, /etc/group and /etc/nsswitch.conf; empty where one can't be read. */
export interface Accounts {
  readonly passwd: string;
  readonly group: string;
  readonly nsswitch: string;
}

/** Sources of accounts that know no users beyond those of /etc/passwd and of services. */
const LOCAL_SOURCES = ['files', 'systemd'];

const rowsOf = (text: string): readonly (readonly string[])[] => text.split('\n').map(line => line.trim().split(':'));

/**
 * Returns true if nobody but the user and root is in a group, so that its permission to write changes nothing. As in Debian's
 * OpenSSH, the user must be a member: a group without any is one for setgid programs.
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
  // Containers that run as any user have home directories that belong to root's group.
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
