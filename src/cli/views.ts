import { withBothNames } from '../compatibility/both-names.ts';
import { jsonFields } from '../compatibility/former-names.ts';
import type { View } from '../core/event.ts';
import type { RunCommandOptions } from '../core/run-options.ts';
import { type Io, wantsColour } from './io.ts';
import { withVisibleEvents } from './output/text/visible-events.ts';

/** The view of a run, and a way to pause it while a question is asked. */
export interface Shown {
  readonly view: View;
  quiet<T>(ask: () => Promise<T>): Promise<T>;
}

/** Chooses live progress at a terminal, plain lines elsewhere, and JSON lines with `--json`. */
export async function chooseView(
  io: Io,
  options: Pick<RunCommandOptions, 'json' | 'diff' | 'verbose'>,
): Promise<Shown> {
  const asIs = async <T>(ask: () => Promise<T>) => ask();
  if (options.json) {
    const { jsonView } = await import('./output/json.ts');
    const json = jsonView(text => io.out.write(text));
    return { view: { event: event => json.event(withBothNames(event, jsonFields.event)) }, quiet: asIs };
  }
  const patch = options.diff ? { patch: (await import('./output/text/patch.ts')).patchLines } : {};
  const verbose = options.verbose ?? 0;
  if (!io.out.isTTY) {
    const { plainView } = await import('./output/plain.ts');
    return { view: withVisibleEvents(plainView(text => io.out.write(text), { ...patch, verbose })), quiet: asIs };
  }
  const { terminalView } = await import('./output/terminal/terminal.ts');
  const view = terminalView(io.out, {
    colour: wantsColour(io.out, io.env),
    unicode: showsUnicode(io.env),
    clock: io.clock,
    verbose,
    ...patch,
  });
  return { view: withVisibleEvents(view), quiet: view.quiet };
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
