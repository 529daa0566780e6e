// Decides how much detail of a run is displayed. Users' own tasks are always shown. For a shipped procedure only the
// phases are shown, unless `-v` is given.

import { NOT_KEPT } from '../../core/commands/placeholder.ts';
import type { InPhase } from '../../core/event.ts';
import type { Change } from '../../core/module.ts';
import type { Json } from '../../core/value.ts';
import { oneLine, type ShownStatus } from './text/format.ts';
import type { Paint } from './text/paint.ts';

export interface Detail {
  /** The number of `-v` options. */
  readonly verbose?: number;
  /** The risks that `--allow` names. */
  readonly allowed?: readonly string[];
  /** The inputs whose values come from the site's file of defaults. */
  readonly presets?: { readonly file: string; readonly names: readonly string[] } | undefined;
  /** Renders the differences of a change; absent without `--diff`. */
  readonly patch?: (change: Change) => readonly string[];
  /**
   * Set for a shipped playbook without `-v`. Its inputs, members, planned changes and summary are then shown in brief
   * form too.
   */
  readonly brief?: { readonly playbook: string; readonly givenInputs: readonly string[] };
}

/** How to lay out the tables and summaries around the tasks. */
export interface Layout {
  readonly paint: Paint;
  readonly columns: number;
  /** The height of the terminal. A log has none. */
  readonly rows?: number | undefined;
  readonly isBrief: boolean;
}

/** Returns the phase into which a step is collapsed in the output, or undefined if the step is shown by itself. */
export function foldedInto({ phase }: InPhase, { verbose = 0 }: Detail): string | undefined {
  return verbose === 0 ? phase : undefined;
}

interface ShownResult {
  readonly status: ShownStatus;
  readonly changes: readonly Change[];
  readonly text?: string | undefined;
}

/**
 * True if a step of a collapsed phase must be shown anyway, because it has a message for the user or a failure that was
 * not ignored.
 */
export function needsAttention({ status, text }: ShownResult): boolean {
  if (status === 'unknown') return false;
  return text !== undefined || ['failed', 'unreachable', 'rescued', 'stopped'].includes(status);
}

/** True if a step has changed something, or in check mode would. */
export function isChange({ status, changes }: ShownResult): boolean {
  return status === 'changed' || (status === 'unknown' && changes.length > 0);
}

/** The names of the inputs to show, each with its value as JSON. */
export function shownInputs(inputs: Readonly<Record<string, Json>>, { brief, presets }: Detail): [string, string][] {
  const originOf = (name: string): string => (presets?.names.includes(name) ? ` (from ${presets.file})` : '');
  return Object.entries(inputs)
    .filter(([name]) => !brief || brief.givenInputs.includes(name) || originOf(name) !== '')
    .map(([name, value]) => [name, inputAsShown(value) + originOf(name)]);
}

export const inputAsShown = (value: Json): string => (value === NOT_KEPT ? value : oneLine(JSON.stringify(value)));
