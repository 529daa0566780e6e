import { posix } from 'node:path';
import { shellCommand } from '../../core/manual-steps.ts';
import type { ManualNode } from '../manual-steps.ts';
import type { Platform } from '../platform.ts';
import { systemdSteps } from '../systemd/manual-steps.ts';
import { systemd } from '../systemd/platform.ts';

/**
 * The demo's hosts are folders on this machine. Each has a unit, and the programs of `process-manager.ts` to run it.
 */
export const local: Platform = {
  ...systemd,
  // These hosts never boot, and have no timers.
  bootUnit: undefined,
  mayHaveModules: false,
  manualSteps: () => ({ ...systemdSteps, stop }),
};

/** The machine's own systemctl would stop the machine's own etcd. */
function stop({ name, report }: ManualNode): string {
  const folder = report ? posix.dirname(report.data.directory) : name;
  return ['disable', 'stop'].map(verb => shellCommand([`${folder}/bin/systemctl`, verb, 'etcd'])).join(' && ');
}
