import { noRisks } from '../../../core/guard.ts';
import type { Host, Probe } from '../../../core/host.ts';
import { type Change, converge } from '../../../core/module.ts';
import { closedObject, type Static, Type } from '../../../core/schema.ts';
import { withoutUndefined } from '../../../core/without-undefined.ts';
import { readScheduleOptions } from '../../../etcd/client/offsite/schedule-files.ts';
import { readSchedule } from '../../../facts/snapshots/schedule.ts';
import { installFilesArgv } from '../../../host/install-file.ts';
import { readCommand } from '../../../host/read-command.ts';
import { readText } from '../../../host/read-file.ts';
import { stagingPath } from '../../common/paths.ts';
import { runChecked } from '../../common/run-checked.ts';
import { type ScheduleFile, scheduleParams, scriptOf, serviceFiles, timerFile } from './schedule-files.ts';
import { NO_OPTIONS } from './schedule-options.ts';
import { CLEANS_UP, runTrial, trialOf, writeFiles } from './schedule-trial.ts';

const params = closedObject({
  ...scheduleParams,
  trial: Type.Boolean({ default: false, description: 'Only try the schedule, and leave the present one as it is.' }),
});

const returns = Type.Object({
  needs_snapshot: Type.Boolean({ description: 'Whether more than the interval has changed.' }),
});

type Params = Static<typeof params>;

interface State {
  readonly unit: string;
  /** The files that are not as they should be. */
  readonly outdated: readonly ScheduleFile[];
}

export const etcdScheduleInstall = converge<typeof params, typeof returns, State>({
  name: 'etcd_schedule_install',
  summary: 'Tries a schedule of snapshots on a host, or replaces all of its files together.',
  description: [
    'A trial is made unless only the interval changes. A service with the name of the real one and `.trial`, and with its drop-ins, takes a',
    'snapshot, sends its copy and runs the command. It prunes nothing, and deletes its snapshot and its copy again.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'On a member',
      yaml: [
        '- etcd_schedule_install:',
        '    schedule: "{{ wanted }}"',
        '    member_addresses: []',
        '    script: etcd-snapshot',
        '    offsite_script: etcd-offsite.sh',
      ].join('\n'),
    },
  ],
  guarded: false,
  ofHost: true,
  localFiles: ({ script, offsite_script }) =>
    typeof script === 'string' && typeof offsite_script === 'string' ? { script, offsite_script } : {},
  secretsIn: ({ rclone_config }) => [rclone_config],
  async observe(probe, given, applied) {
    const unit = `etcd-snapshot-${probe.cluster.name}`;
    // rclone may have renewed a token in its configuration, so the files are not compared again.
    if (applied) return { kind: 'same', state: applied, result: resultOf(applied) };
    const timer = given.trial ? [] : [timerFile(probe.cluster.name, unit, given.schedule.every)];
    const wanted = [...(await serviceFiles(probe, given, { unit, installed: unit })), ...timer];
    const areCurrent = await Promise.all(wanted.map(file => isCurrent(probe, file)));
    const state = { unit, outdated: wanted.filter((_, i) => !areCurrent[i]) };
    if (state.outdated.length === 0) return { kind: 'same', state, result: resultOf(state) };
    const changes = given.trial
      ? [{ what: 'a trial snapshot is taken and deleted' }]
      : await changesOf(probe, given, state);
    return { kind: 'differs', state, changes, foreseen: resultOf(state) };
  },
  risks: noRisks,
  async apply(host, given, state) {
    const { unit, outdated } = state;
    if (!given.trial) return await install(host, state);
    const files = await serviceFiles(host, given, { unit: trialOf(unit), installed: unit });
    // A token may work only once, so a configuration of rclone that stays is used where it is.
    const hasNewConfig = outdated.some(isRcloneConfig);
    await runTrial(host, unit, hasNewConfig ? files : files.filter(file => !isRcloneConfig(file)));
    return undefined;
  },
});

const resultOf = ({ outdated }: State) => ({ needs_snapshot: outdated.some(({ path }) => !path.endsWith('.timer')) });

const isRcloneConfig = ({ path }: ScheduleFile): boolean => path.endsWith('.rclone.conf');

async function isCurrent(probe: Probe, { path, text, mode }: ScheduleFile): Promise<boolean> {
  if ((await readText(probe, path)) !== text) return false;
  return (mode & 0o100) === 0 || (await probe.read(readCommand(['test', '-x', path]))).code === 0;
}

/** Lists the settings that change, and the files whose change no setting explains. */
async function changesOf(probe: Probe, { schedule }: Params, { unit, outdated }: State): Promise<readonly Change[]> {
  const found = await readSchedule(probe, probe.cluster.name);
  const present = typeof found === 'object' ? found : undefined;
  const options = new Map([...Object.entries(NO_OPTIONS), ...(await readScheduleOptions(probe))]);
  const command = (await readText(probe, `${scriptOf(unit)}.command`))?.trim() ?? 'none';
  const settings: readonly (readonly [string, string | number | undefined, string | number])[] = [
    ['every', present?.everyHours, schedule.every],
    ['keep', present?.keep, schedule.keep],
    ['backup_dir', present?.directory, schedule.backup_dir],
    ['command', command, schedule.command || command],
    ...Object.entries(schedule.options).map(
      ([name, value]) => [name, options.get(name) || 'none', value || 'none'] as const,
    ),
  ];
  const changed = settings
    .map(([what, before, after]) => withoutUndefined({ what, before: before?.toString(), after: String(after) }))
    .filter(({ before, after }) => before !== after);
  const unexplained = changed.length === 0 ? outdated : outdated.filter(isRcloneConfig);
  return [...changed, ...unexplained.map(({ path, text }) => ({ what: path, after: text ? 'written' : 'removed' }))];
}

/** One command replaces all files, so that a run that is killed leaves either the old schedule or the new one. */
async function install(host: Host, { unit, outdated }: State): Promise<undefined> {
  const triedConfig = await readText(host, `${scriptOf(trialOf(unit))}.rclone.conf`);
  const staged = outdated
    .filter(({ text }) => text !== undefined)
    .map(file => ({
      ...file,
      target: file.path,
      path: stagingPath(file.path),
      text: isRcloneConfig(file) ? (triedConfig ?? file.text) : file.text,
    }));
  const obsolete = outdated.filter(({ text }) => text === undefined).map(({ path }) => path);
  const remove = (paths: readonly string[]) => ['rm', '-f', '--', ...paths];
  try {
    await writeFiles(host, staged);
    const files = staged.map(({ path, target, mode }) => ({ path: target, from: path, mode: mode.toString(8) }));
    await runChecked(host, installFilesArgv(files, 'no-backup'));
    if (obsolete.length > 0) await runChecked(host, remove(obsolete));
  } finally {
    await host.run(remove(staged.map(({ path }) => path)), CLEANS_UP);
  }
  return undefined;
}
