// Prometheus's promtool for the tests. Debian's package is only unpacked, because installing it would start a server.
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { type Machine, must } from '../src/lab/machine.ts';

const FOLDER = '/var/cache/quorate/prometheus';
export const PROMTOOL = `${FOLDER}/usr/bin/promtool`;

const UNPACK = `cd "$1" && { apt-get download prometheus || { apt-get update && apt-get download prometheus; }; } &&
  dpkg-deb --extract prometheus_*.deb . && rm prometheus_*.deb`;

export async function installPromtool(machine: Machine): Promise<void> {
  if (existsSync(PROMTOOL)) return;
  machine.say("unpacking promtool from Debian's package prometheus");
  await mkdir(FOLDER, { recursive: true });
  await must(machine, ['sh', '-c', UNPACK, 'sh', FOLDER]);
}
