// Quotes the programs beside etcd: a failed unit may be the cause of a malfunction, and a job may say what it did to etcd.

import { withoutNumbers } from '../../log/lines.ts';
import type { Situation } from '../../situation.ts';

const MOST_QUOTES = 4;

export function otherPrograms({ closerLooks, nodes }: Situation): readonly string[] {
  const quotes = [...(closerLooks ?? [])].flatMap(([host, { failedUnits, mentions }]) => {
    // The checks of the members explain the failures of etcd itself.
    const isOwn = (unit: string): boolean => unit === 'etcd.service' && nodes.some(({ name }) => name === host);
    const failures = [...failedUnits].filter(([unit]) => !isOwn(unit));
    const errors = [...failedUnits.values()];
    const others = [...mentions].filter(([, line]) => !errors.some(error => error.includes(line)));
    return [
      ...failures.map(([unit, error]) => ({ host, hasFailed: true, text: `${unit} has failed: ${error}` })),
      ...others.map(([program, line]) => ({ host, hasFailed: false, text: `${program} has logged: ${line}` })),
    ];
  });
  const failuresFirst = quotes.toSorted((a, b) => Number(b.hasFailed) - Number(a.hasFailed));
  return [...Map.groupBy(failuresFirst, ({ text }) => withoutNumbers(text)).values()]
    .slice(0, MOST_QUOTES)
    .map(group => {
      const hosts = [...new Set(group.map(({ host }) => host))].toSorted();
      return `on ${hosts.join(', ')}, ${group[0]?.text}`;
    });
}
