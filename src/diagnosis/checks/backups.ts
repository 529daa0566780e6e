import { type Choice, offer } from '../../core/commands/choice.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { passiveHeadAdvice } from '../../facts/copy-place.ts';
import { isLate, type SnapshotSchedule } from '../../facts/snapshots/schedule.ts';
import { describeLateRead } from '../../host/timeouts.ts';
import { platformOf, supports } from '../../platforms/registry.ts';
import { onNode } from '../commands.ts';
import type { Finding } from '../finding.ts';
import type { NodeState } from '../situation.ts';
import { ageOf, timeOf } from '../words.ts';
import { type Check, type ClusterEvidence, describeUnexamined, isExamined } from './check.ts';

/** A snapshot that is older than this no longer counts as a backup. */
const OLDEST_MS = 30 * 86_400_000;

const hasRecentSnapshot = ({ backups, nowMs }: ClusterEvidence): boolean =>
  backups?.newest !== undefined && nowMs - backups.newest.takenMs <= OLDEST_MS;

export const checkBackups: Check = evidence => {
  const { backups, nowMs } = evidence;
  if (!backups) return { gaps: ['no folder with snapshots is known on this machine'], proof: '' };
  const { newest, isUnverified } = backups;
  if (newest && isUnverified) return { gaps: [`the checksum of ${newest.path} was not read`], proof: '' };
  const age = ageOf(nowMs - (newest?.takenMs ?? 0));
  return {
    remarks: passiveHeadRemarks(evidence),
    gaps: hasRecentSnapshot(evidence) ? [] : unsearched(evidence),
    proof: `${newest?.path} is intact, has revision ${newest?.revision}, and is ${age} old`,
  };
};

/** Without shared storage, the snapshots are on the members' own disks. */
function unsearched(evidence: ClusterEvidence): readonly string[] {
  const denied = (evidence.withoutRoot?.deniedFolders ?? []).map(folder => `only root can read ${folder}`);
  if (platformOf(evidence.site.cluster).traits.has_head_node) return denied;
  const late = evidence.lateReads?.filter(({ program }) => ['find', 'file-bytes'].includes(program)) ?? [];
  return [...denied, ...describeUnexamined(evidence), ...late.map(describeLateRead)];
}

export function lackOfSnapshot(evidence: ClusterEvidence): Finding | undefined {
  if (!evidence.backups) return undefined;
  const { newest, unusable, folders } = evidence.backups;
  if (unusable)
    return {
      kind: 'snapshot-unusable',
      text: `the newest snapshot, ${unusable.path}, can't be restored: ${unusable.why}. ${newest ? `The last usable one was taken at ${timeOf(newest.takenMs)}` : 'There is no usable one'}`,
    };
  if (hasRecentSnapshot(evidence) || unsearched(evidence).length > 0 || evidence.hangingStorage?.length)
    return undefined;
  const text = newest
    ? `the newest snapshot, ${newest.path}, is ${ageOf(evidence.nowMs - newest.takenMs)} old`
    : `there is no snapshot of this cluster in ${folders.join(' or ')}`;
  return { kind: 'backup-missing', text, choices: [howToTake(evidence)] };
}

function howToTake({ site }: ClusterEvidence): Choice {
  if (!supports(site.cluster, 'schedule-snapshots')) return offer('To take one', { playbook: 'snapshot' });
  return offer('To take them regularly', { playbook: 'schedule-snapshots' });
}

export function storageHangs({ hangingStorage = [] }: ClusterEvidence): Finding | undefined {
  if (hangingStorage.length === 0) return undefined;
  const places = [...Map.groupBy(hangingStorage, ({ path }) => path)].map(([path, all]) => {
    const hosts = all.map(({ node = 'this machine' }) => node).toSorted();
    return `${path} does not answer on ${hosts.join(', ')}`;
  });
  const isHere = hangingStorage.some(({ node }) => node === undefined);
  return {
    kind: 'storage-hangs',
    text: `the storage of ${places.join(', and ')}${isHere ? ', so no snapshots and no records were read there' : ''}`,
    note: 'Check its server and its mount. A run that needs it stops, and prints a command that works without it',
  };
}

export function ownDiskFull({ fullPlaces = [] }: ClusterEvidence): Finding | undefined {
  if (fullPlaces.length === 0) return undefined;
  return {
    kind: 'own-disk-full',
    text: `this machine has no room left in ${fullPlaces.join(', ')}, which every run writes to`,
    note: 'Free space there',
    choices: [
      offer(
        'To see whether blocks or inodes are lacking',
        shellCommand(['df', '--output=target,pcent,ipcent', ...fullPlaces]),
      ),
    ],
  };
}

/**
 * Reports nodes on which the shared storage is not mounted. Such a node writes its snapshots to its own disk, under the
 * mount point.
 */
export function notShared(evidence: ClusterEvidence): Finding | undefined {
  const storage = evidence.backups?.sharedStorage;
  if (storage === undefined) return undefined;
  const lacking = nodesWithout(storage, evidence).filter(node => !node.isPassiveHead);
  const [first] = lacking;
  if (!first) return undefined;
  return {
    kind: 'storage-not-shared',
    text: `${storage} is not mounted on ${lacking.map(({ name }) => name).join(', ')}: a snapshot taken there lands on the local disk, and is lost with the node`,
    choices: [offer('Mount it on each of them', onNode(first, shellCommand(['mount', storage])))],
  };
}

function nodesWithout(storage: string, { nodes }: ClusterEvidence): readonly NodeState[] {
  const isMounted = (point: string): boolean => point !== '/' && `${storage}/`.startsWith(`${point}/`);
  const known = nodes.filter(isExamined).filter(node => !node.isLocal && !node.unread?.includes('properties'));
  return known.filter(node => !node.report.mountPoints.some(isMounted));
}

/** The passive head node lacks the shared storage by design, so that is not a finding. */
function passiveHeadRemarks(evidence: ClusterEvidence): readonly string[] {
  const storage = evidence.backups?.sharedStorage;
  if (storage === undefined) return [];
  const heads = nodesWithout(storage, evidence).filter(node => node.isPassiveHead);
  return heads.map(
    ({ name }) => `a snapshot taken on ${name} lands on its own disk: ${passiveHeadAdvice(name, storage)}`,
  );
}

export function scheduleFindings({ snapshotSchedule: schedule, nowMs, nodes }: ClusterEvidence): Finding | undefined {
  if (schedule === undefined) return undefined;
  if (schedule === 'lost')
    return {
      kind: 'snapshot-missed',
      text: 'snapshots were scheduled, but this head node does not take any',
      command: { playbook: 'schedule-snapshots' },
      note: 'Add the inputs that you gave the first time, such as -e every=12',
    };
  const { failure, isActive, unit, everyHours } = schedule;
  const keeper = nodes.find(({ name }) => name === schedule.host);
  const onKeeper = (...words: string[]): string => (keeper ? onNode(keeper, shellCommand(words)) : shellCommand(words));
  const command = onKeeper('systemctl', 'start', unit);
  // Starting the service again is of no use while it asks only nodes that have left.
  if (schedule.host === undefined && schedule.missingOn?.length)
    return {
      kind: failure ? 'snapshot-failed' : 'schedule-outdated',
      text: `the schedule of snapshots does not know that etcd now runs on ${schedule.missingOn.join(', ')}. ${lastSnapshot(schedule)}`,
      evidence: failure && [`its attempt at ${timeOf(failure.atMs)} failed: ${failure.why}`],
      command: { playbook: 'schedule-snapshots' },
    };
  if (failure)
    return {
      kind: 'snapshot-failed',
      text: `the scheduled snapshot of ${timeOf(failure.atMs)} failed: ${failure.why}. ${lastSnapshot(schedule)}`,
      command,
      note: 'Take one now',
      choices: [offer('If that fails again, see why', onKeeper('journalctl', '-u', unit))],
    };
  if (!isActive)
    return {
      kind: 'snapshot-missed',
      text: `the schedule for snapshots is stopped. ${lastSnapshot(schedule)}`,
      command: onKeeper('systemctl', 'enable', '--now', `${unit}.timer`),
    };
  if (schedule.missingOn?.length)
    return {
      kind: 'snapshot-missed',
      text: `snapshots are scheduled, but not on ${schedule.missingOn.join(', ')}`,
      command: scheduleAgain(schedule),
      note: 'If the schedule runs a program with each snapshot, add -e command=PROGRAM',
    };
  if (!isLate(schedule, nowMs)) return undefined;
  const text = `a snapshot every ${everyHours} h is scheduled, and one is overdue. ${lastSnapshot(schedule)}`;
  return { kind: 'snapshot-missed', text, command };
}

/** An old script is a danger whatever else is wrong with its schedule. */
export function outdatedScript({ snapshotSchedule: schedule }: ClusterEvidence): readonly Finding[] {
  if (typeof schedule !== 'object' || !schedule.isOutdated) return [];
  const text =
    "the schedule of snapshots is from an earlier release, and must be renewed: it may fill a member's disk, or keep the keys of other remotes of rclone on its hosts";
  return [{ kind: 'schedule-outdated', text, command: scheduleAgain(schedule) }];
}

const lastSnapshot = ({ last }: SnapshotSchedule): string =>
  last ? `The last one was taken at ${timeOf(last.takenMs)}` : 'None has been taken yet';

const scheduleAgain = ({ everyHours, keep, directory }: SnapshotSchedule) => ({
  playbook: 'schedule-snapshots',
  inputs: { every: String(everyHours), keep: String(keep), backup_dir: directory },
});

export const describeExposedKeys = ({ exposedKeys = [] }: ClusterEvidence): readonly string[] =>
  exposedKeys.map(
    folder =>
      `root on every node can read private keys of etcd that were left in ${folder}; to remove them: ${removeKeys(folder)}`,
  );

/** Returns a command that deletes the exposed private keys in a folder, without following symbolic links. */
function removeKeys(folder: string): string {
  const plain = folder.replaceAll(/[*?[\]\\]/g, '\\$&');
  return shellCommand(['find', folder, '-path', `${plain}/*/etc/*`, '-delete']);
}
