// The one function from a run's events to the state of each member. A running process and a resume both use it, so
// they cannot disagree.
import { clusterKey } from '../../../core/cluster.ts';
import { executionKey, type RunEvent, type WatchedVoter, type Where } from '../../../core/event.ts';
import { type ClusterAccess, type MembershipView, type Risk, refusalsOf, type Verdict } from '../../../core/guard.ts';
import { subjectsOfKey } from '../../../core/survey/checks.ts';
import type { ClusterRecord, Site } from './cluster-record.ts';
import { differencesIn } from './differences.ts';
import { newRow, nextRow, type Transition } from './member.ts';
import { acceptMembers, type ClusterReading, firstRecord, startOver, withReading } from './readings.ts';

type EventOf<Type extends RunEvent['type']> = Extract<RunEvent, { type: Type }>;

export interface RunRecord {
  /** The access settings of the run's own cluster. */
  readonly own: ClusterAccess;
  readonly clusters: readonly ClusterRecord[];
  /** The guard's verdicts on changes that have not begun. */
  readonly judged: readonly EventOf<'judged'>[];
  /** The voters that commands of unknown effect have stopped, or may have stopped. */
  readonly watched: readonly WatchedVoter[];
  /** The API servers before the first change of members. */
  readonly apiServers?: EventOf<'api-servers'>;
  /** The hosts that the plans of the run leave stopped. */
  readonly plannedStops: readonly string[];
}

export const emptyRecord = (own: ClusterAccess): RunRecord => ({
  own,
  clusters: [],
  judged: [],
  watched: [],
  plannedStops: [],
});

/** Returns the record after an event, or the same object if the event concerns no cluster. */
export function advance(record: RunRecord, event: RunEvent, site: Site): RunRecord {
  switch (event.type) {
    case 'seen':
      return afterReading(record, event, site);
    case 'dry-run':
      // Readable members are reported before the dry run, so no report by now means that the cluster was unreadable.
      return record.clusters.length > 0 ? record : afterReading(record, { access: record.own }, site);
    case 'judged':
      return afterVerdict(record, event, site);
    case 'changing':
      return afterChange(record, event, site);
    case 'configured':
      return afterConfiguration(record, event, site);
    case 'examined':
      return update(record, findCluster(record, event.access), cluster => withExamination(cluster, event));
    case 'api-servers':
      return { ...record, apiServers: event };
    case 'planned-changes':
      return { ...record, plannedStops: record.plannedStops.concat(event.leavesStopped ?? []) };
    case 'watching':
      return { ...record, watched: event.voters };
    case 'resumed':
      return { ...record, judged: [] };
    case 'rechecked':
      return { ...record, clusters: record.clusters.map(startOver) };
    default:
      return record;
  }
}

/** Finds a cluster by its access settings. If the run has not used these yet, the view identifies it. */
export function findCluster(
  { clusters }: RunRecord,
  access: ClusterAccess,
  view?: MembershipView,
): ClusterRecord | undefined {
  const byRoute = clusters.find(({ routes }) => routes.includes(clusterKey(access)));
  return byRoute ?? clusters.find(({ latest }) => view && latest?.clusterId === view.clusterId);
}

/** The verdicts on the change that an execution is about to make. */
export function verdictsAt({ judged }: RunRecord, where: Where): readonly Verdict[] {
  return judged.filter(event => executionKey(event.where) === executionKey(where)).map(({ verdict }) => verdict);
}

function update(
  record: RunRecord,
  target: ClusterRecord | undefined,
  change: (cluster: ClusterRecord) => ClusterRecord,
): RunRecord {
  return { ...record, clusters: record.clusters.map(cluster => (cluster === target ? change(cluster) : cluster)) };
}

function afterReading(record: RunRecord, seen: Omit<ClusterReading, 'watched'>, site: Site): RunRecord {
  const { clusters, watched } = record;
  const reading = { ...seen, watched };
  const known = findCluster(record, seen.access, seen.view);
  const routes = [...new Set([...(known?.routes ?? []), clusterKey(seen.access)])];
  if (known) return update(record, known, cluster => ({ ...withReading(cluster, reading, site), routes }));
  return { ...record, clusters: [...clusters, { ...firstRecord(reading, site), routes }] };
}

function afterVerdict(record: RunRecord, event: EventOf<'judged'>, site: Site): RunRecord {
  const { risk, before } = event.verdict;
  if (!('access' in risk)) return record;
  // After a prompt or a retry, the guard judges the same risk again.
  const keyOf = ({ where, verdict }: EventOf<'judged'>): string => JSON.stringify([executionKey(where), verdict.risk]);
  const judged = [...record.judged.filter(other => keyOf(other) !== keyOf(event)), event];
  const healthy = before && before.healthy === before.voters ? findCluster(record, risk.access) : undefined;
  return { ...update(record, healthy, cluster => withRestartsEnded(cluster, site)), judged };
}

/** Earlier restarts are over once a guard has found all voters healthy before another change. */
function withRestartsEnded(cluster: ClusterRecord, site: Site): ClusterRecord {
  if (differencesIn(cluster, site).length > 0) return cluster;
  const members = cluster.members.map(row =>
    row.mayStop && row.mayStart ? { ...row, mayStop: row.state === 'stopped', mayStart: false } : row,
  );
  return { ...cluster, members };
}

function afterChange(record: RunRecord, { where, starts = [], mayStop }: EventOf<'changing'>, site: Site): RunRecord {
  const verdicts = verdictsAt(record, where);
  if (verdicts.length === 0 && starts.length === 0) return record;
  const task = where.name;
  // If a change begins despite membership changes by others, the user has allowed it.
  const isDespiteOthers = verdicts.flatMap(refusalsOf).some(({ name }) => name === 'cluster-changed');
  const targetOf = (risk: Risk): ClusterRecord | undefined =>
    'access' in risk ? (findCluster(record, risk.access) ?? findCluster(record, record.own)) : undefined;
  // A command of unknown effect lists the host that it endangers last, as one on which it may start etcd.
  const [started, disturbed] = mayStop ? [starts.slice(0, -1), starts.slice(-1)] : [starts, []];

  const clusters = record.clusters.map(before => {
    let cluster = isDespiteOthers ? acceptMembers(before) : before;
    for (const { risk } of verdicts) if (targetOf(risk) === before) cluster = withRisk(cluster, risk, task, site);
    return onHosts(onHosts(cluster, disturbed, { kind: 'disturb', task }), started, { kind: 'start' });
  });
  return { ...record, clusters, judged: record.judged.filter(({ verdict }) => !verdicts.includes(verdict)) };
}

/** The effects that a platform's configuration has shown count like those that a task declares. */
function afterConfiguration(record: RunRecord, { tasks, effects }: EventOf<'configured'>, site: Site): RunRecord {
  const starts = effects.flatMap(risk => (risk.kind === 'configuration' ? (risk.starts ?? []) : []));
  const clusters = record.clusters.map(before => {
    const own = effects.filter(risk => 'access' in risk && findCluster(record, risk.access) === before);
    const cluster = own.reduce((now, risk) => withRisk(now, risk, tasks.at(-1) ?? '', site), before);
    return onHosts(cluster, starts, { kind: 'start' });
  });
  return { ...record, clusters };
}

function withRisk(cluster: ClusterRecord, risk: Risk, task: string, site: Site): ClusterRecord {
  if (risk.kind === 'membership') return { ...cluster, memberChanges: [...cluster.memberChanges, risk] };
  if (risk.kind !== 'service') return cluster;
  const hosts = risk.anyHost ? [...site.hostsOf(risk.access), ...cluster.members.map(({ host }) => host)] : risk.hosts;
  if (risk.effect === 'restart')
    return onHosts(cluster, hosts, { kind: 'disturb', task, isRestart: !risk.keepsProcess });
  const isRestoring = cluster.isRestoring || risk.effect === 'restore';
  return { ...onHosts(cluster, hosts, { kind: 'stop', task }), isRestoring };
}

function onHosts(cluster: ClusterRecord, hosts: readonly string[], transition: Transition): ClusterRecord {
  const rows = withRowsFor(hosts, cluster).members;
  return { ...cluster, members: rows.map(row => (hosts.includes(row.host) ? nextRow(row, transition) : row)) };
}

function withRowsFor(hosts: readonly string[], cluster: ClusterRecord): ClusterRecord {
  const missing = new Set(hosts).difference(new Set(cluster.members.map(({ host }) => host)));
  return { ...cluster, members: [...cluster.members, ...missing.values().map(newRow)] };
}

/** A connection is entered into the rows of both of its ends. */
function withExamination(cluster: ClusterRecord, { access, passed, unproven }: EventOf<'examined'>): ClusterRecord {
  const touches = new Map(unproven.map(({ on, cause }) => [on, cause]));
  const checksOf = (host: string): readonly string[] => passed.filter(key => subjectsOfKey(key).includes(host));
  const members = withRowsFor([...touches.keys()], cluster).members.map(row =>
    nextRow(row, { kind: 'examined', passed: checksOf(row.host), touchedBy: touches.get(row.host) }),
  );
  const memberChecks = new Set(members.flatMap(({ host }) => checksOf(host)));
  const examinedThrough = cluster.examinedThrough ?? access;
  return { ...cluster, members, passed: passed.filter(key => !memberChecks.has(key)), examinedThrough };
}
