// Builds the content of a run's report. html.ts and markdown.ts only format it.

import type { WrittenChoice } from '../../core/commands/choice.ts';
import type { RunResult, StampedEvent } from '../../core/event.ts';
import { refusalsOf } from '../../core/guard.ts';
import { dateAndTime } from '../../core/units/times.ts';
import { isMap } from '../../core/value.ts';
import type { JournalContents } from '../../runner/journal/read.ts';
import { listedInputs } from '../../runner/recovery/earlier-runs/earlier-run.ts';
import { recordedEnding } from '../output/ending/ending.ts';
import { memberNames, quorumLine } from '../output/membership.ts';
import { formatDuration } from '../output/text/format.ts';
import { withVisibleText } from '../output/text/visible-events.ts';
import { changesOf, type ReportedChange, stepTitle } from './changes.ts';
import { type Commits, commitsOf } from './commits.ts';
import { type MembershipHistory, membershipOf } from './membership.ts';
import { reportedEvents } from './reported-events.ts';
import { killedAt, type TimelineEntry, timelineOf } from './timeline.ts';

export interface RunReport {
  readonly playbook: string;
  readonly outcome: RunResult | 'running' | 'killed';
  /** The reason why the run did not succeed. */
  readonly message?: string;
  /** The commands that the run offered at its end. */
  readonly choices: readonly WrittenChoice[];
  /** Labelled facts about the run, such as who started it, when and why. */
  readonly facts: readonly { readonly label: string; readonly text: string }[];
  readonly membership: MembershipHistory;
  readonly timeline: readonly TimelineEntry[];
  readonly changes: readonly ReportedChange[];
  readonly commits?: Commits | undefined;
  readonly decisions: readonly Decision[];
  readonly snapshots: readonly Snapshot[];
  readonly warnings: readonly string[];
}

/** A refusal, or the user's override of a check. */
interface Decision {
  readonly atMs: number;
  readonly kind: 'override' | 'refusal';
  readonly text: string;
}

interface Snapshot {
  readonly atMs: number;
  readonly use: 'taken' | 'checked';
  readonly host: string;
  readonly path: string;
  readonly sha256: string;
  readonly bytes: number;
  /** The snapshot's revision, or 0 if it is unknown. */
  readonly revision: number;
}

/** Builds the report from a journal that was read without its values. */
export function reportOf(journal: JournalContents, isRunning: boolean): RunReport {
  const { header } = journal;
  const events = reportedEvents(journal);
  const last = events.at(-1);
  const end = last?.type === 'run-ended' && !isRunning ? last : undefined;
  const changes = changesOf(events);
  const decisions = [...events.flatMap(decisionIn), ...changes.flatMap(overridesOf)];
  const snapshots = Map.groupBy(events.flatMap(snapshotIn), ({ path, sha256 }) => `${sha256} ${path}`);
  return withVisibleText({
    playbook: header.about.playbook,
    outcome: end?.outcome ?? (isRunning ? 'running' : 'killed'),
    ...(end?.error && { message: end.error.message }),
    choices: (end && recordedEnding(events))?.advice.choices ?? [],
    facts: factsOf(journal, end !== undefined),
    membership: membershipOf(events, changes, header.about.inventory.hosts),
    timeline: [...timelineOf(events), ...(isRunning ? [] : killedAt(last))],
    changes,
    commits: commitsOf(events, changes),
    decisions: decisions.toSorted((a, b) => a.atMs - b.atMs),
    snapshots: [...snapshots.values()].flatMap(same => same.slice(0, 1)),
    warnings: [...new Set(events.flatMap(event => (event.type === 'warning' ? [event.message] : [])))],
  });
}

function factsOf(journal: JournalContents, hasEnded: boolean): RunReport['facts'] {
  const { events } = journal;
  const { run, about } = journal.header;
  const [first, last] = [events[0], events.at(-1)];
  const inputs = Object.entries(listedInputs(journal)).map(
    ([name, value]) => `${name}=${typeof value === 'string' ? value : JSON.stringify(value)}`,
  );
  const readings = events.filter(event => event.type === 'membership');
  const [before, after] = [readings[0], readings.at(-1)].map(
    reading => reading && `${memberNames(reading.view)}: ${quorumLine(reading.view.quorumStatus)}`,
  );
  const texts = {
    Note: about.options.note,
    Run: run,
    By: `${about.user} on ${about.host}, with quorate ${about.version}`,
    Inputs: inputs.join('\n'),
    Started: first && dateAndTime(first.atMs),
    [hasEnded ? 'Ended' : 'Last record']:
      first && last && `${dateAndTime(last.atMs)}, after ${formatDuration(last.atMs - first.atMs)}`,
    'Cluster ID': [...new Set(readings.map(({ view }) => view.clusterId))].join(', then '),
    'Version of etcd': versionsOf(events),
    'Members before': before,
    [readings.at(-1)?.moment === 'after' && hasEnded ? 'Members after' : 'Members last seen']: after,
  };
  return Object.entries(texts).flatMap(([label, text]) => (text ? [{ label, text }] : []));
}

/** Returns the versions at the first and the last reading of the members, such as `3.4.23, then 3.5.16`. */
function versionsOf(events: readonly StampedEvent[]): string {
  const seen = events.flatMap(event => {
    const versions = event.type === 'membership' ? event.view.versions : undefined;
    return versions?.length ? [versions.join(' and ')] : [];
  });
  return [...new Set([...seen.slice(0, 1), ...seen.slice(-1)])].join(', then ');
}

/**
 * Lists the guard's refusals of a change as overrides. The change was started, so the user must have allowed each of
 * them.
 */
function overridesOf({ begunAtMs: atMs, title, verdicts }: ReportedChange): readonly Decision[] {
  return verdicts
    .flatMap(refusalsOf)
    .map(({ name, reason }) => ({ atMs, kind: 'override', text: `--allow ${name} for “${title}”: ${reason}` }));
}

function decisionIn(event: StampedEvent): readonly Decision[] {
  const { atMs } = event;
  if (event.type === 'run-ended' && event.outcome === 'refused')
    return [{ atMs, kind: 'refusal', text: event.error?.message ?? 'the run was refused' }];
  if (event.type === 'rechecked' && !event.holds)
    return [{ atMs, kind: 'override', text: '--allow cluster-changed: resumed although its checks no longer held' }];
  if (event.type !== 'decided' || event.how === 'record') return [];
  const decided = event.decision === 'done' ? 'declared done' : 'run again';
  const how = event.how === 'typed' ? 'at the prompt' : `with ${event.how}`;
  return [{ atMs, kind: 'override', text: `the task “${stepTitle(event.where)}” was ${decided} ${how}` }];
}

function snapshotIn(event: StampedEvent): readonly Snapshot[] {
  if (event.type !== 'ended' || !event.where.module.startsWith('etcd_snapshot') || !isMap(event.result)) return [];
  const { snapshots = [event.result] } = event.result;
  const use = event.status === 'changed' ? 'taken' : 'checked';
  return (Array.isArray(snapshots) ? snapshots : []).filter(isMap).flatMap((snapshot): readonly Snapshot[] => {
    const { path, sha256, size, revision, host = event.where.on } = snapshot;
    if (typeof path !== 'string' || typeof sha256 !== 'string' || typeof host !== 'string') return [];
    return [{ atMs: event.atMs, use, host, path, sha256, bytes: Number(size), revision: Number(revision) }];
  });
}
