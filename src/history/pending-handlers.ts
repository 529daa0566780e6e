import { readdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { Plan } from '../core/plan.ts';
import { visibleLine } from '../core/visible.ts';
import { commandLine } from '../io/command-line.ts';
import type { Io } from '../io/io.ts';
import { needsConfirmation } from '../runner/dry-run/guarded-tasks.ts';
import { type HandlerOnHost, handlersOf, keyOf } from '../runner/journal/pending-handlers.ts';
import { readableJournal } from './recorded-runs.ts';
import { isLocked } from './state.ts';

/** The number of earlier runs of the playbook to check. */
const RECENT = 5;

/** Returns the part of a run's ID that names the playbook. */
export function playbookSlug({ source }: Plan): string {
  const file = source.name.replace(/^.*\//, '').replace(/\.[^.]*$/, '');
  return file.replace(/[^A-Za-z0-9-]/g, '-').slice(0, 40);
}

/**
 * Lists the handlers that an earlier run of this playbook notified but did not run. A new run finds nothing to change
 * and does not notify them again, so the service would silently keep its old configuration.
 */
export async function printPendingHandlers(io: Io, state: string, plan: Plan): Promise<void> {
  // Avoid reading the journals, which can be large, if there are no handlers. A plan that needs confirmation may load
  // more steps, and thus handlers, at run time.
  if (plan.plays.every(({ handlers }) => handlers.length === 0) && !needsConfirmation(plan)) return;
  const left = await pendingFrom({ state, cwd: io.cwd }, plan);
  if (!left) return;
  const hosts = Map.groupBy(left.pending, ({ handler }) => handler);
  const what = [...hosts]
    .map(([handler, on]) => `“${visibleLine(handler)}” on ${on.map(({ host }) => host).join(', ')}`)
    .join('; ');
  io.err.write(
    `quorate: the earlier run ${left.run} did not run these handlers: ${what}. This run does them only if a task notifies them again\n  → to run them: ${commandLine(io, ['resume', left.run])}\n`,
  );
}

async function pendingFrom(
  { state, cwd }: { readonly state: string; readonly cwd: string },
  plan: Plan,
): Promise<{ readonly run: string; readonly pending: readonly HandlerOnHost[] } | undefined> {
  const names = await readdir(join(state, 'runs')).catch(() => []);
  const ofPlaybook = new RegExp(`^\\d{8}-\\d{6}-${playbookSlug(plan)}-[^-]+$`);
  const recent = names.filter(name => ofPlaybook.test(name)).toSorted((a, b) => (a < b ? 1 : -1));
  const doneSince = new Set<string>();
  for (const run of recent.slice(0, RECENT)) {
    const journal = await readableJournal(state, run);
    const begun = journal?.events.find(event => event.type === 'run-started');
    if (!journal || !begun || resolve(journal.header.about.cwd, begun.playbook) !== resolve(cwd, plan.source.name))
      continue;
    const { done, pending } = handlersOf(journal.events);
    const left = pending.filter(one => !doneSince.has(keyOf(one)));
    // A run that is still active may yet run its pending handlers.
    if (left.length > 0 && !(await isLocked(join(state, 'runs', run)))) return { run, pending: left };
    for (const one of done) doneSince.add(keyOf(one));
  }
  return undefined;
}
