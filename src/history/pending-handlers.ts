import { readdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { Plan } from '../core/plan.ts';
import type { HandlerOnHost } from '../core/recorded-run.ts';
import { needsConfirmation } from '../runner/dry-run/guarded-tasks.ts';
import { HandlerLog } from '../runner/journal/pending-handlers.ts';
import type { JournalContents } from '../runner/journal/read.ts';
import { readableJournal } from './recorded-runs.ts';
import { isLocked } from './state.ts';

/** The number of earlier runs of the playbook to check. An older one counts if one of these has named it as owing. */
const RECENT = 5;

/** Returns the part of a run's ID that names the playbook. */
export function playbookSlug({ source }: Plan): string {
  const file = source.name.replace(/^.*\//, '').replace(/\.[^.]*$/, '');
  return file.replace(/[^A-Za-z0-9-]/g, '-').slice(0, 40);
}

/** An earlier run that has notified handlers, which neither it nor a later run has run. */
export interface RunWithHandlers {
  readonly journal: JournalContents & { readonly run: string };
  readonly pending: readonly HandlerOnHost[];
}

/**
 * Finds the latest run of this playbook, other than `own`, that still owes handlers. A new run finds nothing to change
 * and does not notify them again, so the service would silently keep its old configuration.
 */
export async function runWithPendingHandlers(
  { state, cwd, own }: { readonly state: string; readonly cwd: string; readonly own: string },
  plan: Plan,
): Promise<RunWithHandlers | undefined> {
  // Avoid reading the journals, which can be large, if there are no handlers. A plan that needs confirmation may load
  // more steps, and thus handlers, at run time.
  if (plan.plays.every(({ handlers }) => handlers.length === 0) && !needsConfirmation(plan)) return undefined;
  const names = await readdir(join(state, 'runs')).catch(() => []);
  const ofPlaybook = new RegExp(`^\\d{8}-\\d{6}-${playbookSlug(plan)}-[^-]+$`);
  const journals = await Promise.all(
    names
      .filter(name => ofPlaybook.test(name))
      .toSorted()
      .slice(-RECENT)
      .map(run => readableJournal(state, run)),
  );
  const later: HandlerLog[] = [];
  const recent = latestFirst(journals.filter(one => one !== undefined));
  for (const journal of recent) {
    const { run } = journal.header;
    const begun = journal.events.find(event => event.type === 'run-started');
    if (!begun || resolve(journal.header.about.cwd, begun.playbook) !== resolve(cwd, plan.source.name)) continue;
    const log = HandlerLog.of(journal.events);
    const pending = log.pending.filter(handler => !later.some(other => other.hasRun(handler)));
    // A run that is still active may yet run its pending handlers.
    if (run !== own && pending.length > 0 && !(await isLocked(join(state, 'runs', run))))
      return { journal: { ...journal, run }, pending };
    later.push(log);
  }
  const owed = recent
    .flatMap(({ events }) => events.flatMap(event => (event.type === 'run-ended' && event.owed) || []))
    .at(0);
  if (!owed || owed.run === own || recent.some(({ header }) => header.run === owed.run)) return undefined;
  const journal = await readableJournal(state, owed.run);
  const isNamed = ({ handler, host }: HandlerOnHost): boolean =>
    owed.handlers.some(one => one.handler === handler && one.hosts.includes(host));
  const pending = HandlerLog.of(journal?.events ?? []).pending.filter(
    one => isNamed(one) && !later.some(log => log.hasRun(one)),
  );
  return journal && pending.length > 0 ? { journal: { ...journal, run: owed.run }, pending } : undefined;
}

/** A resume can end after a run that began later. */
const latestFirst = (journals: readonly JournalContents[]): readonly JournalContents[] =>
  journals.toSorted((a, b) => (b.events.at(-1)?.atMs ?? 0) - (a.events.at(-1)?.atMs ?? 0));
