import { seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import { rethrowUnlessFailure } from '../../core/limits/or-nothing.ts';
import type { Play } from '../../core/plan.ts';
import { readCommand } from '../../host/read-command.ts';
import { hostOfViewMember, probeForRun, readMembership, targetCluster } from './membership.ts';
import type { SafetyState } from './safety-state.ts';

/**
 * Returns the hosts of the current members, with the leader last. In a resumed run, the hosts on which the play has
 * begun keep their positions, even if leadership has moved. Throws Failure if the members cannot be read, or if one has
 * no host in the inventory.
 */
export async function readMemberHosts({ id, name }: Play, safety: SafetyState): Promise<readonly string[]> {
  const choices = [seeStatus('To see why')];
  const view = await readMembership(safety, safety.kind.predicts ? safety.dryRun.assumed : undefined);
  if (!view) {
    const message = `the play ${name} needs the members of etcd, which cannot be read`;
    const refusal = await becomeRefusal(safety);
    if (refusal) throw new Failure(refusal.code, `${message}: ${refusal.message}`, refusal.advice);
    throw new Failure('no-quorum', message, { choices });
  }
  const memberHosts = view.members.map(member => {
    const host = hostOfViewMember(safety.connections, member);
    if (host !== undefined) return { host, leader: member.leader };
    throw new Failure('no-hosts', `the host of the member at ${member.peerUrl} is not in the inventory`, { choices });
  });
  const leader = memberHosts.filter(one => one.leader).map(({ host }) => host);
  const others = memberHosts.filter(one => !one.leader).map(({ host }) => host);
  const startedHosts = (safety.deps.recordedRun?.history ?? []).flatMap(event =>
    event.type === 'play-started' && event.play === id ? event.hosts : [],
  );
  const present = [...others.toSorted(), ...leader];
  return [...new Set([...startedHosts.filter(host => present.includes(host)), ...present])];
}

/** Returns the failure of `become` on a host of the cluster, if that is what keeps the run from reading it. */
async function becomeRefusal(safety: SafetyState): Promise<Failure | undefined> {
  const logins = targetCluster(safety).hosts.map(async host => {
    try {
      await probeForRun(host, safety).read(readCommand(['true']));
      return [];
    } catch (error) {
      rethrowUnlessFailure(error);
      return error.code === 'become-failed' ? [error] : [];
    }
  });
  return (await Promise.all(logins)).flat()[0];
}
