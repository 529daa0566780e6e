// Chooses the databases of a host that `etcd_save_data` considers.
import type { Probe } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { databaseIn } from '../../../etcd/client/stored-database.ts';
import { type DatabaseFile, listDatabases } from '../../../etcd/client/survey/databases.ts';
import { readHostsToProtect } from '../../../etcd/client/survey/evidence.ts';
import type { Candidate } from '../../../etcd/client/survey/only-copies.ts';
import { readCommand } from '../../../host/read-command.ts';

/** A member that is `leaving` must not depend on a disk that cannot be read, unless that may hold unsaved data. */
export async function findEndangeredData(
  host: Probe,
  dataDir: string,
  leaving: boolean,
): Promise<readonly Candidate[]> {
  const { provisioner } = host.platform;
  if (!provisioner && !leaving) return [];
  const isProtected = (await readHostsToProtect(host)).includes(host.name);
  const all = provisioner && (isProtected || leaving) ? await findAll(host, [dataDir]) : undefined;
  const files = all ?? (await findInPlace(host, dataDir));
  if (isProtected) return files.map(file => ({ ...file, host: host.name, ifDamaged: 'keep' }));
  // The node of a member that has left may well be installed anew, against which no exclude list helps.
  if (leaving) return files.map(file => ({ ...file, host: host.name, ifDamaged: 'ignore' }));
  if (files.length === 0) return [];
  const places = [databaseIn(dataDir), `${dataDir}.aside/`];
  const threats = await Promise.all(places.map(place => provisioner?.whyMayDelete(host, place)));
  if (threats.every(why => why === undefined)) return [];
  return files.map(file => ({ ...file, host: host.name, ifDamaged: 'keep-if-foreign' }));
}

/** Returns the data that were moved aside on a host. Its role keeps only its data directory. */
export async function findDataAside(host: Probe): Promise<readonly Candidate[]> {
  const files = (await findAll(host, [])) ?? [];
  return files.filter(({ isInPlace }) => !isInPlace).map(file => ({ ...file, host: host.name, ifDamaged: 'keep' }));
}

/** If the search fails, so does that of the guard, and the protection stays. */
const findAll = (host: Probe, dataDirs: readonly string[]): Promise<readonly DatabaseFile[] | undefined> =>
  orNothing(() => listDatabases(host, dataDirs));

async function findInPlace(host: Probe, dataDir: string): Promise<readonly DatabaseFile[]> {
  const path = databaseIn(dataDir);
  const { code, stdout } = await host.read(readCommand(['stat', '--format=%s %Y', '--', path]));
  const [bytes = 0, modifiedS = 0] = stdout.split(' ').map(Number);
  return code === 0 ? [{ path, bytes, modifiedS, isInPlace: true }] : [];
}
