// The meanings of the values of `PlatformNodes.statuses` other than UP and DOWN. Only BCM reports them.

type Meaning =
  /** The node gets to UP or DOWN by itself. */
  | 'in-transition'
  /** The node stays in this status until somebody repairs it. */
  | 'installation-failed'
  /** An administrator has told BCM not to watch the node, so the status says nothing about it. */
  | 'unwatched';

export interface DeviceStatus {
  readonly meaning: Meaning;
  /** Describes the node, as the rest of a sentence that begins with its name. */
  readonly text: string;
}

const STARTING: DeviceStatus = { meaning: 'in-transition', text: 'is booting or being installed' };

const STATUSES: ReadonlyMap<string, DeviceStatus> = new Map([
  ['PENDING', { meaning: 'in-transition', text: 'is waiting for BCM to switch it on' }],
  ['BOOTING', STARTING],
  ['INSTALLING', STARTING],
  ['INSTALLER_CALLINGINIT', STARTING],
  ['INSTALLER_REBOOTING', STARTING],
  ['BURNING', { meaning: 'in-transition', text: 'is running a burn-in test' }],
  ['GOING_DOWN', { meaning: 'in-transition', text: 'is shutting down or rebooting' }],
  ['INSTALLER_FAILED', { meaning: 'installation-failed', text: 'has failed in its installer' }],
  ['INSTALLER_UNREACHABLE', { meaning: 'installation-failed', text: 'has stopped answering in its installer' }],
  ['CLOSED', { meaning: 'unwatched', text: 'is closed in BCM' }],
]);

/** An unknown status of the installer counts as a start. */
export const deviceStatusOf = (status = ''): DeviceStatus | undefined =>
  STATUSES.get(status) ?? (status.startsWith('INSTALL') ? STARTING : undefined);
