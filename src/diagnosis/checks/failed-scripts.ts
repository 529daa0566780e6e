import type { ScriptName } from '../../host/scripts/named-script.ts';
import { describeLateRead } from '../../host/timeouts.ts';
import type { Situation } from '../situation.ts';
import type { CheckName } from './all.ts';

/** The subject of each script, and the checks that cannot pass without it. A failed examination has a finding of its own. */
const READINGS: Partial<Record<ScriptName, readonly [subject: string, ...checks: CheckName[]]>> = {
  'certificates-in': ["a client's certificate", 'certificates'],
  'file-bytes': ['a database', 'identity'],
  'find-api-server': ['the API server', 'api-servers'],
  'follow-paths': ['the connections', 'links', 'clients'],
  'inspect-start': ['the files that etcd needs', 'restart'],
  'read-member-data': ['a data directory', 'identity'],
  'snapshot-schedule': ['the schedule of snapshots', 'backups'],
};

/** The programs without which the examination goes on, and what it then leaves out of a check. */
const PROGRAMS: Partial<Record<CheckName, readonly [program: string, subject: string]>> = {
  certificates: ['openssl', 'the keys'],
  members: ['findmnt', 'the mounts'],
};

/** The checks that rest on other programs. A late read that neither table has counts against the check of the members. */
const CHECKS_OF_PROGRAMS: Readonly<Record<string, readonly CheckName[]>> = {
  cmsh: ['membership', 'api-servers'],
  find: ['backups'],
  stat: ['backups'],
  'snapshot-sums': ['backups'],
};

function checksRestingOn(program: string): readonly CheckName[] {
  const [, ...checks] = new Map(Object.entries(READINGS)).get(program) ?? [''];
  return checks.length > 0 ? checks : (CHECKS_OF_PROGRAMS[program] ?? ['members']);
}

/** Names what a check lacks because a script has failed or has missed a program, or because a read has timed out. */
export function scriptGaps(
  check: CheckName,
  { failedScripts = [], lateReads = [], nodes }: Situation,
): readonly string[] {
  const gaps = failedScripts.flatMap(({ script, node, why }) => {
    const [subject, ...checks] = READINGS[script] ?? [''];
    return checks.includes(check) ? [`${subject} on ${node} could not be read: ${why}`] : [];
  });
  gaps.push(...lateReads.filter(late => checksRestingOn(late.program).includes(check)).map(describeLateRead));
  const [program = '', subject] = PROGRAMS[check] ?? [];
  for (const { name, report } of nodes)
    if (report?.missingPrograms?.includes(program))
      gaps.push(`${subject} on ${name} could not be read: ${program} is not installed`);
  return [...new Set(gaps)].toSorted();
}
