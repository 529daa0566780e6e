// Every script that quorate sends begins with a comment that has its name. It tells an administrator what a process is,
// and the in-memory cluster what to imitate.
import { loadScript } from './load.ts';

const SCRIPT_NAMES = [
  'api-server-error',
  'certificates-in',
  'changed-since-start',
  'check-export-host',
  'cluster-look',
  'copy-database',
  'copy-in-parts',
  'copy-with-progress',
  'examine-node',
  'examine-pod',
  'export-objects',
  'failing-kubelet',
  'file-bytes',
  'file-details',
  'find-api-server',
  'find-image-program',
  'find-platform',
  'follow-paths',
  'gather-facts',
  'inspect-start',
  'install-files',
  'join-control-plane',
  'link-directory',
  'list-backups',
  'list-certificates',
  'list-connections',
  'list-copies',
  'list-own-pids',
  'list-pids-outside-pods',
  'list-public-keys',
  'list-surroundings',
  'look-closer',
  'make-private-directory',
  'make-scratch',
  'module-environment',
  'old-data',
  'open-copy',
  'pattern-matches',
  'preview-manifests',
  'put-in-place',
  'read-control-plane',
  'read-handshake',
  'read-manifests',
  'read-member-data',
  'read-pod-log',
  'read-settings',
  'read-static-pod',
  'replace-copy',
  'request-certificate',
  'restart-waiting-kubelet',
  'run-ansible',
  'same-file',
  'save-pod-log',
  'save-snapshot',
  'signal-own-process',
  'sign-certificate',
  'snapshot-schedule',
  'snapshot-sums',
  'test-restore',
  'try-settings',
  'unpack-snapshot',
  'watch-load',
] as const;

export type ScriptName = (typeof SCRIPT_NAMES)[number];

const FOR_EXAMINATION = ['awk', 'date', 'df', 'grep', 'od', 'sed', 'stat', 'timeout'];

/** The programs without which a script would print too little and still succeed. It fails at once if one is missing. */
const NEEDED_PROGRAMS: Partial<Record<ScriptName, readonly string[]>> = {
  'changed-since-start': ['cut', 'date', 'sed', 'stat', 'tr'],
  'examine-node': FOR_EXAMINATION,
  'examine-pod': FOR_EXAMINATION,
  'find-api-server': ['awk', 'grep', 'tr'],
  'inspect-start': ['awk', 'find', 'grep', 'id', 'stat', 'timeout'],
  'list-certificates': ['grep', 'readlink', 'sed'],
  'list-own-pids': ['grep'],
  'list-pids-outside-pods': ['grep'],
  'list-public-keys': ['openssl'],
  'old-data': ['grep', 'od', 'tr'],
  'read-control-plane': ['awk', 'base64', 'grep', 'sed', 'stat'],
  'read-member-data': ['awk', 'date', 'od', 'stat'],
  'read-settings': ['grep', 'head', 'sed', 'tr'],
  'read-static-pod': ['awk', 'grep', 'head', 'tr'],
};

function checkOfPrograms(name: ScriptName): string {
  const programs = NEEDED_PROGRAMS[name];
  if (!programs) return '';
  return `for tool in ${programs.join(' ')}; do command -v "$tool" >/dev/null || { echo "$tool is not installed" >&2; exit 127; }; done\n`;
}

const NAME_LINE = /^# quorate: (.*)\n/;

/** Returns the text to send for a script. By default, the script is the file of the same name in this folder. */
export function namedScript(name: ScriptName, text: string = loadScript(name)): string {
  return `# quorate: ${name}\n${checkOfPrograms(name)}${text.trimEnd()}`;
}

/** Returns the name of one of quorate's scripts, or undefined for any other text. */
export function nameOfScript(text: string): ScriptName | undefined {
  const written = NAME_LINE.exec(text)?.[1];
  return SCRIPT_NAMES.find(name => name === written);
}

/** Removes the names of scripts from a command line. */
export const withoutScriptNames = (text: string): string => text.replaceAll(/# quorate: [a-z-]+\n/g, '');
