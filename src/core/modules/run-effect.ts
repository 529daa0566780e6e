import type { Choice } from '../commands/choice.ts';
import type { NextCommand } from '../commands/next-command.ts';
import type { Json, ValueMap } from '../value.ts';

/** An effect that the runner carries out itself, without a host. */
export type RunEffect =
  /** Adds a host to the inventory of the run, with its variables. */
  | {
      readonly kind: 'add-host';
      readonly name: string;
      readonly groups: readonly string[];
      readonly vars: Readonly<Record<string, Json>>;
    }
  /** Adds the task's host to a group, and adds that group to its parent groups. */
  | { readonly kind: 'join-group'; readonly group: string; readonly parents: readonly string[] }
  /** Sets the variables of a file, which was read with the playbook. */
  | { readonly kind: 'include-vars'; readonly file: string }
  | { readonly kind: 'set-facts'; readonly facts: Readonly<Record<string, Json>> }
  /**
   * Prints a message. `verbosity` is the number of `-v` flags needed to show it, and `next` is a command to suggest
   * after it. With `inPlan`, it is a warning above the planned changes instead, a note at the next of them, or
   * the condition of all later ones.
   */
  | {
      readonly kind: 'show';
      readonly text: string;
      readonly inPlan?: 'warning' | 'note' | 'condition';
      readonly verbosity?: number;
      readonly next?: NextCommand | string | undefined;
    }
  /** Adds fields to the result. */
  | { readonly kind: 'result'; readonly fields: ValueMap }
  | { readonly kind: 'wait'; readonly ms: number }
  /** Stops the run unless the user answers yes, or has given `--yes`. */
  | { readonly kind: 'confirm'; readonly question: string }
  /** Fetches the result of a background task that was started with `poll: 0`, or discards it if `forget` is true. */
  | { readonly kind: 'job'; readonly id: string; readonly forget: boolean }
  /**
   * Prompts at the terminal, once for all hosts; the answer becomes `user_input` of the result. `unattended` is the
   * answer of a run that asks nothing.
   */
  | { readonly kind: 'ask'; readonly text: string; readonly unattended?: string; readonly isSecret?: boolean }
  | {
      readonly kind: 'check';
      readonly that: boolean;
      readonly message: string;
      /** Advice for the user if the condition is false. Commands belong in `choices`. */
      readonly hint?: string;
      readonly choices?: readonly Choice[] | undefined;
      /** Fields to add to the result if the condition is false. */
      readonly fields?: ValueMap;
    };
