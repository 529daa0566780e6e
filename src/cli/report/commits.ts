// Sets what a platform has logged after each commit beside what quorate assumes, and finds the differences.
import type { StampedEvent } from '../../core/event.ts';
import type { Risk } from '../../core/guard.ts';
import type { ServiceEvent } from '../../core/platform/provisioning.ts';
import { type ReportedChange, stepTitle } from './changes.ts';

export interface Commits {
  /** The name of the platform. */
  readonly of: string;
  readonly rows: readonly Commit[];
}

export interface Commit {
  readonly atMs: number;
  readonly title: string;
  readonly assumed: readonly string[];
  readonly logged: readonly string[];
  /** Where the log differs from the assumption. */
  readonly differences: readonly string[];
}

type Log = Extract<StampedEvent, { type: 'service-log' }>;

/** A change, as far as it concerns the platform's services. */
interface Change {
  readonly title: string;
  readonly begunAtMs: number;
  /** When the platform had taken the change, as far as that is known. Delays count from here. */
  readonly sentAtMs: number;
  readonly isCommit: boolean;
  readonly risks: readonly Risk[];
  readonly starts: readonly string[];
  /** True if no healthy voter goes down, so that a member which it stops may be down already. */
  readonly keepsVoters?: boolean;
}

type Effects = Pick<Change, 'risks' | 'starts'>;

interface Assumption {
  readonly verb: 'start' | 'restart' | 'stop';
  readonly host: string;
}

/** A change, and the entries of the log that have been put down to it. */
interface Cause {
  readonly change: Change;
  /** The assumptions that no entry has met yet. */
  readonly open: Set<Assumption>;
  readonly entries: { readonly entry: ServiceEvent; readonly as?: Assumption }[];
}

/** The log has whole seconds, so an event can seem to precede its cause by this much. */
const RESOLUTION_MS = 1000;

/** Returns undefined if the run has recorded no log. */
export function commitsOf(events: readonly StampedEvent[], changes: readonly ReportedChange[]): Commits | undefined {
  const log = events.findLast(event => event.type === 'service-log');
  if (!log) return undefined;
  const causes = changesIn(events, changes, log)
    .map((change): Cause => ({ change, open: new Set(assumptionsOf(change)), entries: [] }))
    .filter(({ change, open }) => change.isCommit || open.size > 0);
  for (const entry of log.entries) attribute(entry, causes);
  return { of: log.of, rows: causes.filter(({ change }) => change.isCommit).map(cause => rowOf(cause, log)) };
}

/** For a user's own call of cmsh, what the run has found committed counts, and not what its words say. */
function changesIn(events: readonly StampedEvent[], changes: readonly ReportedChange[], log: Log): readonly Change[] {
  const found = events.filter(event => event.type === 'configured').filter(({ effects }) => effects.length > 0);
  const ofCommands = found.map(({ tasks, sinceMs, effects: risks }): Change => {
    const starts = risks.flatMap(risk => (risk.kind === 'configuration' ? (risk.starts ?? []) : []));
    return { title: tasks.join(', '), begunAtMs: sinceMs, sentAtMs: sinceMs, isCommit: true, risks, starts };
  });
  const sent = events.filter(event => event.type === 'settling');
  const others = changes.map(({ title, begunAtMs, module, verdicts, starts }): Change => {
    const sentAtMs = sent.find(({ atMs, where }) => atMs >= begunAtMs && stepTitle(where) === title)?.atMs ?? begunAtMs;
    const risks = verdicts.map(({ risk }) => risk);
    const keepsVoters = verdicts.every(({ before, after }) => before?.healthy === after?.healthy);
    return { title, begunAtMs, sentAtMs, isCommit: log.modules.includes(module), risks, starts, keepsVoters };
  });
  const isCovered = ({ isCommit, begunAtMs }: Change): boolean =>
    !isCommit && found.some(({ sinceMs, atMs }) => sinceMs <= begunAtMs && begunAtMs <= atMs);
  return [...ofCommands, ...others.filter(change => !isCovered(change))].toSorted((a, b) => a.begunAtMs - b.begunAtMs);
}

function assumptionsOf({ risks, starts }: Effects): readonly Assumption[] {
  const outages = risks.flatMap((risk): Assumption[] =>
    risk.kind === 'service'
      ? risk.hosts.map(host => ({ verb: risk.effect === 'restart' ? 'restart' : 'stop', host }))
      : [],
  );
  const started = starts.filter(host => !outages.some(outage => outage.host === host && outage.verb === 'restart'));
  return [...started.map((host): Assumption => ({ verb: 'start', host })), ...outages];
}

/** Returns lines such as `etcd restarts on node001, node002`. */
export function describeAssumptions(change: Effects): readonly string[] {
  const lines = [...Map.groupBy(assumptionsOf(change), ({ verb }) => verb)].map(
    ([verb, same]) => `etcd ${verb}s on ${hostsOf(same)}`,
  );
  const others = change.risks.flatMap(risk => (risk.kind === 'service' ? (risk.mayRestart?.hosts ?? []) : []));
  if (others.length > 0) lines.push(`it probably keeps running on ${others.join(', ')}`);
  return lines.length > 0 ? lines : ['etcd is left alone'];
}

/** An entry belongs to the last change of its host if that is still waiting for it, or else to the last commit. */
function attribute(entry: ServiceEvent, causes: readonly Cause[]): void {
  const before = (slackMs: number) => causes.filter(({ change }) => change.begunAtMs - slackMs < entry.atMs);
  const concernsHost = ({ change }: Cause): boolean => assumptionsOf(change).some(({ host }) => host === entry.host);
  for (const slackMs of [0, RESOLUTION_MS]) {
    const cause = before(slackMs).findLast(concernsHost);
    const met = cause?.open.values().find(assumption => meets(entry, assumption));
    if (!cause || !met) continue;
    if (entry.action !== 'died') cause.open.delete(met);
    cause.entries.push({ entry, as: met });
    return;
  }
  const earlier = before(RESOLUTION_MS);
  const last = earlier.at(-1);
  const isOwnDoing = last && !last.change.isCommit && concernsHost(last);
  if (!isOwnDoing) earlier.findLast(({ change }) => change.isCommit)?.entries.push({ entry });
}

const isOfEtcd = ({ service }: ServiceEvent): boolean => service.startsWith('etcd');

/** As in the vendor's article, a new member may die a few times before it has its certificates. */
const ACTIONS: Readonly<Record<Assumption['verb'], readonly string[]>> = {
  start: ['started', 'restarted', 'died'],
  restart: ['started', 'restarted'],
  stop: ['stopped'],
};

const meets = (entry: ServiceEvent, { verb, host }: Assumption): boolean =>
  isOfEtcd(entry) && entry.host === host && ACTIONS[verb].includes(entry.action);

function rowOf(cause: Cause, log: Log): Commit {
  const { sentAtMs: atMs, title } = cause.change;
  const row = { atMs, title, assumed: describeAssumptions(cause.change) };
  const whyUnread = atMs > log.atMs ? 'the run has not read the log since' : log.whyUnread;
  if (whyUnread !== undefined) return { ...row, logged: [`unknown: ${whyUnread}`], differences: [] };
  const secondsTo = (laterMs: number): number => Math.max(0, Math.round((laterMs - atMs) / 1000));
  const logged = listed(
    cause.entries.map(({ entry }) => entry),
    ({ atMs: whenMs, service, action }) => `after ${secondsTo(whenMs)} s: ${service} ${action}`,
  );
  const { reactionMs = Number.POSITIVE_INFINITY } = log;
  const due = [...cause.open].filter(({ verb }) => verb !== 'stop' || !cause.change.keepsVoters);
  const missing = listed(due, ({ verb }) => `no ${verb} within ${secondsTo(log.atMs)} s`);
  const isOverdue = log.atMs - atMs > reactionMs;
  const ofEtcd = cause.entries.filter(({ entry }) => isOfEtcd(entry));
  const unassumed = ofEtcd.filter(({ as }) => !as).map(({ entry }) => entry);
  const late = ofEtcd.filter(({ entry, as }) => as && as.verb !== 'start' && entry.atMs - atMs > reactionMs);
  const differences = [
    ...listed(unassumed, ({ action }) => `etcd ${action}`),
    ...listed(
      late.map(({ entry }) => entry),
      ({ action }) => `etcd ${action} later than ${reactionMs / 1000} s`,
    ),
    ...(isOverdue ? missing : []),
  ];
  const lines = isOverdue ? logged : [...logged, ...missing.map(line => `so far, ${line}`)];
  return { ...row, logged: lines.length > 0 ? lines : ['nothing'], differences };
}

/** Returns a line for each text that the items have, with their hosts. */
function listed<Item extends { readonly host: string }>(
  items: readonly Item[],
  textOf: (item: Item) => string,
): string[] {
  return [...Map.groupBy(items, textOf)].map(([text, same]) => `${text} on ${hostsOf(same)}`);
}

const hostsOf = (items: readonly { readonly host: string }[]): string =>
  [...new Set(items.map(({ host }) => host))].join(', ');
