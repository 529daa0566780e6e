// Reads the roles of a site's devices. It asks little of a large site, and a device without etcd cannot make it fail.
import { controlPlaneQuery } from '../control-plane.ts';
import { type CmshQuery, type EffectiveRole, effectiveRolesQuery } from '../devices.ts';
import { overlayNamesQuery } from '../etcd-role.ts';
import { type CmshOutput, cleanLines, problemIn } from '../output.ts';
import { isName } from '../script.ts';
import { hasDeviceRole } from './device-role.ts';

export type RolesByDevice = ReadonlyMap<string, readonly EffectiveRole[]>;

/** Runs commands that only read, in one cmsh process. */
export type RunCmsh = (commands: readonly string[]) => Promise<CmshOutput>;

/** Up to this size, one process that asks every device is quicker than first asking which of them matter. */
export const SMALL_SITE = 16;

/** cmsh's answer for a kind of device that has no submode `roles`. */
const NO_SUBMODE = /Command not found: roles/;

/**
 * Returns the roles of `devices`, or the reason why they cannot be read. The roles are complete for the devices that run
 * etcd or an API server. Any other device may be listed without roles.
 */
export async function readSiteRoles(run: RunCmsh, devices: readonly string[]): Promise<RolesByDevice | string> {
  if (devices.length <= SMALL_SITE) {
    const all = await resultOfQuery(run, effectiveRolesQuery(devices));
    if (typeof all !== 'string') return all;
  }
  const members = await devicesIn(run, '-l', 'etcd::host');
  // An empty list is no evidence, because this release of cmsh may not select by that role.
  if (members.length === 0) return await rolesOfEach(run, devices);
  const chosen = new Set([...members, ...(await devicesWithApiServer(run))]);
  const roles = await resultOfQuery(run, effectiveRolesQuery(devices.filter(name => chosen.has(name))));
  if (typeof roles === 'string') return roles;
  // Nor is a list of devices that all have the role themselves, because cmsh may not select by inherited roles.
  if (members.every(name => hasDeviceRole(roles, name, 'Etcd::Host'))) return await rolesOfEach(run, devices);
  return new Map(devices.map(name => [name, roles.get(name) ?? []]));
}

/** Asks every device. cmsh stops at the first one that has no submode `roles`, so the list is halved until that is alone. */
async function rolesOfEach(run: RunCmsh, devices: readonly string[]): Promise<RolesByDevice | string> {
  const roles = await resultOfQuery(run, effectiveRolesQuery(devices));
  if (typeof roles !== 'string' || !NO_SUBMODE.test(roles)) return roles;
  if (devices.length <= 1) return new Map(devices.map(name => [name, []]));
  const middle = Math.ceil(devices.length / 2);
  const first = await rolesOfEach(run, devices.slice(0, middle));
  if (typeof first === 'string') return first;
  const second = await rolesOfEach(run, devices.slice(middle));
  return typeof second === 'string' ? second : new Map([...first, ...second]);
}

/** BCM 9 has a role for the API server. Later, every worker has the kubelet's role too, so the overlays are asked. */
async function devicesWithApiServer(run: RunCmsh): Promise<readonly string[]> {
  const devices = await devicesIn(run, '-l', 'kubernetes::apiserver');
  if (devices.length > 0) return devices;
  const overlays = await resultOfQuery(run, overlayNamesQuery);
  const ofOverlays = (typeof overlays === 'string' ? [] : overlays).map(async name => {
    const isControlPlane = await resultOfQuery(run, controlPlaneQuery({ from: 'overlay', name }, 'kubelet'));
    return isControlPlane === true ? await devicesIn(run, '-e', name) : [];
  });
  return (await Promise.all(ofOverlays)).flat();
}

/** Builds the query for the devices that an option selects, such as `-l` for a role or `-e` for an overlay. */
export function groupQuery(option: string, group: string): CmshQuery<readonly string[]> {
  return {
    commands: ['device', `foreach ${option} ${group} (get hostname)`],
    parse: stdout => {
      const names = cleanLines(stdout).map(line => line.trim());
      return names.every(isName) ? names : undefined;
    },
  };
}

async function devicesIn(run: RunCmsh, option: '-l' | '-e', group: string): Promise<readonly string[]> {
  const names = await resultOfQuery(run, groupQuery(option, group));
  return typeof names === 'string' ? [] : names;
}

/** Returns the parsed answer, or else cmsh's error message. */
export async function resultOfQuery<T>(run: RunCmsh, { commands, parse }: CmshQuery<T>): Promise<T | string> {
  const out = await run(commands);
  return problemIn(out)?.message ?? parse(out.stdout) ?? 'its answer cannot be parsed';
}
