import { CLOCK_LIMIT_MS, dataPathsIn, startSettings, withoutTimes } from '../../etcd/client/survey/member-data.ts';
import type { Installation } from '../../etcd/model/survey/host.ts';
import type { NodeReport } from './node-report.ts';

/**
 * Returns the part of an examination by which the survey and the guards judge a host. It is undefined if the settings
 * name no data directory, because the examination then looks at the usual one, and etcd would use another.
 */
export function installationIn({ host, data, addresses }: NodeReport, clockOffsetMs: number): Installation | undefined {
  const { directory, owner, createdMs, writtenMs, isFounder, historyMs, isRestored, unmounted, nested } = data;
  if (!host || host.unreadable.length > 0 || dataPathsIn(startSettings(host)).dataDir !== directory) return undefined;
  const found = owner && { ...owner, createdMs, writtenMs: writtenMs || undefined, isFounder, historyMs, isRestored };
  const isOnTime = Math.abs(clockOffsetMs) < CLOCK_LIMIT_MS;
  return {
    settings: host,
    dataDir: directory,
    data: isOnTime ? found : withoutTimes(found),
    unmounted,
    nested,
    addresses,
  };
}
