// Names the programs beside etcd: a failed unit may be the cause of a malfunction, and a job may say what it did to etcd.

import { withoutNumbers } from '../../../facts/host/log/lines.ts';
import { ETCD_UNIT } from '../../evidence/host-clues.ts';
import type { Situation } from '../../situation.ts';
import type { HostNote } from '../check.ts';

const MAX_NOTES = 4;

export function otherPrograms({ closerLooks, nodes }: Situation): readonly HostNote[] {
  const notes = [...(closerLooks ?? [])].flatMap(([host, { failedUnits, mentions }]) => {
    // The checks of the members explain the failures of etcd itself.
    const isOwn = (unit: string): boolean => unit === ETCD_UNIT && nodes.some(({ name }) => name === host);
    const failures = [...failedUnits].filter(([unit]) => !isOwn(unit));
    return [
      ...failures.map(([unit, error]) => ({ host, hasFailed: true, text: describeFailure(unit, error) })),
      ...[...mentions].map(([program, line]) => ({ host, hasFailed: false, text: describeMention(program, line) })),
    ];
  });
  const failuresFirst = notes.toSorted((a, b) => Number(b.hasFailed) - Number(a.hasFailed));
  return [...Map.groupBy(failuresFirst, ({ text }) => withoutNumbers(text)).values()].slice(0, MAX_NOTES).map(group => {
    const hosts = [...new Set(group.map(({ host }) => host))].toSorted();
    return { hosts, text: `on ${hosts.join(', ')}, ${group[0]?.text}` };
  });
}

const describeFailure = (unit: string, error: string): string =>
  unit === ETCD_UNIT ? `${unit} has failed: ${error}` : `${unit} has failed; its journal says why`;

const describeMention = (program: string, line: string): string =>
  line ? `${program} has logged: ${line}` : `${program} has logged something about etcd`;
