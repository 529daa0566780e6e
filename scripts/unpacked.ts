// Programs for the tests whose Debian packages are only unpacked, because installing them would start a server.
import { existsSync, readFileSync } from 'node:fs';
import { type Machine, mustRun } from '../src/lab/machine.ts';
import { library, type Need } from './programs.ts';

const CACHE = '/var/cache/quorate';

export const PROMTOOL = `${CACHE}/prometheus/usr/bin/promtool`;
export const SSHD = existsSync('/usr/sbin/sshd') ? '/usr/sbin/sshd' : `${CACHE}/openssh-server/usr/sbin/sshd`;

/** From OpenSSH 9.8 on, sshd starts further programs. The keys are the settings that say where they are. */
const SSHD_HELPERS = {
  SshdSessionPath: `${CACHE}/openssh-server/usr/lib/openssh/sshd-session`,
  SshdAuthPath: `${CACHE}/openssh-server/usr/lib/openssh/sshd-auth`,
};

/** Returns the lines of sshd_config with which an unpacked sshd finds its other programs. */
export function sshdHelperSettings(): readonly string[] {
  if (!SSHD.startsWith(CACHE)) return [];
  return Object.entries(SSHD_HELPERS)
    .filter(([, path]) => existsSync(path))
    .map(([setting, path]) => `${setting} ${path}`);
}

/** Returns the libraries that only some builds of sshd link to, such as that of Debian 13. */
export function sshdLibraries(): readonly Need[] {
  const { SshdSessionPath: session } = SSHD_HELPERS;
  const file = 'libwtmpdb.so.0';
  return existsSync(session) && readFileSync(session).includes(file) ? [library('libwtmpdb0', file)] : [];
}

const UNPACK = `mkdir -p "$1" && cd "$1" && { apt-get download "$2" || { apt-get update && apt-get download "$2"; }; } &&
  dpkg-deb --extract "$2"_*.deb . && rm "$2"_*.deb`;

export async function unpack(machine: Machine, debianPackage: string, program: string): Promise<void> {
  if (existsSync(program)) return;
  machine.say(`unpacking Debian's package ${debianPackage} into ${CACHE}`);
  await mustRun(machine, ['sh', '-c', UNPACK, 'sh', `${CACHE}/${debianPackage}`, debianPackage]);
}
