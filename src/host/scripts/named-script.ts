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

const NAME_LINE = /^# quorate: (.*)\n/;

/** Returns the text to send for a script. By default, the script is the file of the same name in this folder. */
export function namedScript(name: ScriptName, text: string = loadScript(name)): string {
  return `# quorate: ${name}\n${text.trimEnd()}`;
}

/** Returns the name of one of quorate's scripts, or undefined for any other text. */
export function nameOfScript(text: string): ScriptName | undefined {
  const written = NAME_LINE.exec(text)?.[1];
  return SCRIPT_NAMES.find(name => name === written);
}

/** Removes the names of scripts from a command line. */
export const withoutScriptNames = (text: string): string => text.replaceAll(/# quorate: [a-z-]+\n/g, '');
