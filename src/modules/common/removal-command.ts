import type { Choice } from '../../core/commands/choice.ts';
import type { Probe } from '../../core/host.ts';
import type { Member } from '../../etcd/model/cluster.ts';
import { supports } from '../../platforms/registry.ts';

/** Returns the command that removes a member. Unlike etcdctl, the playbooks are guarded, and also stop its etcd. */
export function removalOf(probe: Probe, { id, name, role }: Member): Pick<Choice, 'command' | 'member'> {
  const playbook = role === 'learner' ? 'cancel-add' : 'remove-member';
  if (!supports(probe.cluster, playbook)) return { command: `etcdctl member remove ${id}` };
  return { command: { playbook, inputs: { id } }, member: name || undefined };
}
