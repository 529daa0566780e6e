import { seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { ClusterAccess, Refusal } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { addressesIn } from '../../core/survey/placement.ts';
import { readCommand } from '../../host/read-command.ts';
import { LIST_PIDS_OUTSIDE_PODS } from '../../host/scripts/own-pids.ts';
import { etcdctlHosts, otherHost } from '../client/client.ts';
import { nodeOf } from '../client/find-member.ts';
import { placeMembers } from '../client/survey/placement.ts';
import { type Cluster, isStarted, type ObservedMember } from '../model/cluster.ts';
import type { ReadFailure } from '../model/value-or-reason.ts';

/**
 * Returns the members that run on a host. Throws Failure `unknown-state` if that cannot be determined, so that a voter
 * is never overlooked.
 */
export async function membersOn(
  probe: Probe,
  host: string,
  { members }: Cluster,
  access: ClusterAccess,
): Promise<readonly ObservedMember[]> {
  const known = probe.hostAt(host);
  if (known === undefined) return await membersAt(probe, host, members);
  const placedThere = (): readonly ObservedMember[] => members.filter(member => nodeOf(probe, member) === known);
  if (placedThere().length > 0) return placedThere();
  const silent = await placeMembers(probe, access, members, [...new Set([...etcdctlHosts(probe, access), known])]);
  // A member that never started has no vote to lose: it is a learner, or a voter that is down already.
  const unplaced = members.filter(member => isStarted(member) && nodeOf(probe, member) === undefined);
  if (placedThere().length > 0 || unplaced.length === 0 || !silent.includes(known)) return placedThere();
  const who = unplaced.map(({ name, peerUrls }) => `${name} (${peerUrls.join(', ')})`).join(', ');
  throw new Failure('unknown-state', `cannot determine whether ${host} runs ${who}, because the host does not answer`, {
    note: `bring ${host} back, or set its address in the inventory to the one that its member uses`,
  });
}

/**
 * Returns the members at the addresses that a host name resolves to. This is for hosts that appear only in a command,
 * such as `ssh etcd-two`.
 */
async function membersAt(
  probe: Probe,
  host: string,
  members: readonly ObservedMember[],
): Promise<readonly ObservedMember[]> {
  const at = (addresses: readonly string[]): readonly ObservedMember[] =>
    members.filter(
      member =>
        addressesIn(member.peerUrls).some(address => addresses.includes(address)) ||
        addresses.some(address => probe.hostAt(address) === (nodeOf(probe, member) ?? '')),
    );
  // If a member runs on no inventory host, modules pass its member name in place of a host name.
  const unplaced = members.filter(member => member.name === host && nodeOf(probe, member) === undefined);
  const named = [...new Set([...at([host]), ...unplaced])];
  if (named.length > 0) return named;
  const out = await probe.read(readCommand(['getent', 'ahosts', '--', host], { timeoutMs: 10_000 }));
  if (out.code === 0) return at(out.stdout.split('\n').map(line => line.split(/\s/, 1)[0] ?? ''));
  throw new Failure(
    'unknown-state',
    `cannot determine whether ${host} runs a member: ${probe.name} cannot resolve that host name`,
    {
      note: 'use the name that the host has in the inventory',
    },
  );
}

/** Returns false only if none of the hosts has an etcd process and the run has not started one so far. */
export async function mayRunEtcd(probe: Probe, hosts: readonly string[]): Promise<boolean> {
  if (probe.assumed.some(({ kind }) => kind === 'start' || kind === 'membership')) return true;
  const command = readCommand(['sh', '-c', LIST_PIDS_OUTSIDE_PODS, 'pids', 'etcd'], { timeoutMs: 10_000 });
  const found = await Promise.all(hosts.map(host => otherHost(probe, host).read(command)));
  return found.some(({ code, stdout }) => code !== 0 || stdout !== '');
}

/** Returns the hosts on which no command can be run. */
export async function unreachableAmong(probe: Probe, hosts: readonly string[]): Promise<readonly string[]> {
  const command = readCommand(['hostname', '-I'], { timeoutMs: 10_000 });
  const answers = await Promise.all(hosts.map(host => orNothing(() => otherHost(probe, host).read(command))));
  return hosts.filter((_, i) => answers[i] === undefined);
}

/**
 * Returns the refusal for a host that answers, but on which a guard could not read what it has to know. A host that is
 * down gets none: no change reaches it, and it must not prevent a repair.
 */
export async function unreadRefusals(
  probe: Probe,
  host: string,
  question: string,
  failure: ReadFailure,
): Promise<readonly Refusal[]> {
  if (failure.isUnreachable || (await unreachableAmong(probe, [host])).length > 0) return [];
  return [unseenRefusal(question, failure)];
}

export function unseenRefusal(question: string, { why }: ReadFailure): Refusal {
  const reason = `cannot determine whether ${question}: ${why}`;
  return { name: 'unseen', reason, choices: [seeStatus('To see what is wrong with that host')] };
}
