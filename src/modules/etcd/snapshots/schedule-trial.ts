// Proves a schedule of snapshots before it replaces one that works. A service makes the trial, because a login has other
// variables, such as a proxy, and would prove nothing.
import { runAgain } from '../../../core/commands/choice.ts';
import { Failure } from '../../../core/failure.ts';
import type { Host } from '../../../core/host.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import { lastLine } from '../../../etcd/client/client.ts';
import { withoutLogLevel } from '../../../facts/snapshots/schedule.ts';
import { readCommand } from '../../../host/read-command.ts';
import { runChecked } from '../../common/run-checked.ts';
import { type ScheduleFile, scriptOf, serviceOf } from './schedule-files.ts';

/** The script gives an hour each to the snapshot, the copy and the command. */
const TRIAL_MS = 3 * 3_600_000;

export const CLEANS_UP = { cleansUp: true, timeoutMs: LIMITS.read.ms } as const;

export const trialOf = (unit: string): string => `${unit}.trial`;

export async function writeFiles(host: Host, files: readonly ScheduleFile[]): Promise<void> {
  for (const { path, text, mode } of files)
    if (text !== undefined) await host.writeFile(path, new TextEncoder().encode(text), mode);
}

/**
 * Runs the service that `files` make up, and removes it again. Throws Failure `task-failed` if it fails. Otherwise its
 * configuration of rclone stays for the installation, because rclone may have renewed a token in it.
 */
export async function runTrial(host: Host, unit: string, files: readonly ScheduleFile[]): Promise<void> {
  const trial = trialOf(unit);
  const config = `${scriptOf(trial)}.rclone.conf`;
  const [dropIns, trialDropIns] = [`${serviceOf(unit)}.d`, `${serviceOf(trial)}.d`];
  const temporary = [trialDropIns, ...files.map(({ path }) => path).filter(path => path !== config)];
  // A run that was killed may have left files.
  await runChecked(host, ['rm', '-rf', '--', config, ...temporary]);
  let hasPassed = false;
  try {
    await writeFiles(host, files);
    const hasDropIns = (await host.read(readCommand(['test', '-d', dropIns]))).code === 0;
    if (hasDropIns) await runChecked(host, ['cp', '-a', '--', dropIns, trialDropIns]);
    await runChecked(host, ['systemctl', 'daemon-reload']);
    const { code, stderr } = await host.run(['systemctl', 'start', '--', `${trial}.service`], { timeoutMs: TRIAL_MS });
    if (code !== 0) throw await trialFailure(host, trial, stderr);
    hasPassed = true;
  } finally {
    await host.run(['systemctl', 'reset-failed', '--', `${trial}.service`], CLEANS_UP);
    await host.run(['rm', '-rf', '--', ...temporary, ...(hasPassed ? [] : [config])], CLEANS_UP);
    await host.run(['systemctl', 'daemon-reload'], CLEANS_UP);
  }
}

async function trialFailure(host: Host, trial: string, stderr: string): Promise<Failure> {
  const log = await host.run(['journalctl', `--unit=${trial}`, `--identifier=${trial}`, '--lines=1', '--output=cat']);
  const why = withoutLogLevel(log.stdout.trim()) || lastLine(stderr);
  const message = `the schedule was not changed, because the new one fails on ${host.name}: ${why}`;
  return new Failure('task-failed', message, { choices: [runAgain()] });
}
