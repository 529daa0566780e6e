import type { ScriptName } from '../../host/scripts/named-script.ts';
import type { Situation } from '../situation.ts';
import type { CheckName } from './all.ts';

/** What each script reads, and the checks that cannot pass without it. A failed examination has a finding of its own. */
const READINGS: Partial<Record<ScriptName, readonly [subject: string, ...checks: CheckName[]]>> = {
  'certificates-in': ["a client's certificate", 'certificates'],
  'file-bytes': ['a database', 'identity'],
  'find-api-server': ['the API server', 'api-servers'],
  'follow-paths': ['the connections', 'links', 'clients'],
  'inspect-start': ['the files that etcd needs', 'restart'],
  'read-member-data': ['a data directory', 'identity'],
  'snapshot-schedule': ['the schedule of snapshots', 'backups'],
};

/** Names what a check lacks because a script has failed. */
export function scriptGaps(check: CheckName, { failedScripts = [] }: Situation): readonly string[] {
  const gaps = failedScripts.flatMap(({ script, node, why }) => {
    const [subject, ...checks] = READINGS[script] ?? [''];
    return checks.includes(check) ? [`${subject} on ${node} could not be read: ${why}`] : [];
  });
  return [...new Set(gaps)].toSorted();
}
