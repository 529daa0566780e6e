import type { Platform } from '../platform.ts';
import { systemd } from '../systemd/platform.ts';
import { readUnitSettings } from '../systemd/read-settings.ts';

/**
 * The platform for members that are run by a system that quorate cannot query. A member is recognized by its process or
 * from the member list.
 */
export const external: Platform = {
  ...systemd,
  // Any `etcd` unit on the host, such as Debian's, is unrelated to the member.
  readSettings: (host, unit) => readUnitSettings(host, unit, false),
  starter: 'the platform',
  bootUnit: undefined,
  steps: '',
  traits: { ...systemd.traits, starts_members: false },
};
