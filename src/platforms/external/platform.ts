import { API_ONLY_PROCEDURES } from '../../etcd/model/preconditions/procedures.ts';
import type { Platform } from '../platform.ts';
import { systemd } from '../systemd/platform.ts';
import { readUnitSettings } from '../systemd/read-settings.ts';

/** Something that quorate cannot ask runs the members. A member is known by its process, or by the list of members. */
export const external: Platform = {
  ...systemd,
  // A unit `etcd` on the host, such as Debian's, says nothing about the member.
  readSettings: (host, unit) => readUnitSettings(host, unit, false),
  starter: 'the platform',
  bootUnit: undefined,
  steps: '',
  procedures: API_ONLY_PROCEDURES,
  traits: { ...systemd.traits, starts_members: false },
};
