import { posix } from 'node:path';
import { Failure } from '../../core/failure.ts';
import { etcdFileRisk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { converge } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { isAssumedStopped } from '../../etcd/client/assumed.ts';
import { checkOptions } from '../../etcd/client/try-settings.ts';
import type { Options } from '../../etcd/model/options.ts';
import type { EtcdSettings } from '../../etcd/model/settings.ts';
import { installArgv } from '../../host/install-file.ts';
import { readCommand } from '../../host/read-command.ts';
import { readAccess, readText } from '../../host/read-file.ts';
import { withOptions } from '../../platforms/systemd/derive.ts';
import { isPackaged } from '../../platforms/systemd/read-host.ts';
import { type PlannedUnit, planUnit } from '../../platforms/systemd/survey.ts';
import { settingsOf, type UnitFile, type UnitFiles, userOf } from '../../platforms/systemd/unit-files.ts';
import { describeFile } from '../common/describe-file.ts';
import { runChecked } from '../common/run-checked.ts';
import { joiningFlags, joinParams } from '../etcd/joining-flags.ts';
import { findRunnableEtcd } from '../maintenance/installed-etcd.ts';
import { optionsParam } from '../maintenance/options-param.ts';
import { type SetupCommand, userSteps } from './unit-user.ts';

const params = closedObject({
  ...joinParams,
  options: optionsParam(
    'Flags of etcd to set, without their dashes; null removes one. They count from its next start on.',
  ),
  started: Type.Boolean({
    default: false,
    description: 'Also enable the unit and start it, without waiting for etcd.',
  }),
});

const returns = Type.Object({
  name: Type.String({ description: 'The name of the member.' }),
  files: Type.Array(Type.String(), { description: 'The unit, its drop-ins, and the files of settings.' }),
});

type Params = Static<typeof params>;

interface State {
  readonly host: string;
  readonly options: Options;
  readonly before: readonly Command[];
  readonly writes: readonly UnitFile[];
  readonly after: readonly Command[];
  readonly starts: boolean;
  readonly isRunning: boolean;
}

type Command = readonly string[];

export const etcdUnit = converge<typeof params, typeof returns, State>({
  name: 'etcd_unit',
  summary: 'Sets up the systemd unit and the settings of an etcd member, like those of another member.',
  description: [
    'A host that has the settings of a member keeps them. Any other gets the unit, drop-ins, environment file and configuration file of a running',
    "member, in which that member's name, host name and addresses are replaced by its own. The plan shows each line that differs. The inventory",
    'variables `etcd_member_name` and `etcd_address` of the host decide its name and address.',
    '',
    'A setting is changed where it is written: as a flag, a variable or a key. A replaced file is kept as `FILE.~N~`. The user of the unit and the',
    'data directory are created. The program must be installed. Not for hosts on which BCM writes the unit.',
    '',
    'Before any file is written, a scratch etcd checks the names and values of `options`, as in `etcd_options_check`.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Start a learner that was added',
      yaml: ['- etcd_unit:', '    joins: true', '    started: true', '  delegate_to: node004'].join('\n'),
    },
    {
      title: 'Compact every hour, from the next restart on',
      yaml: ['- etcd_unit:', '    options:', '      auto-compaction-retention: 1h'].join('\n'),
    },
  ],
  guarded: true,
  ofHost: true, // The other head node does not share this state.
  checksSetup: () => true, // Reads only files and settings, so it may use cached reads.
  async observe(probe, given, applied) {
    const planned = await planUnit(probe);
    // The members are not listed again after the change, because one that is just starting would delay that reading.
    const options = applied?.options ?? (await wantedOptions(probe, given, settingsOf(planned.unit)));
    const unit = withOptions(planned.unit, options, probe.name);
    const settings = settingsOf(unit);
    await checkInstallation(planned, settings);
    await checkChangedOptions(planned, given.options);
    const [user, writes, directories] = await Promise.all([
      userSteps(probe, userOf(unit)),
      fileWrites(planned, unit),
      directorySteps(probe, settings, userOf(unit)),
    ]);
    // The start is attempted only once. If etcd exits immediately, the task that waits for the member reports why.
    const start = given.started && applied === undefined ? startSteps(planned) : [];
    const changesOf = (steps: readonly SetupCommand[]) => steps.map(({ change }) => change);
    const changes = [
      ...changesOf(user),
      ...writes.flatMap(write => write.changes),
      ...changesOf([...directories, ...start]),
    ];
    const commandsOf = (steps: readonly SetupCommand[]) => steps.map(({ command }) => command);
    const state: State = {
      host: probe.name,
      options,
      before: commandsOf(user),
      writes: writes.map(({ file }) => file),
      after: [...commandsOf(directories), ['systemctl', 'daemon-reload'], ...commandsOf(start)],
      starts: start.length > 0,
      isRunning: planned.host.etcd.running !== undefined && !isAssumedStopped(probe, probe.name),
    };
    const result = { name: settings.name, files: unit.files.map(({ path }) => path) };
    return changes.length === 0
      ? { kind: 'same', state, result }
      : { kind: 'differs', state, changes, foreseen: result };
  },
  // The guard reads the files on the host, so it cannot judge the start while they are still unwritten. Files written
  // for `joins` or `members` never create a new cluster. The start is still recorded, without a host, so that a dry run
  // does not wait for its effects.
  risks({ joins, members }, { host, starts, writes, isRunning }) {
    if (isRunning && !starts && writes.length > 0)
      return [
        etcdFileRisk(
          host,
          writes.map(({ path }) => path),
        ),
      ];
    const isUnwritten = writes.length > 0 && (joins || members.length > 0);
    return starts ? [{ kind: 'start', hosts: isUnwritten ? [] : [host] }] : [];
  },
  async apply(host, _given, { before, writes, after }) {
    for (const command of before) await runChecked(host, command);
    // Write the file with the peer URL last. Until it exists the host counts as unconfigured, so a retry derives all
    // files again.
    const isLast = ({ text }: UnitFile): number => Number(/initial.advertise.peer.urls/i.test(text));
    for (const file of writes.toSorted((a, b) => isLast(a) - isLast(b)))
      await runChecked(host, installArgv(file.path, file), { input: file.text });
    for (const command of after) await runChecked(host, command);
  },
  byHand: (_given, { host }, { before, writes, after }) =>
    [...before, ...writes.map(({ path }) => ['editor', path]), ...after].map(words => ({
      host,
      command: shellCommand(words),
    })),
});

async function wantedOptions(probe: Probe, given: Params, own: EtcdSettings): Promise<Options> {
  const { options } = given;
  return { ...options, ...(await joiningFlags(probe, given, own)) };
}

async function checkInstallation({ host: { probe, etcd }, origin }: PlannedUnit, { program }: EtcdSettings) {
  if (etcd.unit.load === 'masked')
    throw new Failure('task-failed', `the unit etcd is masked on ${probe.name}`, {
      choices: [{ purpose: 'If it is to run a member', command: `ssh ${probe.name} systemctl unmask etcd` }],
    });
  if (!program?.startsWith('/') || (await probe.read(readCommand(['test', '-x', program]))).code === 0) return;
  throw new Failure('task-failed', `etcd is not installed on ${probe.name}: there is no ${program}`, {
    note: `install etcd and etcdctl there${origin ? ` as on ${origin.host.probe.name}, in the same version` : ''}`,
  });
}

async function checkChangedOptions({ host, origin, unit }: PlannedUnit, options: Options): Promise<void> {
  const before = settingsOf(unit);
  const changed = Object.entries(options).filter(
    ([name, value]) => before.values.get(name)?.value !== value?.toString(),
  );
  if (changed.length === 0) return;
  // A new host will run the same etcd program as the host from which its settings are copied.
  const program = await findRunnableEtcd(host.probe, { ...(origin?.host ?? host).etcd, nextStart: before });
  if (program !== undefined) await checkOptions(host.probe, program, before, Object.fromEntries(changed));
}

async function directorySteps(
  probe: Probe,
  settings: EtcdSettings,
  user: string | undefined,
): Promise<readonly SetupCommand[]> {
  const { dataDir, walDir } = settings;
  const paths = walDir.startsWith(`${dataDir}/`) ? [dataDir] : [dataDir, walDir];
  const steps = paths.map(async (path): Promise<readonly SetupCommand[]> => {
    const owner = (await readAccess(probe, path))?.owner.split(':')[0];
    if (owner !== undefined && (user === undefined || owner === user)) return [];
    const create = ['install', '-d', '-m', '0700', ...(user === undefined ? [] : ['-o', user]), '--', path];
    const command = owner === undefined ? create : ['chown', '-RH', '--', `${user}:`, path];
    const before = owner === undefined ? 'absent' : `owned by ${owner}`;
    return [{ change: { what: path, before, after: `a directory${user ? ` of ${user}` : ''}` }, command }];
  });
  return (await Promise.all(steps)).flat();
}

async function fileWrites({ host: { probe }, origin }: PlannedUnit, { files }: UnitFiles) {
  const writes = files.map(async (wanted, at) => {
    const present = await readText(probe, wanted.path);
    if (present === wanted.text) return [];
    const path = isPackaged(wanted.path) ? `/etc/systemd/system/${posix.basename(wanted.path)}` : wanted.path;
    const file = { ...wanted, path };
    const original = origin?.unit.files[at];
    const from = original && { host: origin.host.probe.name, text: original.text };
    return [{ file, changes: describeFile(file, { present, from, withTexts: probe.diff === true }) }];
  });
  return (await Promise.all(writes)).flat();
}

function startSteps({ host: { probe, etcd, isEnabled } }: PlannedUnit): readonly SetupCommand[] {
  const runs = ['active', 'activating'].includes(etcd.unit.state) && !isAssumedStopped(probe, probe.name);
  const enable: SetupCommand = {
    change: { what: 'etcd: start at boot', before: 'disabled', after: 'enabled' },
    command: ['systemctl', 'enable', '--', 'etcd'],
  };
  const start: SetupCommand = {
    change: { what: 'etcd', before: 'inactive', after: 'started' },
    command: ['systemctl', 'start', '--no-block', '--', 'etcd'],
  };
  // systemd refuses to start a unit that has failed too often, also once the cause is gone.
  const reset: SetupCommand = {
    change: { what: 'etcd: failed starts', after: 'forgotten' },
    command: ['systemctl', 'reset-failed', '--', 'etcd'],
  };
  return [...(isEnabled ? [] : [enable]), ...(etcd.unit.state === 'failed' ? [reset] : []), ...(runs ? [] : [start])];
}
