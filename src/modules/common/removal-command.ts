import { commandFor } from '../../core/commands/next-command.ts';
import type { Probe } from '../../core/host.ts';
import type { Member } from '../../etcd/model/cluster.ts';
import { supports } from '../../platforms/registry.ts';

/** Returns the command that removes a member. Unlike etcdctl, the playbooks are guarded, and also stop its etcd. */
export function removalCommand(probe: Probe, { id, role }: Pick<Member, 'id' | 'role'>): string {
  const playbook = role === 'learner' ? 'cancel-add' : 'remove-member';
  if (!supports(probe.cluster, playbook)) return `etcdctl member remove ${id}`;
  return commandFor(probe, { playbook, inputs: { id } });
}
