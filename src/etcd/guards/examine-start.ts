// A running etcd outlives its settings and its data, so no request to it shows their loss.
import type { Probe } from '../../core/host.ts';
import type { Measurement } from '../../core/survey/checks.ts';
import { isWithin } from '../../core/units/paths.ts';
import { readSettings } from '../client/read-settings.ts';
import { attempt } from '../client/reads.ts';
import { readNextStart } from '../client/restart/next-start.ts';
import { writtenSettings } from '../model/restart/obstacles.ts';
import { checkOf } from './examine.ts';

/** Measures whether the running member on a host has its data, and would start again. */
export async function examineStart(probe: Probe): Promise<readonly Measurement[]> {
  const found = await attempt(async () => {
    const host = await readSettings(probe);
    const next = host.running ? await readNextStart(probe, host) : { why: 'etcd does not run' };
    return 'why' in next ? next : { value: { host, ...next.value } };
  });
  const on = probe.name;
  if ('why' in found) {
    const why = `whether etcd on ${on} would start again cannot be checked (${found.why})`;
    return [{ kind: 'starts', subjects: [on], result: 'untested', why }];
  }
  const { host, facts, obstacles } = found.value;
  const written = writtenSettings(host);
  // New settings may name the place to which a later task moves the data.
  const keepsPlace = written?.dataDir === host.running?.dataDir && written?.walDir === host.running?.walDir;
  const [lost] = keepsPlace ? [...facts.deleted, ...facts.displaced] : facts.deleted;
  const isData = (path: string): boolean =>
    [written?.dataDir, written?.walDir].some(folder => folder && isWithin(path, folder));
  const locked = keepsPlace ? [...facts.frozen, ...facts.unwritable].find(isData) : undefined;
  const harm = lost ? `runs with ${lost}, which was deleted or moved` : locked && `can no longer write to ${locked}`;
  // systemd keeps a unit whose file was deleted only until its next reload.
  const onDisk = probe.platform.etcd.supervisor === undefined ? host.afterReload : written;
  // A playbook may stop the kubelet on purpose.
  const why = onDisk ? obstacles.find(({ kind }) => kind !== 'starter')?.why : 'its settings are gone';
  return [
    checkOf('data', on, harm && `etcd on ${on} ${harm}`),
    checkOf('starts', on, why && `etcd on ${on} would not start again, because ${why}`),
  ];
}
