import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { onNode } from '../../core/manual-steps.ts';
import { observe } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import { trialStartError } from '../../etcd/client/try-settings.ts';
import { bootOf } from '../../host/boot.ts';
import { platformOf } from '../../platforms/registry.ts';
import { checkInstalledVersion } from '../etcd/etcd_version.ts';
import { processOn } from '../procedure/measured-goals.ts';
import { findRunnableEtcd } from './installed-etcd.ts';
import { checkSupervisor } from './supervisor.ts';

const params = closedObject({
  running: Type.String({
    default: '',
    description:
      'The version that the member runs now, as `etcd_status` reports it. Without it, versions are not compared.',
  }),
  reboot: Type.Boolean({ default: false, description: 'Whether the whole host is to be rebooted.' }),
});

const returns = Type.Object({
  boot: Type.String({ description: 'With `reboot`: the present boot of the host, for the module `reboot`.' }),
  process: Type.String({
    description: 'Identifies the present process of etcd, for `restarted` of `etcd_postconditions`.',
  }),
  is_this_machine: Type.Boolean({ description: 'With `reboot`: whether quorate itself runs on the host.' }),
});

export const etcdRestartCheck = observe<typeof params, typeof returns>({
  name: 'etcd_restart_check',
  foresees: true, // Also runs in check mode after skipped changes.
  summary: 'Fails if an etcd member would not come back after a restart, or after a reboot of its host.',
  description: [
    'Runs on the host of the member. The installed etcd must be a version that the member may go to, as `etcd_version` decides, and a scratch',
    "etcd must start with the member's settings, as in `etcd_options_check`. Both are left out if the unit starts etcd in a container.",
    'Before a reboot, etcd must be set to start at boot, unless its platform starts it. For a static pod, so must the kubelet.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'After an update of packages',
      yaml: ['- etcd_restart_check:', '    running: 3.5.16', '  delegate_to: node002'].join('\n'),
    },
  ],
  async observe(probe, { running, reboot }) {
    await checkNextStart(probe, running);
    await checkSupervisor(probe, reboot ? 'reboot' : 'restart');
    const process = await processOn(probe);
    if (!reboot) return { boot: '', process, is_this_machine: false };
    await checkReboot(probe);
    const [control = 'localhost'] = probe.platform.controlHosts(probe);
    const here = probe.peer(probe.hostAt('localhost') ?? control, { becomes: false });
    const [boot, ownBoot] = await Promise.all([bootOf(probe), bootOf(here)]);
    return { boot, process, is_this_machine: boot === ownBoot };
  },
});

async function checkNextStart(probe: Probe, running: string): Promise<void> {
  const host = await readSettings(probe);
  const program = await findRunnableEtcd(probe, host);
  const settings = host.afterReload ?? host.nextStart;
  if (program === undefined || !settings) return;
  const problem = running === '' ? '' : (await checkInstalledVersion(probe, running)).problem;
  if (problem !== '') throw new Failure('version-refused', `etcd on ${probe.name} must not be restarted: ${problem}`);
  const complaint = await trialStartError(probe, program, settings);
  if (complaint === undefined) return;
  throw new Failure('task-failed', `etcd on ${probe.name} would not start again: ${complaint}`, {
    note: 'correct its settings first',
    choices: [{ purpose: 'To see them', command: onNode(probe, platformOf(probe.cluster).etcd.commands.settings) }],
  });
}

async function checkReboot(probe: Probe): Promise<void> {
  if (probe.setting('quorate_folder') !== undefined)
    throw new Failure('task-failed', `${probe.name} is a folder on this machine, so it cannot be rebooted`, {
      choices: [{ purpose: 'Restart only etcd', command: { playbook: 'rolling-restart' } }],
    });
  const { etcd, traits } = platformOf(probe.cluster);
  if (traits.writes_settings || (await etcd.readProcess(probe)).isEnabled) return;
  throw new Failure('task-failed', `etcd on ${probe.name} is not set to start at boot, so it would stay down`, {
    choices: [{ purpose: 'To enable it', command: { playbook: 'start-member', inputs: { node: probe.name } } }],
  });
}
