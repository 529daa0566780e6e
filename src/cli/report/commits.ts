// Sets what a platform has logged after each commit beside what the plan expected.
import type { StampedEvent } from '../../core/event.ts';
import type { ServiceEvent } from '../../core/platform/provisioning.ts';
import type { ReportedChange } from './changes.ts';

export interface Commits {
  readonly heading: string;
  readonly rows: readonly Commit[];
}

interface Commit {
  readonly atMs: number;
  readonly title: string;
  readonly expected: readonly string[];
  /** The events between this commit and the next. */
  readonly logged: readonly string[];
}

/** The log has whole seconds, so an event can seem to precede its cause by this much. */
const RESOLUTION_MS = 1000;

/** Returns undefined if the run has recorded no log. */
export function commitsOf(events: readonly StampedEvent[], changes: readonly ReportedChange[]): Commits | undefined {
  const log = events.findLast(event => event.type === 'service-log');
  if (!log) return undefined;
  const commits = changes.filter(change => log.modules.includes(change.module) && expectedOf(change).length > 0);
  const causeOf = ({ atMs }: ServiceEvent) => commits.findLast(({ begunAtMs }) => begunAtMs - RESOLUTION_MS < atMs);
  const effects = Map.groupBy(log.entries, causeOf);
  const rows = commits.map(commit => {
    const { begunAtMs: atMs, title } = commit;
    const whyUnread = atMs > log.atMs ? 'the run has not read the log since' : log.whyUnread;
    const logged = whyUnread === undefined ? describe(effects.get(commit) ?? [], atMs) : [`unknown: ${whyUnread}`];
    return { atMs, title, expected: expectedOf(commit), logged };
  });
  return { heading: `What ${log.of} did after each commit`, rows };
}

function expectedOf({ verdicts, starts }: ReportedChange): readonly string[] {
  const expected = starts.length > 0 ? [`starts on ${starts.join(', ')}`] : [];
  for (const { risk } of verdicts) {
    if (risk.kind !== 'service') continue;
    expected.push(`${risk.effect === 'restart' ? 'restarts' : 'stops'} on ${risk.hosts.join(', ')}`);
    if (risk.mayRestart) expected.push(`may restart on ${risk.mayRestart.hosts.join(', ')}`);
  }
  return expected;
}

/** Returns lines such as `after 11 s: etcd restarted on node001, node002`. */
function describe(entries: readonly ServiceEvent[], committedAtMs: number): readonly string[] {
  if (entries.length === 0) return ['nothing'];
  const alike = Map.groupBy(entries, ({ atMs, service, action }) => {
    const seconds = Math.max(0, Math.round((atMs - committedAtMs) / 1000));
    return `after ${seconds} s: ${service} ${action}`;
  });
  return [...alike].map(([what, same]) => `${what} on ${same.map(({ host }) => host).join(', ')}`);
}
