import type { RecordedInventory } from '../../core/inventory.ts';
import type { RecordedVariables } from '../../core/recorded-run.ts';
import type { RecordedOptions } from '../../core/run-options.ts';
import type { Json } from '../../core/value.ts';

/** The version of the format in which journals are written. */
export const VERSION = 16;

/** The journal format of the first release. This and all later formats can be read, through `older-events.ts`. */
export const OLDEST_VERSION = 2;

/** The name of the journal in the folder of its run. */
export const JOURNAL_FILE = 'journal.jsonl';

/** The name of the file beside it with the fields that do not outlast the run. */
export const VALUES_FILE = 'values.jsonl';

/** Among the inputs of an event, this key lists the files of `-e @FILE`. */
export const INPUT_FILES = '@files';

/** How a run was started: enough to rebuild its plan. Contains no secrets. */
export interface RunMetadata {
  /** The version of quorate. */
  readonly version: string;
  readonly user: string;
  /** The machine on which quorate ran. */
  readonly host: string;
  /** The working directory, to which relative paths refer. */
  readonly cwd: string;
  /** The playbook as given: a path, or the name of a shipped playbook. */
  readonly playbook: string;
  readonly options: RecordedOptions;
  /** The seed of random values in expressions; absent in older journals. */
  readonly seed?: string | undefined;
  /** The settings from Ansible's configuration and flags. */
  readonly settings?: { readonly [name: string]: string };
  /** The inputs that `recordedInputsOf` keeps. Before format 14, these are all but the secret ones. */
  readonly inputs: { readonly [name: string]: Json };
  /** The YAML source of these inputs (see `Inputs.written`). */
  readonly writtenInputs?: { readonly [name: string]: string };
  /** The values of `-e` that name a file which a resume reads again, with their `@`. */
  readonly inputFiles?: readonly string[];
  /** The names of the other inputs, for which a resume asks again. */
  readonly secrets: readonly string[];
  /** Tells whether two runs of a playbook had the same values for these, apart from passwords. */
  readonly typedDigest?: string;
  /**
   * The text of the playbook and its tasks, by path. The paths of shipped files begin with `playbooks/`. Before
   * format 14, the files of variables are here too.
   */
  readonly files: { readonly [path: string]: string };
  /** The hosts and groups at the start of the run. */
  readonly inventory: RecordedInventory;
  /** Absent once the run has finished, and before format 14, whose journals have the values themselves. */
  readonly variables?: RecordedVariables;
}

/** The first line of a journal; every other line is an event. */
export interface Header {
  /** The version of the format. */
  readonly journal: number;
  readonly run: string;
  readonly about: RunMetadata;
}
