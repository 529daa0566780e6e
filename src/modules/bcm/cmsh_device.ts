import { EffectFailed, Failure, Unreachable } from '../../core/failure.ts';
import type { Risk } from '../../core/guard.ts';
import type { Host, Probe } from '../../core/host.ts';
import { type ManualStep, shellCommand } from '../../core/manual-steps.ts';
import type { Change } from '../../core/module.ts';
import { converge } from '../../core/module.ts';
import { givenAccess } from '../../etcd/client/access.ts';
import { readHostsToProtect } from '../../etcd/client/survey/evidence.ts';
import { longCachedRead } from '../../host/read-cache.ts';
import { readCommand } from '../../host/read-command.ts';
import { expectOutage } from '../../host/stalls.ts';
import { wait, waitUntil } from '../../host/wait.ts';
import { CmshReading, change, Unreadable } from '../../platforms/bcm/client/cmsh.ts';
import {
  exposureAtBoot,
  forgetProtection,
  keepsData,
  readEarlierSettings,
  unprotected,
} from '../../platforms/bcm/data-protection.ts';
import type { Provisioning } from '../../platforms/bcm/devices.ts';
import { yesNo } from '../../platforms/bcm/overlay.ts';
import { type InstallModes, installModesOf } from '../../platforms/bcm/provisioning.ts';
import { command } from '../../platforms/bcm/script.ts';
import { readDevices, readProvisioning } from '../../platforms/bcm/session.ts';
import { deviceStatusOf } from '../../platforms/device-status.ts';
import { serviceRisk } from '../common/service-risk.ts';
import { type Params, params, type Result, returns } from './cmsh_device-schema.ts';

interface State {
  readonly device: Provisioning;
  /** The ID of the node's current boot. It is empty if the node does not answer. */
  readonly bootId: string;
  /** The commands that set all changed properties, in one commit. */
  readonly sets: readonly string[];
  /**
   * The remaining steps: `whole` (set the mode, reboot, wait), `reboot` (reboot, wait) or `wait`. Undefined if there
   * are none.
   */
  readonly provision: 'whole' | 'reboot' | 'wait' | undefined;
  /** True if the node has old data that are to be protected, and the change lets a boot delete them. */
  readonly endsProtection?: boolean;
}

const POLL_MS = 2_000;

export const cmshDevice = converge<typeof params, typeof returns, State>({
  name: 'cmsh_device',
  waitsLessInCheckMode: ({ status }) => status !== undefined,
  summary: 'Sets how a node boots, or reinstalls it, through cmsh.',
  description: [
    'Runs on the active head node. With only `node`, it reads the current settings. Every change is verified with a new cmsh process, and a node is',
    'rebooted only after its install mode was confirmed.',
    '',
    "`provision: FULL` sets the next install mode, reboots the node, confirms the install if it is a data node (BCM's etcd nodes are, and wait",
    'forever without it), and waits until the node is up after a new boot and BCM has cleared the mode. **This wipes the disk of the node.**',
    'quorate must be able to tell whether a node has already been provisioned. So set `gone`, files that exist only before, or',
    '`other_than_boot`, the `boot_id` before. An interrupted provisioning continues from the current state of the node.',
    'The status `INSTALLER_FAILED` ends the wait at once. A FULL install also ends the protection that `protect-data` has given a node.',
    '',
    'The guards treat a FULL provisioning as wiping the member on that node, and any other as restarting it. Only setting a mode is no risk in',
    'itself: it takes effect at the next boot. On a protected node with unsaved data, a change that lets a boot delete them is refused as `only-copy`.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Reinstall a node, which wipes its disk',
      yaml: ['- cmsh_device:', '    node: node003', '    provision: FULL', '    gone: [/var/lib/etcd/member]'].join(
        '\n',
      ),
    },
    {
      title: 'Read the settings of a node',
      yaml: ['- cmsh_device:', '    node: node003', '  register: device'].join('\n'),
    },
    {
      title: 'Wait until a replaced node is back',
      yaml: ['- cmsh_device:', '    node: node003', '    status: up', '    timeout: 1800'].join('\n'),
    },
  ],
  guarded: true,
  lint: given => {
    const error = (at: string, message: string, hint: string) => [
      { at: [at], severity: 'error' as const, message, hint },
    ];
    if (given.provision === undefined) {
      const alone = ['gone', 'other_than_boot'].find(key => given[key] !== undefined);
      return alone === undefined ? [] : error(alone, `${alone} has no effect without provision`, 'add provision: FULL');
    }
    if (given.next_install_mode !== undefined)
      return error('next_install_mode', 'provision already sets the next install mode', 'remove one of them');
    if (given.status === 'down') return error('status', 'a provisioned node comes up', 'remove status');
    return [];
  },
  async observe(probe, given, applied) {
    if (given.provision !== undefined && given.gone === undefined && given.other_than_boot === undefined) {
      throw new Failure(
        'invalid-value',
        'provision needs gone or other_than_boot, to detect whether it has already been done',
        {
          note: 'gone: [/var/lib/etcd/member], or the boot_id of an earlier cmsh_device as other_than_boot',
        },
      );
    }
    try {
      if (!applied && (await isOnlyForNodes(probe, given))) return unchangedHeadNode(given.node);
      return await look(probe, given, applied);
    } catch (error) {
      if (error instanceof Unreadable) return { kind: 'unknown', why: error.message };
      throw error;
    }
  },
  risks: (given, state) => [...(state.endsProtection ? [exposureAtBoot([given.node])] : []), ...risksFor(given, state)],
  // The only paths that a dry run must assume to have changed.
  writes: ({ provision }) => (provision === undefined ? [] : undefined),
  async apply(host, given, { sets, provision }) {
    const enter = ['device', command(['use', given.node])];
    if (sets.length > 0) await change(host, given.cmsh, [...enter, ...sets, 'commit']);
    if (provision === undefined) return undefined;
    if (given.provision === 'FULL') await forgetProtection(host, [given.node]);
    expectOutage(host.clusterCache, [given.node]);
    if (provision !== 'wait') {
      await verifyInstallMode(host, given);
      await change(host, given.cmsh, [...enter, 'reboot']);
    }
    if (given.provision === 'FULL' && given.confirm) await confirmInstall(host, given);
    return undefined;
  },
  byHand(given, { host }, { sets, provision }): readonly ManualStep[] {
    const { node } = given;
    const cmsh = (commands: readonly string[]): string => shellCommand(['cmsh', '-c', commands.join('; ')]);
    const steps: ManualStep[] = [];
    const reboots = provision === 'whole' || provision === 'reboot';
    const begun = [...(sets.length > 0 ? [...sets, 'commit'] : []), ...(reboots ? ['reboot'] : [])];
    if (begun.length > 0) steps.push({ host, command: cmsh(['device', `use ${node}`, ...begun]) });
    if (provision === undefined) return steps;
    if (given.provision === 'FULL' && given.confirm) {
      steps.push({
        host,
        command: cmsh(['device', confirmation(node)]),
        until: 'the installer has accepted the confirmation',
      });
    }
    const status = `${cmsh(['device', `status -n ${node}`])} | grep -w UP`;
    return [...steps, { host, command: status, until: `${node} has been installed and is up` }];
  },
  remembersState: given => given.provision !== undefined, // The journal records the earlier state, for a resume.
  settleMs: given => (given.provision === undefined ? 30_000 : given.timeout * 1000),
});

function risksFor(given: Params, { provision, device }: State): readonly Risk[] {
  if (provision === undefined) return changeOfModes(given, device);
  const effect = given.provision === 'FULL' ? 'wipe' : 'restart';
  const risk = serviceRisk(effect, [given.node], givenAccess(given));
  if (effect === 'restart') return [risk];
  const wipe: Risk = { ...risk, wipesDisks: true };
  // A node that is in the installer already has nothing left that serves.
  return [provision === 'wait' ? wipe : { ...wipe, reinstalls: true }];
}

async function endsProtection(probe: Probe, given: Params, device: Provisioning): Promise<boolean> {
  const wanted = {
    installMode: given.install_mode ?? device.installMode,
    nextInstallMode: given.provision ?? given.next_install_mode ?? device.nextInstallMode,
    dataNode: given.data_node ?? device.dataNode,
  };
  const isWeakened =
    given.provision === 'FULL' || given.provision === 'AUTO' || (keepsData(device) && !keepsData(wanted));
  return isWeakened && (await readHostsToProtect(probe)).includes(given.node);
}

/** Records a change of the install modes, so that a later reboot is judged by them in check mode too. */
function changeOfModes({ node, install_mode, next_install_mode }: Params, device: Provisioning): readonly Risk[] {
  if (install_mode === undefined && next_install_mode === undefined) return [];
  const becomes: InstallModes = {
    installMode: install_mode ?? device.installMode,
    nextInstallMode: next_install_mode ?? device.nextInstallMode,
  };
  const summary = becomes.nextInstallMode || becomes.installMode || 'the mode of its category';
  return [{ kind: 'configuration', overlay: installModesOf(node), becomes, summary }];
}

/** True if the task only sets `data_node` and targets a head node, which the installer never provisions. */
async function isOnlyForNodes(probe: Probe, given: Params): Promise<boolean> {
  const hasOthers = (given.install_mode ?? given.next_install_mode ?? given.provision ?? given.status) !== undefined;
  if (given.data_node === undefined || hasOthers) return false;
  // The list can be cached, because no node becomes a head node during a run.
  const devices = await longCachedRead(probe, 'layout', `devices of ${given.cmsh}`, () =>
    readDevices(new CmshReading(probe, given.cmsh)),
  );
  return devices.some(({ name, kind }) => name === given.node && kind === 'head');
}

function unchangedHeadNode(node: string) {
  const device = { status: '', installMode: '', inheritedInstallMode: '', nextInstallMode: '', dataNode: false };
  const state: State = { device, bootId: '', sets: [], provision: undefined };
  return { kind: 'same', state, result: resultOf(node, state) } as const;
}

const resultOf = (node: string, { device, bootId }: State): Result => ({
  node,
  status: device.status,
  install_mode: device.installMode,
  next_install_mode: device.nextInstallMode,
  data_node: device.dataNode,
  boot_id: bootId,
});

async function look(probe: Probe, given: Params, applied: State | undefined) {
  const device = await waitForStatus(probe, given);
  const hasBooted = applied?.provision !== undefined && device.status === 'UP' && device.nextInstallMode === '';
  const { bootId, left } = await readNode(probe, given, hasBooted);
  const isInherited = device.installMode === '' && device.inheritedInstallMode === given.install_mode;
  const earlier = given.provision === 'FULL' ? await readEarlierSettings(probe, given.node) : undefined;
  const isMember = probe.group(probe.cluster.group).includes(given.node);
  const { installMode, dataNode } = earlier ? unprotected(device, earlier, isMember) : device;
  const wanted = [
    setting('installmode', device.installMode, isInherited ? undefined : (given.install_mode ?? installMode)),
    setting('datanode', yesNo(device.dataNode), yesNo(given.data_node ?? dataNode)),
    setting('nextinstallmode', device.nextInstallMode, given.next_install_mode),
  ].filter(one => one !== undefined);
  const provision = remainingSteps(given, device, bootId, left, applied);
  const mode = provision === 'whole' ? setting('nextinstallmode', device.nextInstallMode, given.provision) : undefined;
  const settings = mode === undefined ? wanted : [...wanted, mode];
  const changes: Change[] = settings.map(({ property, before, after }) => ({
    what: `${given.node}: ${property}`,
    before: before || 'none',
    after: after || 'none',
  }));
  if (provision !== undefined) {
    const after = given.provision === 'FULL' ? 'FULL install, which wipes its disk' : `boot in mode ${given.provision}`;
    changes.push({ what: `${given.node}: provisioning`, before: device.status || 'status unknown', after });
  }
  const sets = settings.map(one => one.command);
  const state: State = { device, bootId, sets, provision, endsProtection: await endsProtection(probe, given, device) };
  return changes.length === 0
    ? ({ kind: 'same', state, result: resultOf(given.node, state) } as const)
    : ({ kind: 'differs', state, changes, current: resultOf(given.node, state) } as const);
}

async function read(probe: Probe, given: Params): Promise<Provisioning> {
  const device = await readProvisioning(new CmshReading(probe, given.cmsh), given.node);
  const awaitsBoot = given.provision !== undefined || (given.status === 'up' && !probe.check);
  if (awaitsBoot && device?.status === 'INSTALLER_FAILED') throw installerFailed(given.node);
  if (device !== undefined) return device;
  throw new Failure('bcm-refused', `BCM on ${probe.name} has no node ${given.node}`, {
    choices: [{ purpose: 'To list the nodes', command: 'cmsh -c "device; list"' }],
  });
}

function installerFailed(node: string): Failure {
  return new EffectFailed(
    'task-failed',
    `BCM reports that the installation of ${node} has failed: its status is INSTALLER_FAILED`,
    {
      note: `its console and /var/log/node-installer on the head node show why. Continue the run when ${node} is up`,
      choices: [
        { purpose: 'When that is fixed, boot it again', command: `cmsh -c "device; power -n ${node} reset"` },
        { purpose: 'If its installer asks', command: `cmsh -c "device; ${confirmation(node)}"` },
      ],
    },
  );
}

/** Waits for the requested status. In check mode, returns the device as it is. */
async function waitForStatus(probe: Probe, given: Params): Promise<Provisioning> {
  const wanted = probe.check || given.provision !== undefined ? undefined : given.status?.toUpperCase();
  const describe = ({ status }: Provisioning): string => `${given.node} is ${status || 'in an unknown status'}`;
  const { reading, expired } = await wait(probe, {
    everyMs: POLL_MS,
    limit: { ms: given.timeout * 1000, isFixed: true },
    read: () => read(probe, given),
    whyWait: device => (wanted && device.status !== wanted ? { progress: { text: describe(device) } } : undefined),
  });
  if (!expired) return reading;
  const choices = [{ purpose: 'To see its state', command: `cmsh -c "device; status -n ${given.node}"` }];
  throw new Failure('timed-out', `${describe(reading)} after ${given.timeout} s, not ${wanted}`, { choices });
}

/**
 * Reads the boot ID from the node. `left` lists the files of `gone` that still exist, and is undefined if the node does
 * not answer. Once it `hasBooted`, a login that is rejected ends the wait for it.
 */
async function readNode(
  probe: Probe,
  given: Params,
  hasBooted: boolean,
): Promise<{ bootId: string; left: readonly string[] | undefined }> {
  const asked = given.provision !== undefined;
  try {
    const node = given.node === probe.name ? probe : probe.peer(given.node);
    const boot = await node.readFile('/proc/sys/kernel/random/boot_id');
    const there = await Promise.all((given.gone ?? []).map(path => node.read(readCommand(['test', '-e', path]))));
    const left = (given.gone ?? []).filter((_, index) => there[index]?.code === 0);
    return { bootId: boot === undefined ? '' : new TextDecoder().decode(boot).trim(), left };
  } catch (error) {
    if (hasBooted && error instanceof Unreachable && error.presence === 'locked')
      throw new EffectFailed('task-failed', `${given.node} is up, but ${error.why}`, error.advice);
    const silent = error instanceof Failure && /^(unreachable|timed-out|answer-lost)$/.test(error.code);
    const foreign = error instanceof Failure && error.code === 'no-hosts' && !asked;
    if (silent || foreign) return { bootId: '', left: undefined };
    throw error;
  }
}

/** The remaining steps of the provisioning; undefined if none is requested or it is complete. */
function remainingSteps(
  given: Params,
  device: Provisioning,
  bootId: string,
  left: readonly string[] | undefined,
  applied: State | undefined,
): State['provision'] {
  if (given.provision === undefined) return undefined;
  const up = device.status === 'UP';
  const rebooted = applied !== undefined && applied.provision !== 'wait';
  const sameBoot = bootId === '' || bootId === given.other_than_boot || (rebooted && bootId === applied.bootId);
  const modeIsSet = device.nextInstallMode === given.provision;
  // After a new boot, never install again only because BCM does not report the node as up yet.
  if (!modeIsSet && !sameBoot && left?.length === 0) return up ? undefined : 'wait';
  if (device.status.startsWith('INSTALL') || (modeIsSet && !up)) return 'wait';
  return modeIsSet ? 'reboot' : 'whole';
}

function setting(property: 'installmode' | 'nextinstallmode' | 'datanode', before: string, after: string | undefined) {
  if (after === undefined || after === before) return undefined;
  return { property, before, after, command: after === '' ? `clear ${property}` : command(['set', property, after]) };
}

/**
 * Reads the install mode back, because cmsh may not report a failed commit and a reboot in the wrong mode would be
 * useless.
 */
async function verifyInstallMode(host: Host, given: Params): Promise<void> {
  const { nextInstallMode } = await read(host, given);
  if (nextInstallMode === given.provision) return;
  const shown = nextInstallMode || 'none';
  throw new Failure(
    'bcm-refused',
    `the next install mode of ${given.node} was set to ${given.provision}, but is ${shown}`,
    {
      note: 'the node was not rebooted; check it in cmsh, then run the playbook again',
    },
  );
}

const confirmation = (node: string): string => `installerinteractions -w -n ${node} --confirm`;

/**
 * Keeps confirming the install until it is over, because `-w` answers only an open question, and the installer asks
 * some time after the status changes. A node also waits for confirmation if only its category marks it as a data node.
 */
async function confirmInstall(host: Host, given: Params): Promise<void> {
  let refusal = '';
  const failure = (): Failure =>
    new Failure('timed-out', `the FULL install of ${given.node} has not finished within ${given.timeout} s${refusal}`, {
      note: "the node's console shows what it is waiting for",
      choices: [{ purpose: 'To see its state', command: `cmsh -c "device; status -n ${given.node}"` }],
    });
  await waitUntil(host, { everyMs: POLL_MS, timeoutS: given.timeout, failure }, async () => {
    const { status, nextInstallMode } = await read(host, given);
    if (status === 'INSTALLER_CALLINGINIT' || (status === 'UP' && nextInstallMode !== given.provision))
      return undefined;
    try {
      if (status.startsWith('INSTALL')) await change(host, given.cmsh, ['device', confirmation(given.node)]);
    } catch (error) {
      // cmsh may complain when no question is open.
      if (!(error instanceof Failure) || error.code !== 'bcm-refused') throw error;
      refusal = ` (${error.message})`;
    }
    return `${given.node} ${describeActivity(status)} (BCM: ${status})`;
  });
}

/** A node that has become unreachable may only have lost its network for a moment, so the wait goes on. */
function describeActivity(status: string): string {
  const known = deviceStatusOf(status);
  if (known?.meaning === 'installation-failed') return `${known.text}; look at its console`;
  return status.startsWith('INSTALL') ? 'is being installed' : 'is booting into the installer';
}
