// Compares the users and roles in two databases. They are not keys, so a change of them leaves the revision as it is.
import type { Bucket } from './bolt.ts';

export interface Accounts {
  /** etcd raises this number with every change of a user or a role. */
  readonly revision: number;
  readonly isEnabled: boolean;
  /** The stored record of each, with its password or permissions, by a label such as `user alice`. */
  readonly records: ReadonlyMap<string, Buffer>;
}

/** The name prefix of the role that serves as quorate's lock during an alarm. */
export const LOCK_ROLE_PREFIX = 'quorate-lock,';

export async function readAccounts(openBucket: (name: string) => Promise<Bucket>): Promise<Accounts> {
  const entriesOf = async (name: string) => await (await openBucket(name)).entries();
  const settings = await entriesOf('auth');
  const setting = (name: string): Buffer | undefined => settings.find(({ key }) => key.toString() === name)?.value;
  const records = new Map<string, Buffer>();
  for (const { key, value } of await entriesOf('authUsers')) records.set(`user ${key}`, value);
  for (const { key, value } of await entriesOf('authRoles'))
    if (!key.toString().startsWith(LOCK_ROLE_PREFIX)) records.set(`role ${key}`, value);
  const revision = Number(setting('authRevision')?.readBigUInt64BE(0) ?? 0);
  return { revision, isEnabled: setting('authEnabled')?.[0] === 1, records };
}

/**
 * Returns the labels of the users and roles that differ, if `data` has changed any since `copy` was made. The records
 * alone do not show that: with etcd 3.4, each member stores another hash of the same password.
 */
export function newerAccounts(data: Accounts, copy: Accounts): readonly string[] {
  if (data.revision < copy.revision) return [];
  const switched = data.isEnabled === copy.isEnabled ? [] : ['whether authentication is on'];
  if (data.revision === copy.revision) return switched;
  const isSame = (label: string): boolean => {
    const [ofData, ofCopy] = [data.records.get(label), copy.records.get(label)];
    return ofData !== undefined && ofCopy !== undefined && ofData.equals(ofCopy);
  };
  const labels = new Set([...data.records.keys(), ...copy.records.keys()]);
  return [...[...labels].filter(label => !isSame(label)), ...switched];
}
