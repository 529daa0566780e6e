import { expect, test } from 'vitest';
import { parseServiceLog } from '../../../src/platforms/bcm/commits/service-log.ts';

const TIMES = { localTime: 'Wed Mar  4 00:00:30 2026\n', nowMs: 100_000, sinceMs: 40_000 };

test("events of etcd and Kubernetes get the run's time, whatever the zone and the clock of the head node", () => {
  const log = [
    'Tue Mar  3 23:50:00 2026 [notice] k1: Service etcd was stopped',
    'Tue Mar  3 23:59:50 2026 [notice] k1: Service etcd was not restarted',
    'Tue Mar  3 23:59:55 2026 [warning] k2: Service etcd died',
    'Wed Mar 4 00:00:10 2026 [notice] gpu7: Service slurmd was restarted',
    'Wed Mar 4 00:00:20 2026 [notice] head: Service kube-apiserver was restarted',
    'Wed Mar 4 00:00:20 2026 [notice] head: Service kube-apiserver was restarted',
  ];
  expect(parseServiceLog(log.join('\n'), TIMES)).toEqual([
    { atMs: 65_000, host: 'k2', service: 'etcd', action: 'died' },
    { atMs: 90_000, host: 'head', service: 'kube-apiserver', action: 'restarted' },
  ]);
});

test.each(['', '2026-03-04T00:00:20 k1 etcd restarted'])(
  'the unparsable event log %j is an error, and is not read as having no restarts',
  log => {
    expect(() => parseServiceLog(log, TIMES)).toThrow('no past events in a known form');
  },
);
