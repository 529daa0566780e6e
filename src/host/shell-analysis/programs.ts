import type { Call, Classification, Classifier } from './effects.ts';
import { etcdManage, kubeadmManage } from './programs/bcm.ts';
import { cmsh } from './programs/cmsh.ts';
import { etcdctl, kubeadm } from './programs/etcd.ts';
import { copyTo, dd, move, overwrite, remove, rsync, sed, tar } from './programs/files.ts';
import { ALWAYS_READ_ONLY, classifyReader, HARMLESS } from './programs/read-only.ts';
import { containers, ctr, fuser, ipmitool, kill, power, service, systemctl } from './programs/services.ts';
import { isHarmlessVariable } from './shell-words.ts';

/**
 * The programs that can harm a cluster, each with the function that analyses it. All others are in
 * `programs/read-only.ts`, or unknown.
 */
const CLASSIFIERS: readonly (readonly [programs: string, judge: Classifier])[] = [
  ['etcdctl etcdutl', etcdctl],
  ['kubeadm', kubeadm],
  ['systemctl', systemctl],
  ['service rc-service invoke-rc.d', service],
  ['kill pkill killall killall5 skill', kill],
  ['fuser', fuser],
  ['reboot poweroff halt shutdown init telinit kexec', power],
  ['ipmitool', ipmitool],
  ['docker podman nerdctl crictl', containers],
  ['ctr', ctr],
  ['rm rmdir unlink shred truncate wipefs mkfs mkfs.ext4 mkfs.xfs', remove],
  ['mv', move],
  ['cp install ln scp pdcp', copyTo],
  ['rsync', rsync],
  ['tar', tar],
  ['dd', dd],
  ['tee', overwrite],
  ['sed', sed],
  ['chmod chown chgrp chattr setfacl umount', () => 'changes'],
  ['cmsh', cmsh],
  ['cm-etcd-manage', etcdManage],
  ['cm-kubeadm-manage', kubeadmManage],
];

const classifiers = new Map(
  CLASSIFIERS.flatMap(([programs, judge]) => programs.split(' ').map(name => [name, judge] as const)),
);

/** Matches programs in the standard directories of the system and of BCM. */
const SYSTEM_PROGRAM =
  /^(\/usr(\/local)?)?\/s?bin\/[^/]+$|^\/cm\/local\/apps\/(([^/]+\/){1,3}s?bin|cmd\/scripts)\/[^/]+$/;

/**
 * True if a program can be identified by its name, because it has no directory or is in a system directory. Any other
 * program may do anything.
 */
export function isSystemProgram(path: string): boolean {
  return !path.includes('/') || (SYSTEM_PROGRAM.test(path) && !path.includes('/../'));
}

/** Classifies a call, identifying the program by its name alone. */
export function classifyCall(path: string, call: Omit<Call, 'program'>): Classification {
  const program = nameOf(path);
  if (path.startsWith('/etc/init.d/')) return service({ ...call, program, args: [program, ...call.args] });
  const given = { ...call, program };
  return classifiers.get(program)?.(given) ?? classifyByTables(given);
}

/** Shell builtins that can set variables. A changed PATH would make later commands run different programs. */
const VARIABLE_SETTERS = /^(read|unset|getopts|printf)$/;

function classifyByTables(call: Call): Classification {
  const { program, args } = call;
  if (
    VARIABLE_SETTERS.test(program) &&
    (program !== 'printf' || /^-v/.test(args[0] ?? '')) &&
    !args.every(isHarmlessVariable)
  )
    return undefined;
  if (ALWAYS_READ_ONLY.has(call.program)) return 'read-only';
  return HARMLESS.has(call.program) ? 'harmless' : classifyReader(call);
}

export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}
