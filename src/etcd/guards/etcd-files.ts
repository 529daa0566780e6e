import { posix } from 'node:path';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import type { EtcdSettings } from '../../core/platform/settings.ts';
import { readCommand } from '../../host/read-command.ts';
import { readSettings } from '../client/read-settings.ts';

/**
 * Lists the files and folders that a host's etcd reads: its program, unit, settings, data, keys, certificates and
 * authorities, each also by its real path. Returns undefined if they cannot be determined.
 */
export async function filesOfEtcd(probe: Probe): Promise<readonly string[] | undefined> {
  const host = await orNothing(() => readSettings(probe));
  if (!host || host.unreadable.length > 0) return undefined;
  if (!host.running) return [];
  const launches = [host.running, host.nextStart, host.afterReload].filter(settings => settings !== undefined);
  const unit = posix.basename(host.unit.file ?? '');
  const overrides = unit.endsWith('.service') ? [`/etc/systemd/system/${unit}`, `/etc/systemd/system/${unit}.d`] : [];
  const named = [
    ...overrides,
    host.unit.file,
    host.startScript,
    ...host.files.map(({ path }) => path),
    ...(host.conditions?.settingsFiles ?? []),
    ...launches.flatMap(filesIn),
  ];
  const paths = [...new Set(named.filter(path => path !== undefined).filter(path => path.startsWith('/')))];
  const real = await orNothing(() => probe.read(readCommand(['readlink', '-m', '--', ...paths])));
  return real && [...new Set([...paths, ...real.stdout.split('\n').filter(Boolean)])];
}

function filesIn({ program, dataDir, walDir, values }: EtcdSettings): readonly (string | undefined)[] {
  return [
    program,
    `${dataDir}/member`,
    walDir,
    ...[...values].filter(([name]) => name.endsWith('-file')).map(([, { value }]) => value),
  ];
}
