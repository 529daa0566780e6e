import { isShippedName } from '../../core/commands/next-command.ts';
import { type Header, YAML_LIST } from './format.ts';

const OLDEST_CONTINUED_FORMAT = 13;

/** The last release that can finish the runs which this one cannot. */
export const LAST_TO_CONTINUE_OLDER_RUNS = '0.14.0';

/**
 * True if this version can resume or undo the run. Every journal can be read, but to continue a run is to execute the
 * playbooks in its journal, which were written for the version that began it.
 */
export function canContinue({ journal, about }: Header): boolean {
  if (journal < OLDEST_CONTINUED_FORMAT) return false;
  const isOfLastRelease = about.semantics !== undefined;
  return !(isOfLastRelease && isShippedName(about.playbook)) && !hadOtherMeaning(about);
}

const SERIAL_OR_RUN_ONCE = /^(?![ \t]*#).*\b(?:serial|run_once)["']? *:/m;

/**
 * True if the run began with another order of its hosts, or another meaning of `run_once`, than it would have now. A
 * resume could then repeat a change, or begin a host while another one is half done. This searches the text of the plays
 * and tasks, because `status` has no plan of the run.
 */
function hadOtherMeaning({ semantics, files }: Header['about']): boolean {
  if (semantics !== 'quorate') return false;
  return Object.values(files).some(text => YAML_LIST.test(text) && SERIAL_OR_RUN_ONCE.test(text));
}
