// Finds out whether a member would come back from a restart. The guard and `status` share this.

import type { Probe } from '../../../core/host.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import type { CertificateFiles, EtcdSettings, HostSettings } from '../../../core/platform/settings.ts';
import { readCommand } from '../../../host/read-command.ts';
import { scriptOutput } from '../../../host/script-output.ts';
import { INSPECT_START } from '../../../host/scripts/inspections.ts';
import type { Database } from '../../model/database/database.ts';
import { parseStartFacts, type StartFacts } from '../../model/restart/facts.ts';
import {
  certainSettings,
  findStartObstacles,
  type StartObstacle,
  writtenSettings,
} from '../../model/restart/obstacles.ts';
import { variableOf } from '../../model/settings.ts';
import { type ValueOrReason, valueIfRead } from '../../model/value-or-reason.ts';
import { readSettings } from '../read-settings.ts';
import { attempt } from '../reads.ts';
import { databaseIn, readDatabaseOn } from '../stored-database.ts';
import { dataPathsIn } from '../survey/member-data.ts';
import { trialStartError } from '../try-settings.ts';
import { flagRejection } from '../update-checks.ts';
export interface StartOutlook {
  readonly facts: StartFacts;
  readonly obstacles: readonly StartObstacle[];
  /** Set if the settings have changed since etcd was started, and could not be tried. */
  readonly whyUntried?: string | undefined;
}

/**
 * Finds anything that would keep etcd from starting again. If nothing has changed since the process started, this takes
 * one command. Otherwise the settings are tried with the installed etcd. Passes on errors from `read`.
 */
export async function readNextStart(probe: Probe, host: HostSettings): Promise<ValueOrReason<StartOutlook>> {
  const inspection = await inspectStart(probe, host);
  if ('why' in inspection) return inspection;
  const facts = inspection.value;
  const obstacles = findStartObstacles(host, facts);
  const settings = certainSettings(host, facts);
  // An etcd that a unit starts in a container cannot be tried by itself.
  if (obstacles.length > 0 || host.containerLauncher !== undefined || !settings || runsWith(settings, host, facts))
    return { value: { facts, obstacles } };
  const tried = await attempt(async () => ({ value: await rejectedSettings(probe, host, settings) }));
  return {
    value: 'why' in tried ? { facts, obstacles: [], whyUntried: tried.why } : { facts, obstacles: tried.value },
  };
}

/** True if the running process proves that the installed etcd accepts these settings. */
function runsWith({ values }: EtcdSettings, { running }: HostSettings, facts: StartFacts): boolean {
  if (!running || facts.hasOtherProgram || facts.changed.includes(values.get('config-file')?.value ?? '')) return false;
  const names = [...values.keys(), ...running.values.keys()].filter(name => !name.startsWith('initial-cluster'));
  return names.every(name => values.get(name)?.value === running.values.get(name)?.value);
}

export async function inspectStart(probe: Probe, host: HostSettings): Promise<ValueOrReason<StartFacts>> {
  const argv = ['sh', '-c', INSPECT_START, 'inspect', ...inspectionArguments(host)];
  const out = await probe.read(readCommand(argv, { timeoutMs: LIMITS.read.ms }));
  const value = parseStartFacts(scriptOutput(out, 'the files that etcd needs'));
  return value ? { value } : { why: 'only root can inspect its files' };
}

/** Returns the path through which a database can still be read, if it was deleted while its etcd runs. */
export async function findDeletedDatabase(probe: Probe): Promise<string | undefined> {
  const inspection = await attempt(async () => {
    const settings = await readSettings(probe);
    return settings.running ? await inspectStart(probe, settings) : { why: 'etcd does not run' };
  });
  return valueIfRead(inspection)?.openDatabase;
}

function inspectionArguments(host: HostSettings): readonly string[] {
  const settings = writtenSettings(host) ?? host.running;
  const { pid = 0, user = '', group = '', settingsFiles = [] } = host.conditions ?? {};
  const { dataDir, walDir } = dataPathsIn(settings);
  const files = [
    ...filesOpenedWith(settings).map(path => `read:${path}`),
    ...settingsFiles.map(path => `settings:${path}`),
  ];
  const program = host.conditions?.properties.has('image') ? '' : (settings?.program ?? '');
  return [String(pid), user, group, program, dataDir, walDir, ...new Set(files)];
}

/**
 * Lists the files that etcd opens with these settings. etcd ignores the certificates for URLs without TLS, and systemd
 * provides credentials only while the unit runs.
 */
function filesOpenedWith(settings: EtcdSettings | undefined): readonly string[] {
  if (!settings) return [];
  const { clientUrls, peerUrls, serverCertificate, peerCertificate, values } = settings;
  const usedFor = (
    urls: readonly string[],
    { cert, key, authority }: CertificateFiles,
  ): readonly (string | undefined)[] => (urls.some(url => url.startsWith('https:')) ? [cert, key, authority] : []);
  const paths = [
    ...usedFor(clientUrls, serverCertificate),
    ...usedFor(peerUrls, peerCertificate),
    values.get('config-file')?.value,
  ];
  return paths.filter(path => path !== undefined).filter(path => /^\/(?!run\/credentials\/)/.test(path));
}

/**
 * Matches output from a trial start of etcd that does not indicate a bad setting, for example an error about a full
 * disk.
 */
const ABOUT_THE_HOST =
  /no space|read-only|allocate|permission denied|resource|quota exceeded|no such file|no output|"level":"info"| [IN] \| /i;

async function rejectedSettings(
  probe: Probe,
  host: HostSettings,
  settings: EtcdSettings,
): Promise<readonly StartObstacle[]> {
  const program = await probe.platform.findEtcd(probe, host);
  if (program === undefined) return [];
  const complaint =
    (await flagRejection(probe, program, settings)) ?? (await trialStartError(probe, program, settings));
  if (complaint === undefined || ABOUT_THE_HOST.test(complaint)) return [];
  const words = complaint.split(/[^\w-]+/).map(word => word.replace(/^-+/, ''));
  const [, named] =
    [...settings.values].find(([name]) => words.includes(name) || words.includes(variableOf(name))) ?? [];
  const place = probe.platform.placeOfSetting(named?.file ?? host.files.at(-1)?.path);
  return [{ kind: 'settings', why: `the installed etcd fails with: ${complaint}`, fix: `correct that in ${place}` }];
}

/** Reads a member's database, also if it was deleted while its etcd runs. */
export async function readDataOn(host: Probe, dataDir: string): Promise<ValueOrReason<Database>> {
  const inPlace = await readDatabaseOn(host, databaseIn(dataDir));
  const isMissing = 'why' in inPlace && inPlace.why.includes('No such file');
  const deleted = isMissing ? await findDeletedDatabase(host) : undefined;
  return deleted === undefined ? inPlace : await readDatabaseOn(host, deleted);
}
