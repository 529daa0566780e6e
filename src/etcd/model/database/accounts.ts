// Compares the users and roles in two databases. They are not keys, so a change of them leaves the revision as it is.
import type { Bucket } from './bolt.ts';

export interface Accounts {
  /** etcd raises this number with every change of a user or a role. */
  readonly revision: number;
  /** The stored record of each, with its password or permissions, by a label such as `user alice`. */
  readonly records: ReadonlyMap<string, Buffer>;
}

/** The name prefix of the role that serves as quorate's lock during an alarm. */
export const LOCK_ROLE_PREFIX = 'quorate-lock,';

/** The label of the record that exists while authentication is on. */
export const AUTHENTICATION = 'enabled authentication';

export async function readAccounts(openBucket: (name: string) => Promise<Bucket>): Promise<Accounts> {
  const entriesOf = async (name: string) => await (await openBucket(name)).entries();
  const settings = await entriesOf('auth');
  const setting = (name: string): Buffer | undefined => settings.find(({ key }) => key.toString() === name)?.value;
  const records = new Map<string, Buffer>();
  for (const { key, value } of await entriesOf('authUsers')) records.set(`user ${key}`, value);
  for (const { key, value } of await entriesOf('authRoles'))
    if (!key.toString().startsWith(LOCK_ROLE_PREFIX)) records.set(`role ${key}`, value);
  if (setting('authEnabled')?.[0] === 1) records.set(AUTHENTICATION, Buffer.alloc(0));
  return { revision: Number(setting('authRevision')?.readBigUInt64BE(0) ?? 0), records };
}

export interface AccountDifferences {
  /** The labels of the users and roles whose last change is only in the data. */
  readonly own: readonly string[];
  /** The labels of those that differ, and that either side may have changed. */
  readonly unexplained: readonly string[];
}

/**
 * Compares the records. Each of two histories raises the revision by itself, so that counts only within one log. There it
 * is needed, because with etcd 3.4 each member stores another hash of the same password.
 */
export function differingAccounts(data: Accounts, copy: Accounts, isSameLog: boolean): AccountDifferences {
  if (isSameLog && data.revision < copy.revision) return { own: [], unexplained: [] };
  const mayHashesDiffer = isSameLog && data.revision === copy.revision;
  const differs = (label: string): boolean => {
    const [ofData, ofCopy] = [data.records.get(label), copy.records.get(label)];
    if (!ofData || !ofCopy) return true;
    return !ofData.equals(ofCopy) && !(mayHashesDiffer && label.startsWith('user '));
  };
  const labels = [...new Set([...data.records.keys(), ...copy.records.keys()])].filter(differs);
  const isOwn = (label: string): boolean => isSameLog || !copy.records.has(label);
  return { own: labels.filter(isOwn), unexplained: labels.filter(label => !isOwn(label)) };
}
