// `quorate runs show RUN --follow`: shows a run from its journal, as its own terminal shows it.
import { join } from 'node:path';
import type { StampedEvent } from '../core/event.ts';
import { withAcceptedEdits } from '../history/accepted-edits.ts';
import { presentProcess } from '../history/active-run.ts';
import { journalOf } from '../history/recorded-runs.ts';
import { isLocked, trustedStateDirectory } from '../history/state.ts';
import { exit, type Io } from '../io/io.ts';
import { shippedNames } from '../io/playbook-paths.ts';
import { continuingCommand } from '../project/run/resume-command.ts';
import { exitCode } from '../runner/exit-code.ts';
import type { RunMetadata } from '../runner/journal/format.ts';
import { withShortOutput } from '../runner/journal/long-output.ts';
import { openValues, readJournalWith } from '../runner/journal/read.ts';
import type { Detail } from './output/detail.ts';
import { chooseView } from './views.ts';

const POLL_MS = 500;
const FOOTER = 'Ctrl-C ends this view; the run goes on';

/** Returns the exit code of the run. It catches no signal, so Ctrl-C leaves the last frame as it is. */
export async function followRun(io: Io, name: string, options: { readonly json?: true }): Promise<number> {
  const state = trustedStateDirectory(io);
  const first = await journalOf(io, state, name, withShortOutput);
  if (!first) return exit.invalid;
  const view = await chooseView(io, options, { ...(await detailOf(io, first.header.about)), footer: FOOTER });
  const earlier = first.events.length - presentProcess(first.events).length;
  try {
    for await (const event of eventsAfter(earlier, io, { state, run: first.run })) {
      view.event(event);
      if (event.type === 'run-ended') return exitCode(event.outcome);
    }
  } finally {
    await view.close?.();
  }
  io.err.write(`quorate: the run ${first.run} has no end: its process was killed\n`);
  io.err.write(`  → to continue it: ${continuingCommand(io, ['resume', first.run], withAcceptedEdits(first))}\n`);
  return exit.interrupted;
}

async function detailOf(io: Io, { playbook, inputs, options }: RunMetadata): Promise<Detail> {
  const allowed = options.allow ?? [];
  if (!(await shippedNames(io)).includes(playbook)) return { allowed };
  return { allowed, brief: { playbook, givenInputs: Object.keys(inputs) } };
}

/** Yields the events of a run after the first `count`, for as long as a process holds its lock. */
async function* eventsAfter(
  count: number,
  io: Io,
  { state, run }: { readonly state: string; readonly run: string },
): AsyncGenerator<StampedEvent> {
  const never = new AbortController().signal;
  // The run deletes its values when it ends, which is before the last reading.
  using values = openValues(state, run);
  for (let shown = count; ;) {
    // The lock is checked first, so that the last reading has all that the process has written.
    const isRunning = await isLocked(join(state, 'runs', run));
    const startMs = io.clock.now();
    const { events } = await readJournalWith(values.read, state, run, withShortOutput);
    // A large journal is read less often, so that the run keeps most of the processor.
    const pauseMs = Math.max(POLL_MS, 10 * (io.clock.now() - startMs));
    yield* events.slice(shown);
    shown = events.length;
    if (!isRunning) return;
    await io.clock.sleep(pauseMs, never);
  }
}
