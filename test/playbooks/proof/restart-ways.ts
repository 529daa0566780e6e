// The ways in which a playbook can restart a member, with what each does to a host of the in-memory cluster.
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { type Machine, SCHEDULED_SHUTDOWN } from '../../../src/memory-cluster/machine.ts';

const BOOT_MS = 20_000;

/** Gives the hosts a program, and returns the list to which each call adds its host. */
export function install(cluster: MemoryCluster, name: string, program): string[] {
  const calls = [];
  const { platform } = cluster;
  const logged = async (words, shell) => {
    calls.push(shell.machine.name);
    await program(words, shell.machine, shell);
    return '';
  };
  const findCommand = (argv, machine) => (argv[0] === name ? logged : platform.findCommand?.(argv, machine));
  Object.assign(cluster, { platform: { ...platform, findCommand } });
  return calls;
}

export function reboot({ clock }: MemoryCluster, machine: Machine, bootMs = BOOT_MS): void {
  machine.powerOff();
  clock.after(bootMs, () => machine.powerOn());
}

function restartEtcd({ clock }: MemoryCluster, machine: Machine): void {
  machine.stop();
  clock.after(3000, () => machine.start());
}

/** Does what `shutdown -r +N` does. */
export function scheduleReboot(cluster: MemoryCluster, machine: Machine, seconds: number): void {
  const text = `USEC=${(cluster.clock.now() + seconds * 1000) * 1000}\nWARN_WALL=1\nMODE=reboot\n`;
  machine.disk.writeText(SCHEDULED_SHUTDOWN, text);
  cluster.clock.after(seconds * 1000, () => machine.disk.text(SCHEDULED_SHUTDOWN) === text && reboot(cluster, machine));
}

/** Lets a timer or a background process on `machine` run a command later, which reboots or restarts `target`. */
export function delay(cluster: MemoryCluster, machine: Machine, { by, command, seconds, target = machine }): void {
  const madeAtMs = cluster.clock.now();
  const delayed = { by, command, madeAtMs, dueAtMs: madeAtMs + seconds * 1000 };
  const act = command.includes('reboot') ? reboot : restartEtcd;
  machine.delayedCommands.add(delayed);
  cluster.clock.after(seconds * 1000, () => machine.delayedCommands.delete(delayed) && act(cluster, target));
}

export const hasPendingRestart = ({ delayedCommands, disk }: Machine): boolean =>
  delayedCommands.size > 0 || disk.find(SCHEDULED_SHUTDOWN) !== undefined;

export function cancelRestarts({ delayedCommands, disk }: Machine): void {
  delayedCommands.clear();
  disk.remove(SCHEDULED_SHUTDOWN);
}

interface Way {
  /** A task, or else a line for the shell together with its effect. `HOST` stands for the member. */
  readonly task?: object;
  readonly line?: string;
  effect?(cluster: MemoryCluster, member: Machine): unknown;
  readonly keywords?: object;
  /** The command that cancels the restart. */
  readonly cancel?: string;
  /** True if the restart is due after the limit for which a run waits. */
  readonly isLate?: true;
  readonly platforms?: readonly string[];
}

const WITH_UNIT = ['bcm', 'systemd'];
const ON_HEAD = { delegate_to: 'HEAD' };

const scheduled = (line: string, seconds: number): Way => ({
  line,
  effect: (cluster, member) => scheduleReboot(cluster, member, seconds),
  cancel: 'shutdown -c',
});

const byTimer = (command: string, seconds: number): Way => ({
  line: `systemd-run --unit later --on-active=${seconds} ${command}`,
  effect: (cluster, member) => delay(cluster, member, { by: 'timer', command, seconds }),
  cancel: 'systemctl stop later.timer',
});

const inBackground = (command: string): Way => ({
  line: `(sleep 30; ${command}) &`,
  effect: (cluster, member) => delay(cluster, member, { by: 'process', command: `sh -c ${command}`, seconds: 30 }),
});

export const WAYS: Readonly<Record<string, Way>> = {
  'the module reboot': { task: { reboot: {} } },
  'the module service': { task: { service: { name: 'etcd', state: 'restarted' } }, platforms: WITH_UNIT },
  'a reboot': { line: 'reboot', effect: reboot },
  'a restart': { line: 'systemctl restart etcd', effect: restartEtcd, platforms: WITH_UNIT },
  'a reboot in a minute': scheduled('shutdown -r +1', 60),
  'a reboot in half an hour': { ...scheduled('shutdown -r +30', 1800), isLate: true },
  'a reboot in the background': inBackground('reboot'),
  'a restart in the background': { ...inBackground('systemctl restart etcd'), platforms: WITH_UNIT },
  'a reboot with poll: 0': {
    line: 'sleep 2 && reboot',
    effect: (cluster, member) => cluster.pass(2).then(() => reboot(cluster, member)),
    keywords: { async: 60, poll: 0 },
  },
  'a reboot by a timer': byTimer('systemctl reboot', 45),
  'a restart by a timer': { ...byTimer('systemctl restart etcd', 45), platforms: WITH_UNIT },
  'a reboot by a timer at night': { ...byTimer('systemctl reboot', 21_600), isLate: true },
  'a script that schedules a reboot': scheduled('/opt/patch', 60),
  'a script that schedules a late reboot': { ...scheduled('/opt/patch', 1200), isLate: true },
  'a script that makes a timer': { ...byTimer('systemctl reboot', 45), line: '/opt/patch' },
  'a reboot in the background of the head node': {
    line: '(sleep 30; ssh HOST reboot) &',
    effect: (cluster, target) =>
      delay(cluster, cluster.machines[0], {
        by: 'process',
        command: `sh -c ssh ${target.name} reboot`,
        seconds: 30,
        target,
      }),
    keywords: ON_HEAD,
  },
  'a reboot through cmsh': {
    line: 'cmsh -c "device; reboot -n HOST"',
    effect: (cluster, { name }) => cluster.clock.after(11_000, () => cluster.cmsh(`device; reboot -n ${name}`)),
    keywords: ON_HEAD,
    platforms: ['bcm'],
  },
};
