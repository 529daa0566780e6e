// Refuses to touch the unit of a member that belongs to a cluster manager which quorate cannot ask.
import { Failure } from '../../../core/failure.ts';
import type { Risk } from '../../../core/guard.ts';
import type { Probe } from '../../../core/host.ts';
import { readCommand } from '../../../host/read-command.ts';

const UNIT_FILE = /\/(etcd\.service(\.d(\/|$)|$)|cm-etcd\.conf$)/;

/** Throws Failure `guard-refused` if the risk changes, starts or stops such a unit. No `--allow` accepts that. */
export async function refuseIfManagedElsewhere(risk: Risk, probe: Probe): Promise<void> {
  const { managedElsewhere, group } = probe.cluster;
  if (!managedElsewhere) return;
  const members = probe.group(group);
  const isAffected = hostsWhoseUnitChanges(risk, members).some(host => members.includes(probe.hostAt(host) ?? host));
  if (!isAffected) return;
  const taskHost = probe.peer(probe.taskHost?.name ?? probe.name);
  if ((await taskHost.read(readCommand(['test', '-x', managedElsewhere.client]))).code === 0) return;
  throw new Failure('guard-refused', managedElsewhere.message, { note: managedElsewhere.hint });
}

function hostsWhoseUnitChanges(risk: Risk, members: readonly string[]): readonly string[] {
  if (risk.kind === 'file') return risk.isRead || risk.paths.some(path => UNIT_FILE.test(path)) ? [risk.host] : [];
  if (risk.kind !== 'service' && risk.kind !== 'start') return [];
  if (risk.kind === 'service' && risk.keepsProcess) return [];
  return risk.anyHost ? members : risk.hosts;
}
