// The words of a plan's table, before they are laid out.
import { type PlanNote, type PlannedChange, refusalsOf, type Verdict } from '../../../core/guard.ts';
import { describeDestruction } from '../destruction.ts';
import { describePossibleRestart } from '../plan-costs.ts';
import { changeLine, oneLine, titleWithItem } from '../text/format.ts';
import { hostList } from '../text/host-ranges.ts';

export interface ShownPlan {
  readonly steps: readonly PlannedChange[];
  readonly notes: readonly PlanNote[];
  readonly isBrief: boolean;
}

export interface PlanRow {
  /** A line above the row, which also applies to the rows that follow. */
  readonly heading?: string | undefined;
  /** The number of the step, or those of several. */
  readonly number: string;
  readonly title: string;
  /** Set if the table needs a column for the hosts. */
  readonly host?: string | undefined;
  /** Absent for a step that does not concern the quorum. Its title then takes the whole line. */
  readonly verdict?: Verdict;
  readonly remarks: readonly string[];
}

export interface PlanRows {
  readonly rows: readonly PlanRow[];
  /** The lines that stand last, directly above the question. */
  readonly warnings: readonly string[];
}

/** Returns one row for each step. If the step at the index `refusedAt` is refused, it is the last one. */
export function rowsInFull(plan: ShownPlan, refusedAt: number): PlanRows {
  const { steps, isBrief } = plan;
  const reached = refusedAt < 0 ? steps : steps.slice(0, refusedAt + 1);
  const namesHosts = hasSeveralHosts(steps);
  const isNews = firstMentions();
  const rows = reached.map((step, at): PlanRow => {
    const { onlyIf, verdict } = step;
    const beginsFallback = onlyIf !== undefined && onlyIf !== steps[at - 1]?.onlyIf;
    const start = { heading: beginsFallback ? `Only if ${oneLine(onlyIf)}:` : undefined, number: String(at + 1) };
    const notes = notesAt(plan, at + 1);
    if (!hasRow(step)) return { ...start, title: shortLine(step, notes, plan), remarks: [] };
    const isExplained = at !== refusedAt && !(isBrief && isRoutine(step));
    // The same fall of the fault tolerance is explained only once.
    const explanation = isExplained ? explain(step).filter(text => verdict.kind !== 'fragile' || isNews(text)) : [];
    const { risk } = verdict;
    const remarks = [describeDestruction(risk) ?? [], explanation, describePossibleRestart(risk) ?? [], notes].flat();
    return { ...start, title: distinctTitle(steps, step), host: namesHosts ? step.host : undefined, verdict, remarks };
  });
  return { rows, warnings: [] };
}

/** Returns the notes on the step with this number, or those on the whole plan. */
export const notesAt = ({ notes }: ShownPlan, step?: number): string[] =>
  notes.filter(note => note.step === step).map(({ text }) => oneLine(text));

export const hasSeveralHosts = (steps: readonly PlannedChange[]): boolean =>
  new Set(steps.filter(hasRow).map(({ host }) => host)).size > 1;

/** Returns a filter that lets each string pass only once. */
export function firstMentions(): (text: string) => boolean {
  const said = new Set<string>();
  return text => !said.has(text) && said.add(text).size > 0;
}

/** True for a step that concerns the quorum. The others get a short line without numbers. */
export function hasRow({ verdict: { kind, risk } }: PlannedChange): boolean {
  return kind !== 'safe' || (risk.kind !== 'file' && risk.kind !== 'compaction');
}

export function shortLine(step: PlannedChange, notes: readonly string[], { steps, isBrief }: ShownPlan): string {
  const { name, within, unjudged, verdict } = step;
  const isRepeated = steps.filter(other => other.name === name).length > 1;
  const title = titleWithItem(name, isBrief && !isRepeated ? [] : within);
  const changes = unjudged?.changes.map(changeLine) ?? [];
  // A shipped step names its host if that matters.
  const isPlaced = (isBrief && changes.length === 0) || unjudged?.on.every(host => title.includes(host)) !== false;
  const reason = isBrief && verdict.risk.kind === 'file' ? [] : explain(step);
  const details = [...reason, ...changes, ...notes].join('; ');
  return `${title}${isPlaced ? '' : ` (${hostList(unjudged?.on ?? [])})`}${details && `: ${details}`}`;
}

/** If one task changes the members several times, as a join of kubeadm does, each of its rows also names its change. */
export function distinctTitle(steps: readonly PlannedChange[], step: PlannedChange): string {
  const titleOf = ({ name, within }: PlannedChange): string => titleWithItem(name, within);
  const { risk } = step.verdict;
  if (risk.kind !== 'membership') return titleOf(step);
  const isShared = steps.some(
    other => other !== step && other.task === step.task && other.host === step.host && titleOf(other) === titleOf(step),
  );
  return isShared ? `${titleOf(step)}: ${risk.change.replace('-', ' ')}` : titleOf(step);
}

/**
 * True for a safe change that needs no explanation. Other changes, such as a compaction, have a cost even if they are
 * safe for the quorum.
 */
function isRoutine({ verdict: { kind, risk } }: PlannedChange): boolean {
  if (risk.kind === 'service' && risk.reinstalls) return false;
  return kind === 'safe' && ['membership', 'service', 'leadership'].includes(risk.kind);
}

export function explain(step: PlannedChange): string[] {
  const { verdict } = step;
  const refusals = refusalsOf(verdict);
  if (refusals.length === 0) return verdict.reason === '' ? [] : [oneLine(verdict.reason)];
  return [...refusals.map(({ reason }) => oneLine(reason)), ...permissionOf(step)];
}

export function permissionOf({ verdict }: PlannedChange): string[] {
  const risks = refusalsOf(verdict).map(({ name }) => name);
  return risks.length > 0 ? [`permitted by --allow ${risks.join(',')}`] : [];
}
