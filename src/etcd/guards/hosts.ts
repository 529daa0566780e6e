import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { readCommand } from '../../host/read-command.ts';
import { describeFailure, otherHost } from '../client/client.ts';
import type { Cluster, ObservedMember } from '../model/cluster.ts';
import { isStarted } from '../model/cluster.ts';

/**
 * The member that runs on this host. BCM names a member after its node; a host that no member is named after is asked
 * for its addresses, because a member may be called otherwise.
 * Throws Failure `unknown-state` where that can't be told, so that a voter is never taken for none.
 */
export async function memberOn(probe: Probe, host: string, { members }: Cluster): Promise<ObservedMember | undefined> {
  const [named, ...others] = members.filter(m => sameHost(m.name, host) || hostsOf(m).includes(host));
  if (named && others.length === 0) return named;
  if (!isHost(probe, host)) return await memberAt(probe, host, members);
  // A member that was never started has no name, but it has no vote to lose either: a learner. A voter is down already. Where several
  // have one name, it does not tell where they run.
  const isShared = (name: string) => members.filter(m => m.name === name).length > 1;
  const unaccounted = members.filter(m => isStarted(m) && (isShared(m.name) || !isHost(probe, m.name)));
  if (!named && unaccounted.length === 0) return undefined;
  try {
    const out = await otherHost(probe, host).read(readCommand(['hostname', '-I'], { timeoutMs: 10_000 }));
    const addresses = out.stdout.split(/\s+/);
    return members.find(m => hostsOf(m).some(address => addresses.includes(address)));
  } catch (error) {
    // A host that is away is still known by its address in the inventory.
    const isPlaced = (m: ObservedMember): boolean => hostsOf(m).some(address => probe.hostAt(address) !== undefined);
    if (!named && unaccounted.every(isPlaced))
      return members.find(m => hostsOf(m).some(at => probe.hostAt(at) === host));
    const who = (named ? [named, ...others] : unaccounted).map(m => m.name).join(', ');
    throw new Failure('unknown-state', `cannot tell whether ${host} runs ${who}: ${describeFailure(error)}`, {
      hint: named
        ? `several members have the name ${named.name}: bring ${host} back, so that its addresses tell which it is`
        : `name the member ${host} in the inventory as etcd does: ${who}`,
    });
  }
}

/** A host that only a command names, such as `ssh etcd-two`: the member with the address that this name has where the command runs. */
async function memberAt(
  probe: Probe,
  host: string,
  members: readonly ObservedMember[],
): Promise<ObservedMember | undefined> {
  const out = await probe.read(readCommand(['getent', 'ahosts', '--', host], { timeoutMs: 10_000 }));
  const addresses = out.stdout.split('\n').map(line => line.split(/\s/, 1)[0] ?? '');
  if (out.code === 0) return members.find(m => hostsOf(m).some(address => addresses.includes(address)));
  throw new Failure('unknown-state', `cannot tell whether ${host} runs a member: ${probe.name} knows no such host`, {
    hint: 'name the host as the inventory does',
  });
}

/** False only if no process of etcd is on any of the hosts, and the run has started none so far. */
export async function mayRunEtcd(probe: Probe, hosts: readonly string[]): Promise<boolean> {
  if (probe.assumed.some(({ kind }) => kind === 'start' || kind === 'membership')) return true;
  const command = readCommand(['pgrep', '-x', 'etcd'], { timeoutMs: 10_000 });
  const found = await Promise.all(hosts.map(host => otherHost(probe, host).read(command)));
  // 1: none; anything else: unknown.
  return found.some(({ code }) => code !== 1);
}

const hostsOf = ({ peerUrls }: ObservedMember): readonly string[] => peerUrls.map(hostOf);

/** Those of these hosts that can't be asked anything. */
export async function unreachableAmong(probe: Probe, hosts: readonly string[]): Promise<readonly string[]> {
  const answers = await Promise.all(
    hosts.map(async host => {
      try {
        await otherHost(probe, host).read(readCommand(['hostname', '-I'], { timeoutMs: 10_000 }));
        return true;
      } catch (error) {
        describeFailure(error);
        return false;
      }
    }),
  );
  return hosts.filter((_, i) => !answers[i]);
}

function isHost(probe: Probe, name: string): boolean {
  try {
    otherHost(probe, name);
    return true;
  } catch (error) {
    if (error instanceof Failure && error.code === 'no-hosts') return false;
    throw error;
  }
}

/** `node001` and `node001.cm.cluster` are one host. */
function sameHost(a: string, b: string): boolean {
  return a === b || (a !== '' && (a.startsWith(`${b}.`) || b.startsWith(`${a}.`)));
}

function hostOf(url: string): string {
  return URL.canParse(url) ? new URL(url).hostname.replace(/^\[|\]$/g, '') : '';
}
