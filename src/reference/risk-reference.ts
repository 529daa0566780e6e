// Describes the risks for `quorate doc` and the manual.

import type { RiskEntry, risks } from '../core/risk-names.ts';

/** The exact rules of some risks, as paragraphs. */
const DETAILS: Readonly<Record<string, readonly string[]>> = {
  unseen: [
    'A host that is down counts as a failed voter. A host that answers but cannot be read, or is too slow, might be in any state, and causes this refusal. The guard reads as the login user, or as root if the task becomes root.',
    'Without a quorum, etcd 3.5 and later do not list their members, so every change except a start and a restore has this risk.',
  ],
  'last-api-server': ['Only the module `cmsh_device` gets this check. A `cmsh` command of your own does not.'],
  'cannot-start': [
    'The guard refuses only on evidence, such as a deleted log, a setting that the installed etcd rejects, or a firewall rule that spares only open connections. A disabled unit counts only before a reboot. A full disk, a missing mount and data that would not survive a power failure are reported only by `status`.',
    'A restart that loads other settings or authorities may itself be the repair, so its connections are tested only afterwards. To get rid of such a member in your own playbook, remove it before you stop it.',
  ],
  'member-harmed': [
    'A member is proven after a start, a restart or a reboot, after a command of unknown effect on its host, and after a change of any file that its etcd reads. Consecutive tasks on one host count as one change. If your own tasks have written there, the member must also still have its data, and after the last of them it must be able to start again.',
    'Only a check that passed before, and has now failed for 10 s, stops the run. If a check cannot be made, as on a host without curl, the run says so and relies on the others. No check changes a key.',
    'Your playbook needs no task that waits: the run gives a start or a stop a minute to show, and three minutes under kubeadm.',
  ],
  'version-change': [
    'For a stopped member, only the minor version is judged, because its data do not record the patch version.',
  ],
  'unplanned-update': [
    'A repair is not refused, and its plan names the versions. That is a restore, the start of a stopped member, and any run that begins with a learner, an alarm or a member that is down.',
    'If a boot installs the new version, that shows only afterwards, and the next reboot is refused. In a cluster of one, the way back is then the snapshot.',
  ],
  'new-cluster': [
    'The guard reads the unit with all its files, and the options of the role. It does so for handlers, reboots, a manifest that is put back, and the commands that it recognises. It cannot see flags that a wrapper script adds. After any other command, the run stops as soon as it finds a new cluster.',
  ],
  'unknown-effect': [
    'quorate parses what `command`, `shell` and `script` run, including pipes, substitutions and `eval`. It sees through wrappers such as `sudo`, `timeout`, `xargs`, `kubectl exec`, `ssh`, `pdsh`, `clush`, and `cmsh` with its `pexec`. If a command of cmsh selects a category, a group, a rack, a role or an overlay, quorate asks cmsh for its nodes, or else the inventory. If neither can tell, all members count as affected.',
    'It recognises changes of the membership (`etcdctl member`), stops and restarts (`systemctl`, `kill`, `docker stop`, `reboot`, `ipmitool`, `etcdctl defrag`, `kubeadm upgrade`, edits of the manifest), and deletions of data (`rm`, `mv`, `dd`, `rsync` or `>` in a data directory, `find` on that directory, `kubeadm reset`, `etcdctl snapshot restore`), with or without a condition. It also recognises commits to an overlay with `etcd` in its name, and a reboot of a node that the same command sets to the install mode FULL, which is a wipe. [Other commits](platforms.md#commits-by-your-own-tasks) are measured afterwards, as are firewall rules, permissions, mounts and certificates.',
    "A command is read-only if quorate understands all of it and the program is the system's own, or if it has both `changed_when: false` and `check_mode: false`, and nothing in it is known to write. Any other command has an unknown effect. It does not run in check mode, and the member on its host is proven afterwards. So is the member from which it is delegated, or that its item names, unless several hosts without a member each run that loop. After one on the head node, the final comparison includes the files and connections of all members. The known reads include the reading forms of diagnostic programs such as `smartctl`, `nvidia-smi`, `ipmitool`, `mdadm`, `nvme`, `ethtool` and `iostat`.",
    "A module of Ansible is first asked in its check mode, if it has one, and needs no verdict if it has nothing to change. That does not apply with `update_cache`. `systemd_service` and `systemctl start` change another unit on one member's host at a time, but are not refused while a voter is down. With `poll: 0`, a task returns only when its command has been sent, which on a member's host is after the proof of the member before it.",
    'If the login cannot read etcd, but may use sudo without a password, the checks use sudo. Otherwise the tasks run unchecked, with a warning.',
  ],
  'restart-pending': [
    'Before the next member, and at its end, the run asks each host that your tasks have changed. A restart is pending if the host is shutting down, if systemd is stopping a service, or if a task has scheduled a shutdown, or made a timer or a job of `at` whose command names a restart. After a line that names a restart, a shell that it has left in the background counts too, also on the head node. If the host says no, there is no wait. If it cannot say, the restart counts as pending.',
    'Under BCM, new settings of the role are pending until the member has another process. A restart through `cmsh` or `ipmitool` is awaited only for as long as BCM takes to react, which is 40 s, or for a minute without BCM. One with `--at` or `--after` counts as a stop.',
    "The host does not show a restart that cron is going to make, or that a site's script has left to a background process.",
  ],
  'unknown-clients': ['quorate sees only the clients that are connected at that moment.'],
  unfinishable: [
    'An error is certain if it does not depend on anything that the skipped changes could affect. Examples are a mistyped variable, overlay or unit, a wrong peer URL, and a forgotten `delegate_to`. A snapshot affects only its own files, whereas a script, a custom module or a person during a `pause` can do anything. To decide, quorate may repeat the dry run, which evaluates lookups once more.',
    'An error is never certain in a handler, or if `rescue`, `until`, `failed_when` or `ignore_errors` may handle it. Such a doubtful error is shown below the plan instead, and later changes are checked when they are reached. A resume after changes is never refused for this risk.',
    'The dry run cannot find a wait for a stop that names the wrong unit, state or host, a role that reaches more nodes than you meant, or a mistake in a copy that depends on an earlier stop or copy.',
  ],
  'cluster-changed': [
    "If the members, their health or the cluster's ID have changed before a resume, the run loses its `--allow`, and the whole playbook gets a new dry run. Before a restore, a new revision counts too. The resume continues only if the checks that had passed still hold, a new run would make the remaining changes too, and no completed change of the members has been undone.",
    "A check in your own playbook may fail merely because of the run's own changes. Accept this risk then; the guards stay in force.",
  ],
  alarm: ['NOSPACE does not prevent a restart or a defragmentation.'],
} satisfies { [Name in keyof typeof risks]?: unknown };

export function describeRisk(name: string, { summary, explanation }: RiskEntry): string {
  return [summary, explanation, ...(DETAILS[name] ?? [])].join('\n\n');
}
