// Derives a new member's unit and settings files from those of an existing member.

import { posix } from 'node:path';
import { Failure } from '../../core/failure.ts';
import { hostOfUrl } from '../../core/survey/placement.ts';
import { isTrue } from '../../etcd/model/new-cluster.ts';
import type { Options } from '../../etcd/model/options.ts';
import type { EtcdSettings } from '../../etcd/model/settings.ts';
import { type HostIdentity, memberName, type Renaming, rename, renamingOf } from './renaming.ts';
import { settingsOf, type UnitFiles, withoutSetting, withSetting } from './unit-files.ts';

export interface DerivedUnit {
  /** The derived files, in the same order as the template's. */
  readonly unit: UnitFiles;
  readonly renaming: Renaming;
}

/**
 * Derives the unit files for the host `to`. Throws Failure `task-failed` if the new member's address cannot be derived
 * from the files of `from`.
 */
export function deriveUnit(template: UnitFiles, from: HostIdentity, to: HostIdentity): DerivedUnit {
  const original = settingsOf(template);
  const renaming = renamingOf(original, from, to);
  const files = template.files.map(file => ({
    ...file,
    path: rename(file.path, renaming),
    text: rename(file.text, renaming),
  }));
  const options = {
    name: memberName(original, renaming, to),
    ...(isTrue(original.values.get('force-new-cluster')?.value) && { 'force-new-cluster': 'false' }),
  };
  const unit = withOptions({ hostname: to.hostname, machineId: to.machineId, files }, options, to.node);
  const { peerUrls, clientUrls } = settingsOf(unit);
  refuseSpecifiers(settingsOf(unit), to.node);
  const taken = [...original.peerUrls, ...original.clientUrls].filter(url => !isLoopback(url));
  const same = [...peerUrls, ...clientUrls].find(url => taken.includes(url));
  if (same === undefined) return { unit, renaming };
  throw new Failure('task-failed', `cannot tell which address of ${to.node} corresponds to ${same} of ${from.node}`, {
    note: `name it in the inventory: ${to.node} etcd_address=ADDRESS`,
  });
}

/**
 * Throws if a data directory or peer URL contains an unresolved specifier, such as `%b`. Only systemd knows its value,
 * so quorate must not write data to such a path.
 */
function refuseSpecifiers({ dataDir, walDir, peerUrls }: EtcdSettings, node: string): void {
  const unresolved = [dataDir, walDir, ...peerUrls].find(value => /%[A-Za-z]/.test(value));
  if (unresolved === undefined) return;
  throw new Failure('task-failed', `cannot tell what systemd makes of ${unresolved} on ${node}`, {
    note: `install the unit etcd with its settings on ${node} yourself, and run the same command again`,
  });
}

const isLoopback = (url: string): boolean => ['localhost', '127.0.0.1', '::1'].includes(hostOfUrl(url));

/**
 * etcd's discovery options. etcd refuses to start if one is combined with `--initial-cluster`. They matter only when a
 * cluster is bootstrapped.
 */
const DISCOVERY = ['discovery', 'discovery-srv', 'discovery-endpoints', 'discovery-token'];

/**
 * Sets and removes flags by name; `initial-cluster` replaces the settings for discovery. Throws Failure `task-failed`
 * for a flag that is written in a way that cannot be edited.
 */
export function withOptions(unit: UnitFiles, options: Options, node: string): UnitFiles {
  const refuse = (name: string, verb: string, byHand: string): never => {
    const place = settingsOf(unit).values.get(name)?.file ?? posix.basename(unit.files[0]?.path ?? 'the unit');
    throw new Failure('task-failed', `--${name} of etcd on ${node} cannot be ${verb} in ${place}`, {
      note: `${byHand}, and run the same command again`,
    });
  };
  let edited = unit;
  const discovery = 'initial-cluster' in options ? DISCOVERY.map(name => [name, null] as const) : [];
  for (const [name, value] of [...discovery, ...Object.entries(options)]) {
    if (value === null) edited = withoutSetting(edited, name) ?? refuse(name, 'removed', 'remove it there yourself');
    else edited = withSetting(edited, name, String(value)) ?? refuse(name, 'set', `set it there yourself, to ${value}`);
  }
  return edited;
}
