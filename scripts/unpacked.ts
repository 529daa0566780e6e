// Programs for the tests whose Debian packages are only unpacked, because installing them would start a server.
import { existsSync } from 'node:fs';
import { type Machine, must } from '../src/lab/machine.ts';

const CACHE = '/var/cache/quorate';

export const PROMTOOL = `${CACHE}/prometheus/usr/bin/promtool`;
export const SSHD = existsSync('/usr/sbin/sshd') ? '/usr/sbin/sshd' : `${CACHE}/openssh-server/usr/sbin/sshd`;

const UNPACK = `mkdir -p "$1" && cd "$1" && { apt-get download "$2" || { apt-get update && apt-get download "$2"; }; } &&
  dpkg-deb --extract "$2"_*.deb . && rm "$2"_*.deb`;

export async function unpack(machine: Machine, debianPackage: string, program: string): Promise<void> {
  if (existsSync(program)) return;
  machine.say(`unpacking Debian's package ${debianPackage} into ${CACHE}`);
  await must(machine, ['sh', '-c', UNPACK, 'sh', `${CACHE}/${debianPackage}`, debianPackage]);
}
