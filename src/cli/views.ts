import { basename } from 'node:path';
import { withBothNames } from '../compatibility/both-names.ts';
import { jsonFields } from '../compatibility/former-names.ts';
import type { View } from '../core/event.ts';
import type { RunCommandOptions } from '../core/run-options.ts';
import { type Io, wantsColour } from '../io/io.ts';
import { shippedOrCopied } from '../io/playbook-paths.ts';
import type { LoadedPlan } from '../project/run/run-origin.ts';
import type { Detail } from './output/detail.ts';
import { withVisibleEvents } from './output/text/visible-events.ts';

/** The view of a run, and a way to pause it while a question is asked. */
export interface Shown {
  readonly view: View;
  quiet<T>(ask: () => Promise<T>): Promise<T>;
  /** Reports a no at the confirmation prompt. Only the terminal view shows both that prompt and a summary. */
  noteDeclined?(): void;
}

/** Chooses live progress at a terminal, plain lines elsewhere, and JSON lines with `--json`. */
export async function chooseView(
  io: Io,
  options: Pick<RunCommandOptions, 'json' | 'diff' | 'verbose' | 'allow'>,
  loaded: LoadedPlan,
): Promise<Shown> {
  const asIs = async <T>(ask: () => Promise<T>) => ask();
  if (options.json) {
    const { jsonView } = await import('./output/json.ts');
    const json = jsonView(text => io.out.write(text));
    return { view: { event: event => json.event(withBothNames(event, jsonFields.event)) }, quiet: asIs };
  }
  const patch = options.diff ? { patch: (await import('./output/text/patch.ts')).patchLines } : {};
  const detail = { ...detailOf(io, options, loaded), ...patch };
  if (!io.out.isTTY) {
    const { plainView } = await import('./output/plain.ts');
    const log = plainView(text => io.out.write(text), detail);
    return { view: withVisibleEvents(log), quiet: log.quiet };
  }
  const { terminalView } = await import('./output/terminal/terminal.ts');
  const view = terminalView(io.out, {
    colour: wantsColour(io.out, io.env),
    unicode: showsUnicode(io.env),
    clock: io.clock,
    ...detail,
  });
  return { view: withVisibleEvents(view), quiet: view.quiet, noteDeclined: view.noteDeclined };
}

/** Chooses the level of detail for the output. A shipped playbook or its copy is shown briefly unless `-v` is given. */
export function detailOf(
  io: Io,
  { verbose = 0, allow: allowed = [] }: Pick<RunCommandOptions, 'verbose' | 'allow'>,
  { plan, inputs }: LoadedPlan,
): Detail {
  const { name } = plan.source;
  if (verbose > 0 || !shippedOrCopied(io)(plan.source)) return { verbose, allowed };
  return { allowed, brief: { playbook: basename(name, '.yml'), givenInputs: Object.keys(inputs.values) } };
}

/** Returns a view of the progress of a plan. It shows something only at a terminal, and clears it at the end. */
export async function planProgress(io: Io, { json }: Pick<RunCommandOptions, 'json'>): Promise<readonly View[]> {
  if (json || !io.out.isTTY) return [];
  const { dryRunView } = await import('./output/terminal/dry-run.ts');
  const view = dryRunView(io.out, {
    colour: wantsColour(io.out, io.env),
    unicode: showsUnicode(io.env),
    clock: io.clock,
  });
  return [withVisibleEvents(view)];
}

/** Returns false only if the locale excludes Unicode; a minimal system often sets no locale. */
function showsUnicode({ LC_ALL, LC_CTYPE, LANG }: Io['env']): boolean {
  const locale = LC_ALL || LC_CTYPE || LANG;
  return !locale || /utf-?8/i.test(locale);
}
