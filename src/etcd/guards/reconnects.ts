// Refuses to stop a healthy voter that holds connections which it could not make again.
import { seeStatus } from '../../core/commands/choice.ts';
import type { GuardContext, Refusal, ServiceRisk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import type { EtcdSettings } from '../../core/platform/settings.ts';
import { cachedRead } from '../../host/read-cache.ts';
import { hasChangedSinceStart } from '../../host/read-file.ts';
import { otherHost } from '../client/client.ts';
import { type Connection, tryConnections } from '../client/paths/connections.ts';
import { readCluster } from '../client/read-cluster.ts';
import { readSettings } from '../client/read-settings.ts';

/**
 * Returns a refusal if the member on `host` would not get its connections with the voters on `peers` back. It needs
 * positive evidence, and gives way to a restart that may be the repair.
 */
export async function connectionRefusals(
  risk: ServiceRisk,
  { host, peers }: { readonly host: string; readonly peers: readonly string[] },
  { probe, isUndo, hasProvenConnections, hasSkippedChanges }: GuardContext,
): Promise<readonly Refusal[]> {
  const bringsSettings = risk.changesSettings === true || risk.roleOptions?.[host] !== undefined;
  if (peers.length === 0 || isUndo || bringsSettings || hasProvenConnections?.(host)) return [];
  const ends = [host, ...peers];
  const isBroken = ({ kind, subjects, result, end }: Connection): boolean =>
    kind === 'peer' &&
    result === 'failed' &&
    end !== 'own-files' &&
    subjects.includes(host) &&
    subjects.every(one => ends.includes(one) && !hasSkippedChanges?.(one));
  if (!(await readConnections(probe, risk)).some(isBroken)) return [];
  // A single failed connection is too little evidence on a busy machine.
  const broken = (await readConnections(probe, risk)).filter(isBroken);
  const isReissued = probe.platform.reissuesCertificates === true && risk.effect === 'stop';
  const [first] = broken.filter(({ end }) => !(isReissued && end.endsWith('-rejected')));
  if (!first || (await orNothing(() => wouldStartDifferently(otherHost(probe, host))))) return [];
  const reason = `etcd on ${host} would not get its connections back, because ${first.why}`;
  return [{ name: 'cannot-start', reason, note: 'first repair that connection', choices: [seeStatus('To see how')] }];
}

async function readConnections(probe: Probe, { access }: ServiceRisk): Promise<readonly Connection[]> {
  const live = { ...probe, assumed: [] };
  const read = async () =>
    (await orNothing(async () => tryConnections(live, await readCluster(live, access), access))) ?? [];
  const key = `connections ${JSON.stringify(access)}`;
  return await cachedRead(probe, { key, topic: 'setup' }, read);
}

/** True if a restart would load other settings or authorities, so that its connections cannot be predicted. */
async function wouldStartDifferently(probe: Probe): Promise<boolean> {
  const { running, nextStart, conditions } = await readSettings(probe);
  if (!running || !nextStart) return false;
  const textOf = ({ values }: EtcdSettings): string =>
    JSON.stringify([...values].map(([name, { value }]) => `${name}=${value}`).toSorted());
  if (textOf(running) !== textOf(nextStart)) return true;
  const loadedOnce = [running.peerCertificate.authority, running.values.get('config-file')?.value];
  return await hasChangedSinceStart(
    probe,
    conditions?.pid ?? 0,
    loadedOnce.filter(path => path !== undefined),
  );
}
