import { shellCommand } from '../core/manual-steps.ts';
import { describeForcing, removeForcing } from '../etcd/model/new-cluster.ts';
import type {
  Cause,
  CertificateWrong,
  DataCorrupt,
  DataGone,
  NodeOff,
  NodeUnreachable,
  RecoverySource,
  StorageFault,
} from './cause.ts';
import type { SnapshotSchedule } from './snapshot-schedule.ts';

/** What to type next on the machine that quorate runs on; null where there is nothing to type, and the reason says what to do or wait for. */
export interface Advice {
  readonly command: string | null;
  readonly reason: string;
}

/** What differs from the defaults of playbooks, and has to be said in each command. */
export interface SiteInputs {
  /** The file that the hosts come from, where they don't come from BCM. */
  readonly inventory?: string;
  readonly overlay?: string;
  readonly etcdCluster?: string;
}

const DEFAULTS = { overlay: 'kube-default-etcd', etcdCluster: 'kube-default' } as const;

/** Playbooks that have nothing to do with overlays. */
const WITHOUT_OVERLAY: ReadonlySet<string> = new Set(['renew-certificate', 'defragment', 'schedule-snapshots']);

/** To what `raise-quota` raises it, and the most that etcd's documentation recommends. */
const LARGEST_QUOTA_BYTES = 8 * 1024 ** 3;

/** One cause: the sentence that tells it, and the least destructive step that helps. */
export interface Explanation {
  readonly text: string;
  /** Absent where there is nothing to type. */
  readonly command?: string;
  /** Beside the command or in its place: what to wait for or to do, and what to do where that does not help. */
  readonly hint?: string;
}

export function adviceFor([first]: readonly Explanation[], healthy: string): Advice {
  if (!first) return { command: null, reason: healthy };
  const { text, command = null, hint } = first;
  return { command, reason: hint === undefined ? text : `${text}. ${hint}` };
}

export function explain(cause: Cause, site: SiteInputs): Explanation {
  const run = (playbook: string, inputs: Readonly<Record<string, string>>): string => {
    const { inventory, overlay = DEFAULTS.overlay, etcdCluster = DEFAULTS.etcdCluster } = site;
    const given = {
      ...inputs,
      ...(overlay === DEFAULTS.overlay || WITHOUT_OVERLAY.has(playbook) ? {} : { overlay }),
      ...(etcdCluster === DEFAULTS.etcdCluster ? {} : { etcd_cluster: etcdCluster }),
    };
    const hosts = inventory === undefined ? [] : ['-i', inventory];
    return shellCommand([
      'quorate',
      'run',
      playbook,
      ...hosts,
      ...Object.entries(given).flatMap(([k, v]) => ['-e', `${k}=${v}`]),
    ]);
  };
  // That data lie there keeps the playbook from replacing a member; here it is known that they are no good.
  const replace = ({ node, amongOthers }: DataCorrupt | DataGone, data: boolean): string =>
    amongOthers
      ? run('remove-member', { node })
      : run('replace-failed-member', { node, ...(data ? { despite_data: 'true' } : {}) });
  const anew = ({ nodes, newest, silent }: RecoverySource): string | undefined => {
    const given = { nodes: nodes.join(',') };
    const lost = silent.length === 0 ? {} : { lost: silent.join(',') };
    if (!newest || nodes.length === 0) return undefined;
    return 'node' in newest
      ? run('snapshot-without-quorum', { node: newest.node, ...given })
      : // What is left of the old cluster is stopped for it.
        `${run('restore-cluster', { ...given, ...lost, snapshot: newest.snapshot })} --allow quorum-lost --allow unseen`;
  };
  const giveUp = (cause: NodeOff | NodeUnreachable | StorageFault): string => {
    const { kind, node, replacement, remains } = cause;
    const isBroken = kind === 'storage-fault';
    const isSeveral = kind === 'node-off' && cause.others !== undefined;
    const onlyIf = isBroken ? 'Only if it cannot be repaired' : `Only if ${isSeveral ? node : 'it'} never comes back`;
    if (remains) {
      const next = anew(remains);
      const restore =
        next === undefined
          ? 'find a snapshot to restore the cluster from'
          : `restore the cluster from what is left: ${next}`;
      return isSeveral
        ? `Without them there is no quorum. Only if they never come back, ${restore}`
        : `Without ${node} there is no quorum. ${onlyIf}, ${restore}`;
    }
    const without = run('remove-member', { node });
    if (replacement === undefined) return `${onlyIf}: ${without}`;
    // Its data may still be readable, and then the playbook would rather start it.
    const inputs = { node, replacement, ...(isBroken ? { despite_data: 'true' } : {}) };
    return `${onlyIf}: ${run('replace-failed-member', inputs)}. Without a replacement: ${without}`;
  };
  const renewal = ({ node, fault, others }: CertificateWrong): Explanation => {
    const command = run('renew-certificate', { node: [node, ...(others ?? [])].join(',') });
    const text = `the certificate of etcd on ${node} ${fault}`;
    if (!others) return { text, command };
    return {
      text: `${text}${others.length === 0 ? '' : `; those on ${others.join(', ')} are wrong too`}, and there is no quorum`,
      command: `${command} --allow unseen`,
      hint: 'This stops etcd there until BCM has issued new certificates, for a minute or so',
    };
  };
  const raiseQuota = (text: string, quotaBytes: number): Explanation => {
    if (quotaBytes >= LARGEST_QUOTA_BYTES)
      return {
        text,
        hint: `Delete data that are not needed, because etcd is not made for larger databases. Then: ${run('defragment', {})}`,
      };
    return {
      text,
      command: run('raise-quota', {}),
      hint: 'BCM restarts all members for this: etcd is down for some seconds',
    };
  };

  switch (cause.kind) {
    case 'run-active': {
      const { run: id, who, sinceMs, remove } = cause.holder;
      return {
        text: `${who} has been changing this cluster since ${new Date(sinceMs).toISOString()}, in the run ${id}`,
        hint: `Wait until it has ended${remove === undefined ? '' : `. Only if it is dead, remove its lock: ${remove}`}`,
      };
    }
    case 'cluster-apart': {
      const { node, others, overlay } = cause;
      return {
        text: `the member on ${node} runs as a separate cluster, without ${others.join(', ')}, and answers clients in their place`,
        command:
          overlay === undefined
            ? shellCommand(['ssh', node, 'systemctl', 'stop', 'etcd'])
            : shellCommand(['cmsh', '-c', `configurationoverlay; use ${overlay}; removefrom nodes ${node}; commit`]),
        hint: `This stops it. Its data stay on ${node}: what was written only there is not in the cluster`,
      };
    }
    case 'lock-broken': {
      const { remove, expiresS } = cause;
      const text = 'the key that locks the membership in etcd was not written by quorate, and blocks every run';
      if (expiresS === undefined) return { text, command: remove };
      return {
        text,
        hint: `It expires in ${expiresS} s unless somebody renews it. If it stays, find out who writes it, or remove it: ${remove}`,
      };
    }
    case 'node-starting':
      return {
        text: `${cause.node} is booting or being installed (status in BCM: ${cause.deviceStatus})`,
        hint: 'Wait until it is up',
      };
    case 'node-slow':
      return {
        text: `${cause.node} is up, but too slow to be examined`,
        hint: `Wait, then run quorate status again. If it stays slow, find out why: ssh ${cause.node} top`,
      };
    case 'login-fails':
      return {
        text: `etcd on ${cause.node} can't be examined, because ssh does not get in: ${cause.why}`,
        hint: sentence(cause.fix),
      };
    case 'port-blocked':
      return {
        text: `etcd on ${cause.node} runs, but the other members can't connect to it`,
        hint: `A firewall or the network is in the way: members must reach each other's ${cause.ports.length === 1 ? 'port' : 'ports'} ${[...new Set(cause.ports)].join(' and ')}. To see the rules there: ${shellCommand(['ssh', cause.node, 'nft list ruleset || iptables -S'])}`,
      };
    case 'etcd-starting':
      return { text: `etcd on ${cause.node} has just started`, hint: 'Wait until it answers' };
    case 'api-server-hangs':
      return {
        text: `etcd answers, but the Kubernetes API server on ${cause.hosts.join(', ')} does not; it may still be waiting for a member that is gone`,
        command: run('restart-api-server', {}),
      };
    case 'etcd-stopped': {
      const { node, lastExit, others = [] } = cause;
      const nodes = [node, ...others];
      return {
        text: `etcd on ${nodes.join(', ')} is stopped${lastExit === undefined || others.length > 0 ? '' : ` (${lastExit})`}; its data are there, and nothing prevents it from starting`,
        command: run('start-member', { node: nodes.join(',') }),
      };
    }
    case 'unit-masked':
      return {
        text: cause.runs
          ? `etcd on ${cause.node} runs, but its unit is masked: once it stops, it can't be started again`
          : `etcd on ${cause.node} is stopped and can't be started, because its unit is masked; its data are there`,
        command: run('start-member', { node: cause.node }),
      };
    case 'unit-missing': {
      const { node, outside, other } = cause;
      const instead = other === undefined ? '' : `, but ${other} would not find them, so don't start that`;
      const text = `the unit with which BCM starts etcd is missing on ${node}; the member's data are there${instead}`;
      const overlay = site.overlay ?? DEFAULTS.overlay;
      if (outside)
        return {
          text,
          hint: `No overlay makes BCM run etcd there. To change that: ${shellCommand(['cmsh', '-c', `configurationoverlay; use ${overlay}; append nodes ${node}; commit`])}`,
        };
      return {
        text,
        hint: `To have BCM write it again: ssh ${node} systemctl restart cmd. If that doesn't help: ${shellCommand(['cmsh', '-c', `device; use ${node}; reboot`])}`,
      };
    }
    case 'need-failed':
      return {
        text: `etcd on ${cause.node} can't be started, because it needs ${cause.unit}, which has failed`,
        hint: `Find out why, and start that first: ${shellCommand(['ssh', cause.node, 'systemctl', 'status', cause.unit])}`,
      };
    case 'not-mounted':
      return {
        text: `etcd on ${cause.node} can't find its data in ${cause.directory}, because ${cause.mountPoint} is not mounted`,
        command: shellCommand(['ssh', cause.node, 'mount', cause.mountPoint]),
        hint: `If that fails, have the storage of ${cause.node} checked`,
      };
    case 'data-elsewhere': {
      const { node, directory, found, dropIns } = cause;
      const text = `etcd on ${node} is started with the data directory ${directory}, but its data are in ${found}`;
      const [first] = dropIns;
      if (first === undefined)
        return {
          text,
          hint: `Change it back in cmsh: configurationoverlay; use ${site.overlay ?? DEFAULTS.overlay}; roles; use etcd::host; set spool ${found}; commit`,
        };
      const aside = [...dropIns.map(file => shellCommand(['mv', file, `${file}.off`])), 'systemctl daemon-reload'];
      return {
        text: `${text}, because of ${dropIns.join(', ')}`,
        hint: `To disable that file: ${shellCommand(['ssh', node, aside.join('; ')])}`,
      };
    }
    case 'new-cluster-forced':
      return {
        text: `at its next start, etcd on ${cause.node} would found a new cluster, because of ${describeForcing(cause.setting)}`,
        hint: `Before anything starts it, ${removeForcing(cause.node, cause.setting)}`,
      };
    case 'etcd-hangs':
      return {
        text: `etcd on ${cause.node} runs, but does not answer`,
        command: run('start-member', { node: cause.node }),
      };
    case 'peer-url-wrong':
      return {
        text: `the other members try to reach ${cause.node} at ${cause.listed}, but it listens at ${cause.wanted}`,
        command: run('update-peer-url', { node: cause.node }),
      };
    case 'certificate-wrong':
      return renewal(cause);
    case 'certificate-expires': {
      const { node, when, others = [] } = cause;
      const more = others.length === 0 ? '' : `; those on ${others.join(', ')} expire within 30 days too`;
      return { text: `the certificate of etcd on ${node} ${when}${more}`, command: run('renew-certificate', {}) };
    }
    case 'overlay-emptied':
      return {
        text: `etcd is stopped on ${cause.nodes.join(', ')}, because no configuration overlay makes BCM run it there; without them there is no quorum`,
        command: run('start-member', { node: cause.nodes.join(',') }),
      };
    case 'disk-full': {
      const { node, directory, inodes, freeBytes, sizeBytes } = cause;
      const full = inodes ? 'has no free inodes' : `has ${sizeOf(freeBytes)} of ${sizeOf(sizeBytes)} free`;
      return {
        text: `the disk of ${node} is full: the file system of ${directory} ${full}`,
        hint: `Free space there, but delete nothing in ${directory}. To see what uses it: ssh ${node} du -xh --max-depth=2 /var`,
      };
    }
    case 'storage-fault':
      return {
        text: `etcd on ${cause.node} can't write to ${cause.directory}: the file system is read-only, or the disk fails`,
        hint: `Have the storage of ${cause.node} repaired; see ssh ${cause.node} dmesg. ${giveUp(cause)}`,
      };
    case 'clock-wrong':
      return {
        text: `the clock of ${cause.node} is ${clockError(cause)}${cause.down ? ', so its certificate is not valid there' : ''}`,
        command: shellCommand(['ssh', cause.node, 'chronyc', 'makestep']),
      };
    case 'own-clock-wrong':
      return { text: `the clock of this machine is ${clockError(cause)}`, command: 'chronyc makestep' };
    case 'option-wrong':
      return {
        text: `etcd on ${cause.node} is started with an option that it does not accept: ${cause.lastWords}`,
        hint: `Correct the options of the role etcd::host in cmsh: configurationoverlay; use ${site.overlay ?? DEFAULTS.overlay}`,
      };
    case 'node-off': {
      const { node, others } = cause;
      if (!others) return { text: `${node} is off`, hint: `Switch it on. ${giveUp(cause)}` };
      return { text: `${[node, ...others].join(', ')} are off`, hint: `Switch them on. ${giveUp(cause)}` };
    }
    case 'node-unreachable':
      return {
        text: `${cause.node} does not answer over ssh`,
        hint: `Check its power and its network. ${giveUp(cause)}`,
      };
    case 'quota-exceeded': {
      const { sizeBytes, quotaBytes, byData } = cause;
      const text = `etcd accepts no writes (alarm NOSPACE): its database has ${sizeOf(sizeBytes)}, and the quota is ${sizeOf(quotaBytes)}`;
      return byData
        ? raiseQuota(`${text}. A defragmentation would not free enough`, quotaBytes)
        : { text, command: run('defragment', {}) };
    }
    case 'quota-near':
      return {
        text: `the database of etcd has ${sizeOf(cause.sizeBytes)}; at ${sizeOf(cause.quotaBytes)} it accepts no more writes`,
        command: run('defragment', {}),
      };
    case 'quota-small':
      return raiseQuota(
        `the data in etcd take ${sizeOf(cause.inUseBytes)}; at ${sizeOf(cause.quotaBytes)} it accepts no more writes`,
        cause.quotaBytes,
      );
    case 'snapshot-failed': {
      const { schedule, failure } = cause;
      return {
        text: `the scheduled snapshot of ${timeOf(failure.atMs)} failed: ${failure.why}. ${lastSnapshot(schedule)}`,
        command: shellCommand(['systemctl', 'start', schedule.unit]),
        hint: `This takes one now. If it fails again, see why: journalctl -u ${schedule.unit}`,
      };
    }
    case 'snapshot-missed': {
      const { schedule } = cause;
      if (!schedule)
        return {
          text: 'snapshots were scheduled, but this head node does not take any',
          command: run('schedule-snapshots', {}),
          hint: 'Add the inputs that you gave the first time, such as -e every=12',
        };
      const { everyHours, keep, directory, isActive, unit } = schedule;
      const inputs = { every: String(everyHours), keep: String(keep), backup_dir: directory };
      return {
        text: `${isActive ? `a snapshot every ${everyHours} h is scheduled, and one is overdue` : 'the schedule for snapshots is stopped'}. ${lastSnapshot(schedule)}`,
        command: isActive ? shellCommand(['systemctl', 'start', unit]) : run('schedule-snapshots', inputs),
      };
    }
    case 'run-unfinished':
      return {
        text: `the run ${cause.run.run} of ${cause.run.playbook} made changes and was not completed`,
        command: shellCommand(['quorate', 'resume', cause.run.run]),
      };
    case 'awaits-restore': {
      const { node, copiesDir } = cause;
      const inputs = { node, ...(copiesDir === undefined ? {} : { copies_dir: copiesDir }) };
      return {
        text: `backup-member stopped the member on ${node}, and it has not been restored yet`,
        command: `${run('restore-member', inputs)} --allow voters-down`,
        hint: 'Finish your work on the node first. BCM restarts the other voters for this: etcd is down for some seconds',
      };
    }
    case 'no-leader':
      return { text: 'the voters do not agree on a leader', hint: 'Wait some seconds until they elect one' };
    case 'etcd-crashes':
      return {
        text: `etcd on ${cause.node} was started ${cause.starts} times in ten minutes and failed each time: ${cause.lastWords}`,
        hint: `Find out why: ssh ${cause.node} journalctl -u etcd -n 50. If its data are the reason: ${run('replace-failed-member', { node: cause.node, despite_data: 'true' })}`,
      };
    case 'etcd-unsteady':
      return {
        text: `etcd on ${cause.node} runs, but failed ${cause.failures} times in the last ten minutes`,
        hint: `Find out why: ssh ${cause.node} journalctl -u etcd -n 50`,
      };
    case 'majority-lost': {
      const { lost, newest } = cause;
      const text = `the data of ${lost.join(', ')} are lost, and the other voters are too few for a quorum`;
      const command = anew(cause);
      if (!newest || command === undefined)
        return { text, hint: 'Find a snapshot: the cluster can only be restored from one' };
      if ('snapshot' in newest)
        return { text: `${text}. The newest data are in the snapshot ${newest.snapshot}`, command };
      return {
        text: `${text}. ${newest.node} has the newest data`,
        command,
        hint: 'This saves the newest data; the next step restores the cluster from them',
      };
    }
    case 'started-empty': {
      const { node, others, nodes, empty, snapshot } = cause;
      const given = { nodes: nodes.join(',') };
      const text = `${empty.join(', ')} started with empty data directories and formed a new cluster; the old data are only on ${[node, ...others].join(', ')}`;
      if (snapshot === undefined)
        return {
          text,
          command: run('snapshot-without-quorum', { node, ...given }),
          hint: 'This saves the old data; the next step restores them',
        };
      return {
        text: `${text}, and saved in ${snapshot}`,
        // Without newer-data: if the new cluster has outgrown the old data, a person has to decide.
        command: `${run('restore-cluster', { ...given, snapshot, despite_quorum: 'true' })} --allow quorum-lost --allow unseen`,
        hint: 'The cluster then has the old data again, without what was written to the new cluster since; the data directories of the new cluster are moved aside, not deleted',
      };
    }
    case 'learner-unwanted': {
      const { node, id, url, started } = cause;
      return {
        text: `${node ?? url} is a learner that ${started ? 'nobody promotes' : 'never started'}; it keeps other members from being added`,
        command: run('cancel-add', node === undefined ? { id } : { node }),
      };
    }
    case 'voter-never-started': {
      const { node, id, url } = cause;
      return {
        text: `${node ?? url} was added as a voter but never started: it only makes the quorum harder to reach`,
        command: run('remove-member', node === undefined ? { id } : { node }),
      };
    }
    case 'host-unknown':
      return {
        text: `the voter ${cause.name} does not answer, and BCM has no such node`,
        command: run('remove-member', { id: cause.id }),
      };
    case 'data-corrupt':
      return {
        text: `the data of etcd on ${cause.node} are damaged: ${cause.lastWords}`,
        command: replace(cause, true),
      };
    case 'data-gone':
      return {
        text: cause.others
          ? `${cause.directory} on ${cause.node} has data of another member, or of an earlier membership, so the member can't start`
          : `the data of the member on ${cause.node} are gone from ${cause.directory}`,
        command: replace(cause, cause.others === true),
      };
    case 'data-deleted': {
      const { node, directory, alone } = cause;
      const text = `etcd on ${node} still runs, but its data in ${directory} were deleted: once it stops, it can't be started again`;
      if (alone) return { text, hint: `Don't stop it. Save its data: ${run('snapshot', {})}. Then add other members` };
      return {
        text,
        command: run('remove-member', { node }),
        hint: 'The next step adds it again, with the data of the others',
      };
    }
    case 'data-differ': {
      const { node, members } = cause;
      if (node === undefined)
        return {
          text: `the data of ${members.join(', ')} differ, and no majority has the same`,
          hint: 'Change nothing until you know which are right, and keep a snapshot of each',
        };
      return {
        text: `the data of ${node} differ from those of the other voters, which are all equal`,
        command: run('remove-member', { node }),
        hint: 'The next step adds it again, with the data of the others',
      };
    }
    case 'removed-member-runs':
      return {
        text: `${cause.node} is not a member any more, but BCM still runs etcd there`,
        command: run('remove-member', { node: cause.node }),
      };
    case 'learner-wanted':
      return {
        text: `${cause.node} is a learner; as a voter, it would make the number of voters odd`,
        command: run('extend-to-three', { nodes: cause.nodes.join(',') }),
      };
    case 'voters-few': {
      const { voters, spares } = cause;
      const [spare] = spares;
      if (voters.length > 2 && spare !== undefined)
        return {
          text: `${voters.length} voters tolerate no more failures than ${voters.length - 1}; ${voters.length + 1} do`,
          command: run('add-member', { node: spare }),
        };
      const text = `${voters.length === 1 ? 'there is a single voter' : 'there are two voters'}: if one fails, so does the cluster`;
      const nodes = [...voters, ...spares];
      if (nodes.length < 3) return { text, hint: 'For three voters, another node must be up' };
      return { text, command: run('extend-to-three', { nodes: nodes.join(',') }) };
    }
    case 'outside-overlay':
      return {
        text: `no configuration overlay makes BCM run etcd on ${cause.node}, so it won't start after a reboot`,
        command: run('add-member', { node: cause.node }),
      };
  }
}

/** `2026-12-23 06:00 UTC`. */
export const timeOf = (atMs: number): string => `${new Date(atMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`;

const lastSnapshot = ({ last }: SnapshotSchedule): string =>
  last ? `The last one is of ${timeOf(last.takenMs)}` : 'None has been taken yet';

const sentence = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}`;

/** `90 s ahead`. */
const clockError = ({ offsetMs }: { readonly offsetMs: number }): string =>
  `${Math.round(Math.abs(offsetMs) / 1000)} s ${offsetMs > 0 ? 'ahead' : 'behind'}`;

/** `1.9 GB`, as disks are sold and `df -H` counts. */
function sizeOf(bytes: number): string {
  const units = ['B', 'kB', 'MB', 'GB', 'TB'];
  const power = Math.min(units.length - 1, Math.max(0, Math.floor(Math.log10(Math.max(bytes, 1)) / 3)));
  const value = bytes / 1000 ** power;
  return `${value < 10 && power > 0 ? value.toFixed(1) : Math.round(value)} ${units[power]}`;
}
