// Names the programs beside etcd: a failed unit may be the cause of a malfunction, and a job may say what it did to etcd.

import { withoutNumbers } from '../../../facts/host/log/lines.ts';
import type { Situation } from '../../situation.ts';

const MOST_NOTES = 4;

/** These programs kill processes, and their logs have a known form. Any other log may hold a password. */
const QUOTED_PROGRAMS = new Set(['kernel', 'earlyoom', 'nohang', 'oomd', 'systemd-oomd']);

const ETCD_UNIT = 'etcd.service';

export function otherPrograms({ closerLooks, nodes }: Situation): readonly string[] {
  const notes = [...(closerLooks ?? [])].flatMap(([host, { failedUnits, mentions }]) => {
    // The checks of the members explain the failures of etcd itself.
    const isOwn = (unit: string): boolean => unit === ETCD_UNIT && nodes.some(({ name }) => name === host);
    const failures = [...failedUnits].filter(([unit]) => !isOwn(unit));
    const errors = [...failedUnits.values()];
    const others = [...mentions].filter(([, line]) => !errors.some(error => error.includes(line)));
    return [
      ...failures.map(([unit, error]) => ({ host, hasFailed: true, text: describeFailure(unit, error) })),
      ...others.map(([program, line]) => ({ host, hasFailed: false, text: describeMention(program, line) })),
    ];
  });
  const failuresFirst = notes.toSorted((a, b) => Number(b.hasFailed) - Number(a.hasFailed));
  return [...Map.groupBy(failuresFirst, ({ text }) => withoutNumbers(text)).values()]
    .slice(0, MOST_NOTES)
    .map(group => {
      const hosts = [...new Set(group.map(({ host }) => host))].toSorted();
      return `on ${hosts.join(', ')}, ${group[0]?.text}`;
    });
}

const describeFailure = (unit: string, error: string): string =>
  unit === ETCD_UNIT ? `${unit} has failed: ${error}` : `${unit} has failed; its journal says why`;

const describeMention = (program: string, line: string): string =>
  QUOTED_PROGRAMS.has(program) ? `${program} has logged: ${line}` : `${program} has logged something about etcd`;
