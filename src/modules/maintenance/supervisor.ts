import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { onNode } from '../../core/manual-steps.ts';
import { systemdUnit } from '../../host/systemd-unit.ts';
import { platformOf } from '../../platforms/registry.ts';

/**
 * Checks the unit that supervises etcd on the host, such as the kubelet. Throws Failure `task-failed` if it would not
 * start etcd again after the restart or reboot.
 */
export async function checkSupervisor(probe: Probe, before: 'restart' | 'reboot'): Promise<void> {
  const unit = platformOf(probe.cluster).etcd.supervisor;
  if (unit === undefined) return;
  const { exists, state, isEnabled } = await systemdUnit(unit).readProcess(probe);
  if (!exists) return;
  const refusal = (message: string, verb: string): Failure =>
    new Failure('task-failed', message, {
      choices: [{ purpose: `To ${verb} it`, command: onNode(probe, `systemctl ${verb} ${unit}`) }],
    });
  if (before === 'restart' && state !== 'active')
    throw refusal(`the ${unit} does not run on ${probe.name}, so nothing would restart etcd there`, 'start');
  if (before === 'reboot' && !isEnabled)
    throw refusal(`the ${unit} on ${probe.name} is not set to start at boot, so etcd would stay down`, 'enable');
}
