import { basename } from 'node:path';
import type { PausableView, View } from '../core/event.ts';
import type { PlannedChange } from '../core/guard.ts';
import type { RunCommandOptions } from '../core/run-options.ts';
import { type Interrupts, type Io, type Terminal, wantsColour } from '../io/io.ts';
import { isCommon } from '../language/analysis/inputs.ts';
import type { LoadedPlan } from '../project/run/loaded-plan.ts';
import { shippedOrCopied } from '../project/shipped-copies.ts';
import { shownEvent } from '../runner/journal/user-values.ts';
import { besideOutput } from './beside-output.ts';
import type { Detail } from './output/detail.ts';
import type { TerminalOptions } from './output/terminal/terminal.ts';
import { withVisibleEvents } from './output/text/visible-events.ts';
import { CommitNews } from './step/prompts.ts';

export interface RunViews extends Pick<PausableView, 'quiet'> {
  readonly views: readonly View[];
  /** Set under `--step`. */
  readonly news?: CommitNews | undefined;
  /** Renders the changes that await confirmation, unless the output has just shown them at this terminal. */
  changesToConfirm(steps: readonly PlannedChange[], terminal: Terminal): string;
}

/** Returns the views of a run that this process carries out. */
export async function viewsOfRun(
  io: Io,
  options: Pick<RunCommandOptions, 'json' | 'diff' | 'verbose' | 'allow' | 'step'>,
  loaded: LoadedPlan,
  interrupts: Interrupts,
): Promise<RunViews> {
  io.out.stopBlocking?.();
  io.err.stopBlocking?.();
  const detail = { ...detailOf(io, options, loaded), ...(await patchOf(options)) };
  const main = await chooseView(io, options, { ...detail, stop: interrupts.stop });
  const beside = besideOutput(io, interrupts, { ...detail, isLive: io.out.isTTY && !options.json });
  const news = options.step ? new CommitNews() : undefined;
  const views = [main, beside, ...(news ? [news] : [])].map(view => showing(view, options.verbose));
  return { views, news, quiet: main.quiet, changesToConfirm: beside.changesToConfirm };
}

/** With `--diff`, loads what renders the changes of files. */
export async function patchOf({ diff }: Pick<RunCommandOptions, 'diff'>): Promise<Pick<Detail, 'patch'>> {
  return diff ? { patch: (await import('./output/text/patch.ts')).patchLines } : {};
}

/** Gives a view the values of the user's tasks only with `-v`. */
export function showing(view: View, verbose = 0): View {
  return { event: event => view.event(shownEvent(event, verbose > 0)), close: async () => await view.close?.() };
}

/** Chooses live progress at a terminal, plain lines elsewhere, and JSON lines with `--json`. */
export async function chooseView(
  io: Io,
  { json }: Pick<RunCommandOptions, 'json'>,
  detail: Omit<TerminalOptions, 'colour' | 'clock'>,
): Promise<PausableView> {
  if (json) {
    const { jsonView } = await import('./output/json.ts');
    const lines = jsonView(text => io.out.write(text));
    return { event: event => lines.event(event), quiet: ask => ask() };
  }
  if (!io.out.isTTY) {
    const { plainView } = await import('./output/plain.ts');
    const log = plainView(text => io.out.write(text), detail);
    return { ...withVisibleEvents(log), quiet: log.quiet };
  }
  const { terminalView } = await import('./output/terminal/terminal.ts');
  const view = terminalView(io.out, {
    colour: wantsColour(io.out, io.env),
    unicode: showsUnicode(io.env),
    clock: io.clock,
    ...detail,
  });
  return { ...withVisibleEvents(view), quiet: view.quiet };
}

/** Chooses the level of detail for the output. A shipped playbook or its copy is shown briefly unless `-v` is given. */
export function detailOf(
  io: Io,
  { verbose = 0, allow: allowed = [] }: Pick<RunCommandOptions, 'verbose' | 'allow'>,
  loaded: LoadedPlan,
): Detail {
  const { plan, inputs } = loaded;
  const presets = presetsOf(loaded);
  const { name } = plan.source;
  if (verbose > 0 || !shippedOrCopied(io)(plan.source)) return { verbose, allowed, presets };
  return { allowed, presets, brief: { playbook: basename(name, '.yml'), givenInputs: Object.keys(inputs.values) } };
}

function presetsOf({ playbook, inputs, inventory: { siteDefaults } }: LoadedPlan): Detail['presets'] {
  if (!siteDefaults) return undefined;
  const common = playbook.plays.flatMap(({ params }) => params.filter(isCommon).map(({ name }) => name));
  const names = common.filter(name => Object.hasOwn(siteDefaults.values, name) && !Object.hasOwn(inputs.values, name));
  return { file: siteDefaults.file, names };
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
