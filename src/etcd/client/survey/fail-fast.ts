// Ends the wait for a member's answer once it is certain that none will come. etcdctl would use up its whole timeout.
import type { Probe } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { within } from '../../../core/limits/within.ts';
import type { ValueOrReason } from '../../model/value-or-reason.ts';
import { otherHost } from '../client.ts';
import { addressOf, refusesConnections } from '../reachable-endpoints.ts';

/** A healthy member responds within milliseconds. After this time, its host is checked for the cause. */
const USUAL_MS = 500;

/** Returns the answer of the member at `urls`, or earlier the reason why it cannot give one. */
export async function failFastIfUnavailable<T>(
  probe: Probe,
  urls: readonly string[],
  pending: Promise<ValueOrReason<T>>,
): Promise<ValueOrReason<T>> {
  const early = await within(probe, USUAL_MS, pending);
  if (early) return early;
  const reason = orNothing(() => whyUnavailable(probe, urls));
  return await Promise.race([pending, reason.then(found => found ?? pending)]);
}

async function whyUnavailable(probe: Probe, urls: readonly string[]): Promise<ValueOrReason<never> | undefined> {
  // An etcd that keeps crashing has its port open for moments.
  const refusals = await Promise.all(urls.map(url => refusesConnections(probe, url)));
  if (!refusals.includes(false)) return { why: `nothing listens at ${urls.join(', ')}`, isClosed: true };

  // etcd opens its port at once, but serves clients only after it has told systemd that it is ready.
  const { etcd } = probe.platform;
  const host = probe.hostAt(addressOf(urls[0] ?? '')?.host ?? '');
  if (host === undefined || etcd.supervisor !== undefined) return undefined;
  const { state, detail } = await etcd.readProcess(otherHost(probe, host));
  return state === 'activating' && detail === 'start' ? { why: 'it is still starting' } : undefined;
}
