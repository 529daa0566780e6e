// Every script that quorate sends begins with a comment that has its name. It tells an administrator what a process is,
// and the in-memory cluster what to imitate.
import { loadScript } from './load.ts';

/** The scripts, each with the words by which messages say what it does. */
const ACTIVITIES = {
  'api-server-error': "reading the API server's log",
  'certificates-in': 'reading a certificate',
  'changed-since-start': 'looking for files that have changed since the start of etcd',
  'check-export-host': 'checking the programs for an export',
  'cluster-look': 'reading the members',
  'copy-database': 'copying the database',
  'copy-file': 'copying a file',
  'copy-in-parts': 'copying a snapshot',
  'copy-with-progress': 'copying files',
  'examine-node': 'examining the node',
  'examine-pod': "examining etcd's pod",
  'export-objects': 'exporting objects',
  'failing-kubelet': "reading the kubelet's state",
  'file-bytes': 'reading a file',
  'file-details': 'reading the details of a file',
  'find-api-server': 'looking for the API server',
  'find-image-program': "looking for etcd's programs",
  'find-platform': 'finding out what runs etcd',
  'follow-paths': 'testing connections',
  'gather-facts': 'gathering facts',
  'inspect-copy-place': 'checking the storage for the copy',
  'inspect-start': 'checking whether etcd would start',
  'install-files': 'installing files',
  'join-control-plane': 'joining the control plane',
  'link-directory': 'linking a directory',
  'list-backups': 'listing the backups of certificates',
  'list-certificates': 'listing the certificates',
  'list-connections': 'listing the connections',
  'list-copies': 'listing the off-site copies',
  'list-databases': "looking for etcd's data",
  'list-own-pids': 'listing processes',
  'list-pids-outside-pods': 'listing processes',
  'list-public-keys': 'reading public keys',
  'list-restarts': 'asking whether a restart is coming',
  'list-surroundings': 'reading the firewall and the other services',
  'look-closer': 'reading the logs',
  'make-private-directory': 'creating a directory',
  'make-scratch': 'creating a temporary directory',
  'module-environment': 'loading the environment module',
  'old-data': 'looking for old data',
  'open-copy': 'opening an off-site copy',
  'pattern-matches': 'looking for files',
  'preview-manifests': 'previewing the manifests',
  'put-in-place': 'putting the restored data in place',
  'read-control-plane': 'reading the control plane',
  'read-handshake': 'reading a served certificate',
  'read-manifests': 'reading the manifests',
  'read-member-data': "reading the member's data",
  'read-pod-log': "reading the pod's log",
  'read-settings': "reading etcd's settings",
  'read-static-pod': 'reading the static pod',
  'read-umask': 'reading the umask',
  'replace-copy': 'replacing the previous copy',
  'request-certificate': 'requesting a certificate',
  'restart-waiting-kubelet': 'restarting the kubelet',
  'run-ansible': 'running a module of Ansible',
  'same-file': 'comparing two paths',
  'save-pod-log': "saving the pod's log",
  'save-snapshot': 'taking a snapshot',
  'signal-own-process': 'signalling a process',
  'sign-certificate': 'signing a certificate',
  'snapshot-schedule': 'reading the schedule of snapshots',
  'snapshot-sums': 'verifying a snapshot',
  'test-restore': 'testing a restore',
  'try-settings': "trying etcd's settings",
  'unpack-snapshot': 'unpacking a snapshot',
  'watch-load': 'measuring the load',
};

export type ScriptName = keyof typeof ACTIVITIES;

const isScriptName = (name: string): name is ScriptName => Object.hasOwn(ACTIVITIES, name);

/** Says what a script does, as in "reading the members". Returns undefined if no script has that name. */
export const activityOfScript = (name: string): string | undefined =>
  isScriptName(name) ? ACTIVITIES[name] : undefined;

const FOR_EXAMINATION = ['awk', 'date', 'df', 'grep', 'od', 'sed', 'stat', 'timeout'];

/** The programs without which a script would print too little and still succeed. It fails at once if one is missing. */
const NEEDED_PROGRAMS: Partial<Record<ScriptName, readonly string[]>> = {
  'changed-since-start': ['cut', 'date', 'sed', 'stat', 'tr'],
  'examine-node': FOR_EXAMINATION,
  'examine-pod': FOR_EXAMINATION,
  'find-api-server': ['awk', 'grep', 'tr'],
  'inspect-copy-place': ['awk', 'df', 'du', 'readlink', 'stat'],
  'inspect-start': ['awk', 'find', 'grep', 'id', 'stat', 'timeout'],
  'list-certificates': ['grep', 'readlink', 'sed'],
  'list-databases': ['find'],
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
  const written = NAME_LINE.exec(text)?.[1] ?? '';
  return isScriptName(written) ? written : undefined;
}

/** Removes the names of scripts from a command line. */
export const withoutScriptNames = (text: string): string => text.replaceAll(/# quorate: [a-z-]+\n/g, '');
