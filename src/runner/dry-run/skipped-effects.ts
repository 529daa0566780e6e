// A skipped change casts doubt only on what it can affect: a snapshot creates no overlay, but a script can do anything.

import type { Where } from '../../core/event.ts';
import type { Risk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import type { Subject } from '../../core/modules/mismatch.ts';
import { isWithin } from '../../core/units/paths.ts';
import { readCommand } from '../../host/read-command.ts';
import { normalizePath, overlapsDirectory } from '../../host/shell-analysis/data-directory.ts';

export interface SkippedEffect {
  /** Undefined for an assumption that belongs to no task. */
  readonly where?: Where;
  readonly risks: readonly Risk[];
  /**
   * The scope that the change may affect besides its risks: these paths, anything but the members, or anything at all.
   */
  readonly reach: readonly string[] | 'all-but-members' | 'all';
  /** True if the dry run could not tell whether the task changes anything. */
  readonly isUndecided?: boolean;
}

/** Returns the reach of a change with these risks. `paths` is undefined if the module cannot list what it writes. */
export function reachOf(risks: readonly Risk[], paths: readonly string[] | undefined): SkippedEffect['reach'] {
  const isVague = (risk: Risk): boolean =>
    risk.kind === 'opaque' || (risk.kind === 'membership' && Object.values(risk.member).every(value => !value));
  return risks.some(isVague) ? 'all' : (paths ?? 'all-but-members');
}

/** True if the change is not known well enough to rule out that it affects the subject. */
export function mayAffect({ reach }: SkippedEffect, { kind }: Subject): boolean {
  if (kind === 'parameters') return false;
  return reach === 'all' || (reach === 'all-but-members' && kind !== 'members');
}

/** Returns the paths that the changes are known to write. Their hosts are ignored, because storage may be shared. */
function writtenPaths(effects: readonly SkippedEffect[]): readonly string[] {
  return [...new Set(effects.flatMap(({ reach }) => (typeof reach === 'string' ? [] : reach)))];
}

/** True if the changes write one of these paths, or a directory that contains it. */
export function writesAnyOf(effects: readonly SkippedEffect[], paths: readonly string[]): boolean {
  const written = writtenPaths(effects).map(normalizePath);
  return paths.some(path => written.some(directory => isWithin(normalizePath(path), directory)));
}

const DEFINES_UNITS = /\/(systemd|init\.d)(\/|$)/;

/** True if one of the changes is known to affect the subject, so that a failure of the dry run is to be expected. */
export async function isAffected(subject: Subject, effects: readonly SkippedEffect[], probe: Probe): Promise<boolean> {
  const risks = effects.flatMap(effect => effect.risks);
  const written = writtenPaths(effects);
  switch (subject.kind) {
    case 'parameters':
    case 'members':
    case 'setup':
      return false;
    case 'units':
      return written.some(path => DEFINES_UNITS.test(path));
    case 'process':
      return risks.some(risk => mayStopEtcd(risk, subject.host));
    case 'files':
      if (risks.some(risk => setsUpEtcd(risk, subject.host)) || overlap(written, subject.paths)) return true;
      return overlap(await realPaths(probe, written), subject.paths);
  }
}

function mayStopEtcd(risk: Risk, host: string): boolean {
  if (risk.kind === 'membership') return risk.change === 'remove';
  return risk.kind === 'service' && risk.effect !== 'restart' && risk.hosts.includes(host);
}

/** A start can create the data directory, and under BCM the certificates and the unit too. */
export function setsUpEtcd(risk: Risk, host: string): boolean {
  if (risk.kind === 'configuration') return risk.starts?.includes(host) === true;
  return risk.kind === 'start' && risk.hosts.includes(host);
}

const overlap = (some: readonly string[], others: readonly string[]): boolean =>
  some.some(path => others.some(other => overlapsDirectory(path, normalizePath(other))));

async function realPaths(probe: Probe, paths: readonly string[]): Promise<readonly string[]> {
  if (paths.length === 0 || probe.frozen) return [];
  const out = await orNothing(() => probe.read(readCommand(['readlink', '-m', '--', ...paths])));
  return out?.stdout.split('\n') ?? [];
}
