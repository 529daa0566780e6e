import type { Risk, SnapshotEvidence } from '../../core/guard.ts';
import type { Out } from '../../core/host.ts';
import type { ManualStep } from '../../core/manual-steps.ts';
import type { Change, ModuleFinding } from '../../core/module.ts';
import type { RunEffect } from '../../core/modules/run-effect.ts';
import type { Json } from '../../core/value.ts';

/** A host's answer to one command. The default is status 0 and no output. */
export interface Answer extends Partial<Out> {
  /** Further answers to the same command, in order; the last one is given from then on. */
  readonly later?: readonly Partial<Out>[];
  /** The host goes down during the command, so the answer is lost. */
  readonly lost?: true;
}

/**
 * A host in a test case. Its answers are keyed by the command's words joined with spaces, followed by ` <<< input` if
 * it has input.
 */
export interface ScriptedHost {
  readonly answers?: Readonly<Record<string, string | Answer>>;
  /** The host's files, keyed by path. Files that are not listed do not exist. */
  readonly files?: Readonly<Record<string, string | Uint8Array>>;
}

/** One test case for a module. A command without a scripted answer fails the case. */
export interface ModuleCase {
  readonly name: string;
  /** The parameters as written in a playbook. The module's defaults are filled in. */
  readonly params: Readonly<Record<string, Json>>;
  /** The scripted hosts by name. The module runs on the first one. */
  readonly hosts?: Readonly<Record<string, ScriptedHost>>;
  readonly groups?: Readonly<Record<string, readonly string[]>>;
  readonly assumed?: readonly Risk[];
  /** Runs the module in check mode. This is the default if any changes are assumed. */
  readonly check?: boolean;
  /** Runs the module as with `--diff`. */
  readonly diff?: true;
  /** Strings that are masked in the output. */
  readonly secrets?: readonly string[];
  /**
   * The contents of local files, keyed by the parameter that names each. A directory is a map from paths to contents,
   * in which null marks a subdirectory.
   */
  readonly localFiles?: Readonly<Record<string, string | Readonly<Record<string, string | null>>>>;
  /** The start time in milliseconds since the epoch. Time passes only while the module sleeps. */
  readonly nowMs?: number;
  readonly expect: {
    /** The findings of `lint`, which are not checked if omitted. If nothing else is expected, the module is not run. */
    readonly lint?: readonly Partial<ModuleFinding>[];
    /** The effects that a control module returns to the runner. */
    readonly effects?: readonly RunEffect[];
    /** The first result of `observe`: a list of changes, `same` or `[]` (with `result`), or `unknown`. */
    readonly changes?: readonly Change[] | 'same' | 'unknown';
    readonly risks?: readonly Risk[];
    /** The equivalent manual commands, which are not checked if omitted. */
    readonly byHand?: readonly ManualStep[];
    readonly repeat?: 'safe' | 'never';
    /**
     * The commands that `apply` is expected to run, in order. Each is written as `host: command`, with the command
     * formatted as in `answers`.
     */
    readonly runs?: readonly string[];
    /** The contents of the files that `apply` is expected to write, keyed by `host: path`. */
    readonly writes?: Readonly<Record<string, string>>;
    /**
     * The expected fields of the result. It comes from `observe` for an observe module, from `done` or `apply` for an
     * act module, and from the `observe` after `apply` for a converge module.
     */
    readonly result?: Readonly<Record<string, Json>>;
    readonly evidence?: readonly Partial<SnapshotEvidence>[];
    readonly failure?: { readonly code: string; readonly message?: RegExp; readonly hint?: RegExp };
    /** The progress messages, which must all appear in this order. */
    readonly progress?: readonly RegExp[];
    /** The total time that the module slept. */
    readonly sleptMs?: number;
  };
}
