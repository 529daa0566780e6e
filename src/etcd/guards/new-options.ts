// Tries the options that a platform is about to give to members, because it restarts all of them at the same moment.

import { Failure } from '../../core/failure.ts';
import type { Refusal, Risk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { otherHost } from '../client/client.ts';
import { readSettings } from '../client/read-settings.ts';
import { attempt } from '../client/reads.ts';
import { checkOptions } from '../client/try-settings.ts';
import type { Options } from '../model/options.ts';
import { unreadRefusals } from './hosts.ts';

/** Returns a refusal if the installed etcd would not start with the options that a change gives to its members. */
export async function optionRefusals(risk: Risk, probe: Probe): Promise<readonly Refusal[]> {
  if (risk.kind !== 'service' && risk.kind !== 'configuration') return [];
  const refusals = Object.entries(risk.changedOptions ?? {}).map(async ([host, options]) => {
    const undashed = risk.roleOptions?.[host]?.find(word => /^[a-z][\w-]*=/.test(word));
    if (undashed !== undefined) {
      const reason = `etcd on ${host} would not start with the option ${undashed}`;
      return [{ name: 'cannot-start', reason, note: `write it as --${undashed}` }];
    }
    // A new member has no settings yet, and gets the same etcd as the others.
    const hosts = risk.kind === 'service' ? [host] : probe.group(probe.cluster.group);
    return await refusalsOfFirst(probe, hosts, options);
  });
  // The same mistake on every member is named once.
  return (await Promise.all(refusals)).flat().slice(0, 1);
}

/** Tries the options on the first of the hosts that is set up to run etcd. */
async function refusalsOfFirst(probe: Probe, hosts: readonly string[], options: Options): Promise<readonly Refusal[]> {
  for (const host of hosts) {
    const tried = await attempt(async () => ({ value: await tryOptions(otherHost(probe, host), options) }));
    const refusals =
      'why' in tried
        ? await unreadRefusals(probe, host, `etcd on ${host} accepts the new options`, tried)
        : tried.value;
    if (refusals && (refusals.length > 0 || 'value' in tried)) return refusals;
  }
  return [];
}

/** Returns undefined if the host has no etcd to try them with. */
async function tryOptions(probe: Probe, options: Options): Promise<readonly Refusal[] | undefined> {
  const host = await readSettings(probe);
  const settings = host.afterReload ?? host.nextStart;
  const program = settings && (await probe.platform.findEtcd(probe, host));
  if (!settings || program === undefined) return undefined;
  const untried = Object.entries(options).filter(
    ([name, value]) => (host.running?.values.get(name)?.value ?? null) !== value,
  );
  if (untried.length === 0) return [];
  try {
    await checkOptions(probe, program, settings, Object.fromEntries(untried));
    return [];
  } catch (error) {
    if (!(error instanceof Failure) || error.code !== 'invalid-value') throw error;
    return [{ name: 'cannot-start', reason: error.message, ...error.advice }];
  }
}
