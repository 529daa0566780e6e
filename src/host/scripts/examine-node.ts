import { LIMITS } from '../../core/limits/site-limits.ts';
import { loadScript, shellVariables } from './load.ts';
import * as patterns from './log-patterns.ts';
import { namedScript } from './named-script.ts';

/** The time after which a host ends its examination, and delivers the facts that it has. */
const EXAMINATION_S = LIMITS.examination.ms / 1000 - 3;

const { COMPLAINT, DEFRAGMENTATION, FILE_ERROR, HARMLESS, SHUTDOWN, STACK_FRAME, SYMPTOM } = patterns;
const LOG_SIGNS = patterns.LOG_SIGNS.map(({ pattern }) => pattern).join('|');

/**
 * Builds a script that prints everything on a host that may explain why etcd is not running, the most important facts
 * first. It changes nothing, prints some tens of kilobytes at most, and needs nothing newer than RHEL 7 (systemd 219).
 * `service` is the platform's counterpart of examine-unit.sh.
 */
export function examineScript(service: string): string {
  const parts = [
    shellVariables({ COMPLAINT, DEFRAGMENTATION, FILE_ERROR, HARMLESS, LOG_SIGNS, SHUTDOWN, STACK_FRAME, SYMPTOM }),
    shellVariables({ LOG_LINES: String(patterns.LOG_LINES) }),
    loadScript('examine-host'),
    service,
    '[ ! -x "$program" ] || echo has-program=yes',
    'section data',
    loadScript('is-mounted-from'),
    loadScript('member-data'),
    ...['disk', 'certificates', 'log', 'properties'].map(part => loadScript(`examine-${part}`)),
    'delivered properties',
  ];
  return shellVariables({ LIMIT_S: String(EXAMINATION_S), EXAMINATION: parts.join('\n') }) + loadScript('examine');
}

export const EXAMINE_NODE = namedScript('examine-node', examineScript(loadScript('examine-unit')));
