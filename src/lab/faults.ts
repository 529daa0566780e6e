import { fillDisk, fillRun, free } from './full-disk.ts';
import { headOf } from './head-nodes.ts';
import { type Lab, mustRunIn, powerOff, powerOn, replaceDisk, runIn } from './hosts.ts';
import { setCable } from './network.ts';
import { LabProblem } from './problem.ts';
import { type HostRecord, hasBcm, hostOf, nameOption, nodeOf, writeRecord } from './record.ts';
import { skewClock } from './skew.ts';
import type { Profile } from './standin/state.ts';
import { waitForImages } from './waiting/images.ts';
import { waitForInstaller } from './waiting/installer.ts';
import { waitForSsh } from './waiting/readiness.ts';

/** The faults that can be injected into a host, and the actions that undo them. */
export const faults = [
  'power-off',
  'power-on',
  'wipe',
  'cut',
  'heal',
  'kill-etcd',
  'freeze-etcd',
  'thaw-etcd',
  'fill',
  'fill-run',
  'free',
  'drop-ssh',
  'skew-clock',
] as const;
export type LabFaultName = (typeof faults)[number];

const faultsOfEtcd: readonly LabFaultName[] = ['kill-etcd', 'freeze-etcd', 'thaw-etcd'];

/** Applies the fault and returns a line about the new state. */
export async function injectFault(lab: Lab, fault: LabFaultName, hostName: string): Promise<string> {
  const { machine, record, paths } = lab;
  // A head node cannot be wiped, because the lab depends on its disk.
  const isForNodes = fault === 'wipe' || (faultsOfEtcd.includes(fault) && !record.members.includes(hostName));
  const host = isForNodes ? nodeOf(record, hostName) : hostOf(record, hostName);
  const { name } = host;
  const powerOnCommand = `quorate lab fault power-on ${name}${nameOption(record.name)}`;
  switch (fault) {
    case 'power-off':
      await powerOff(lab, [host]);
      return `${name} is off, as after a power cut; switch it on with ${powerOnCommand}`;
    case 'power-on':
      // Power off first: the host may have shut itself down while the record still lists it as on.
      await powerOff(lab, [host]);
      await powerOn(lab, [host]);
      await waitForSsh({ ...lab, record: { ...record, hosts: headAnd(lab, name) } }, 60_000);
      await waitForInstaller(lab, host);
      await waitForImages(lab, host);
      return host.cut ? `${name} is on, and still cut off` : `${name} is on and answers ssh`;
    case 'wipe':
      await powerOff(lab, [host]);
      await replaceDisk(lab, host);
      return `${name} is off and has a new, empty disk; switch it on with ${powerOnCommand}`;
    case 'cut':
    case 'heal':
      host.cut = fault === 'cut';
      await writeRecord(paths, record);
      if (host.power === 'on') await setCable(machine, record.name, host, host.cut ? 'down' : 'up');
      return host.cut ? `${name} is cut off from all other hosts` : `${name} is connected again`;
    case 'kill-etcd':
      await signalEtcd(lab, host, 'KILL');
      return `etcd on ${name} was killed`;
    case 'freeze-etcd':
      await signalEtcd(lab, host, 'STOP');
      return `etcd on ${name} is there and does nothing; let it go on with quorate lab fault thaw-etcd ${name}${nameOption(record.name)}`;
    case 'thaw-etcd':
      await signalEtcd(lab, host, 'CONT');
      return `etcd on ${name} goes on`;
    case 'fill':
      await fillDisk(lab, host);
      return `the disk of ${name} is full; make room with quorate lab fault free ${name}${nameOption(record.name)}`;
    case 'fill-run':
      await fillRun(lab, host);
      return `/run of ${name} is full; make room with quorate lab fault free ${name}${nameOption(record.name)}`;
    case 'free':
      await free(lab, host);
      return `there is room on ${name} again`;
    case 'drop-ssh':
      // The pattern matches sessions but not the main sshd process. Exit status 1 only means that there were no
      // sessions.
      await runIn(lab, host, ['pkill', '-KILL', '-f', '^sshd: root']);
      return `all ssh connections to ${name} are broken`;
    case 'skew-clock':
      await skewClock(lab, host);
      return `the clock of ${name} is an hour behind; set it right with quorate lab exec${nameOption(record.name)} ${name} -- chronyc makestep`;
  }
}

function signalEtcd(lab: Lab, host: HostRecord, signal: 'KILL' | 'STOP' | 'CONT'): Promise<string> {
  if (lab.record.kubeadm) return mustRunIn(lab, host, ['pkill', `--signal=${signal}`, '--exact', 'etcd']);
  return mustRunIn(lab, host, ['systemctl', 'kill', `--signal=${signal}`, '--kill-who=main', 'etcd.service']);
}

/** Sets how the cmsh stand-in reports errors. */
export async function setProfile(lab: Lab, profile: Profile): Promise<string> {
  await setSwitch(lab, `profile=${profile}`);
  return `cmsh answers errors as "${profile}" says`;
}

/** Sets a fault in the CMDaemon stand-in, such as `peerStaysDown=node002`. docs/reference/platforms.md lists the faults. */
export async function setStandInFault(lab: Lab, assignment: string): Promise<string> {
  await setSwitch(lab, `fault.${assignment}`);
  return `CMDaemon has the fault ${assignment}`;
}

async function setSwitch(lab: Lab, assignment: string): Promise<void> {
  if (!hasBcm(lab.record)) throw new LabProblem('usage', `practice cluster "${lab.record.name}" has no BCM`);
  const head = headOf(lab.record);
  const argv = ['/opt/quorate-node', '/opt/quorate/dist/cmdaemon.js', '--set', assignment];
  const { exitCode, stdout, stderr } = await runIn(lab, head, argv);
  if (exitCode !== 0) throw new LabProblem('usage', (stderr || stdout).trim().split('\n').at(-1) ?? assignment);
}

export function isFault(word: string): word is LabFaultName {
  return faults.some(fault => fault === word);
}

function headAnd({ record }: Lab, name: string) {
  const head = headOf(record);
  if (head.power === 'off') throw new LabProblem('failed', 'the head node is off, so ssh to the host cannot be tried');
  return record.hosts.filter(host => host === head || host.name === name);
}
