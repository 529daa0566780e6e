// Simulates the shell function `coming_restarts`, with the formats of systemd and /proc.
import { TICK_MS } from '../../host/sections.ts';
import { type DelayedCommand, SCHEDULED_SHUTDOWN } from '../machine.ts';
import { type Shell, section } from './program.ts';

export function comingRestarts({ cluster, machine }: Shell, withProcesses: boolean): string {
  const { disk, delayedCommands, uptimeMs } = machine;
  const scheduled = disk.find(SCHEDULED_SHUTDOWN);
  const delayed = [...delayedCommands];
  const timers = delayed.filter(({ by }) => by === 'timer');
  const processes = delayed.filter(({ by }) => by === 'process' && withProcesses);
  return [
    section(`clock ${cluster.clock.now() / 1000} ${uptimeMs / 1000}`),
    scheduled ? section(`scheduled ${scheduled.modifiedAtMs / 1000}`, disk.text(SCHEDULED_SHUTDOWN)?.split('\n')) : '',
    section('timers', timers.flatMap(shownTimer)),
    section('triggered', timers.flatMap(shownService)),
    ...processes.map(({ command, madeAtMs }, at) => section(`process ${9000 + at} ${madeAtMs / TICK_MS}`, [command])),
    section('complete'),
  ].join('');
}

const shownTimer = ({ madeAtMs, dueAtMs }: DelayedCommand, at: number): readonly string[] => [
  `Unit=run-${at}.service`,
  'NextElapseUSecRealtime=',
  `NextElapseUSecMonotonic=${dueAtMs / 1000}s`,
  `Id=run-${at}.timer`,
  'SubState=waiting',
  `ActiveEnterTimestampMonotonic=${madeAtMs * 1000}`,
  '',
];

const shownService = ({ command }: DelayedCommand, at: number): readonly string[] => [
  `ExecStart={ path=${command.split(' ')[0]} ; argv[]=${command} ; ignore_errors=no }`,
  `Id=run-${at}.service`,
  '',
];
