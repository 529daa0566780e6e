import type { Platform } from '../platform.ts';
import { systemd } from '../systemd/platform.ts';

/**
 * The demo's hosts are folders on this machine. Each has a unit, and the programs of `process-manager.ts` to run it.
 */
export const local: Platform = {
  ...systemd,
  // These hosts never boot, and have no timers.
  bootUnit: undefined,
  mayHaveModules: false,
};
