import type { Code } from '../core/codes.ts';

/** What helps after the failure of a run, by its code. The findings of lint have their own page, with examples. */
export const remedies: ReadonlyMap<string, string> = new Map<Code, string>([
  ['no-hosts', '`quorate inventory` shows the hosts and groups that a run would use.'],
  ['host-count', 'Check the pattern in `hosts`; `--limit` counts too.'],
  ['unknown-tag', '`quorate run PLAYBOOK --list-tags` and `--list-tasks` show what there is.'],
  ['task-failed', 'The message names the cause. Correct it, and continue with `quorate resume`.'],
  [
    'command-failed',
    '`quorate runs show last` shows the run task by task. If that exit status is normal, say so in `failed_when`.',
  ],
  [
    'timed-out',
    '`quorate status` shows whether the cluster is the cause. If it is only slow, raise the `timeout` of the task.',
  ],
  [
    'stalled',
    '`quorate status` shows whether the learner runs and reaches the leader. It has no vote, so the quorum is not at risk.',
  ],
  ['unreachable', 'Try the ssh command that the message shows. Once that works, continue with `quorate resume`.'],
  ['become-failed', 'Give the password of sudo with `-K`, or allow the user to use sudo on that host.'],
  ['answer-lost', 'Once the host answers again, `quorate resume` looks up what became of the command.'],
  [
    'evaluation-failed',
    'The message shows the place of the expression. `quorate lint` finds many such mistakes before a run.',
  ],
  ['condition-not-met', 'Check the values that the condition uses. For `until`, more `retries` may be needed.'],
  ['ambiguous-member', '`quorate status` lists the members with their peer URLs.'],
  ['wrong-cluster', '`quorate status` shows which clusters answer, and which of them has your data.'],
  ['no-quorum', '`quorate status` shows why, and the least destructive way back. See docs/lost-quorum.md.'],
  ['no-space', '`quorate status` shows whether to defragment the database or to raise the quota.'],
  ['version-refused', 'The message names the version that is needed. `quorate doc update-etcd` describes the update.'],
  ['bcm-refused', 'The message quotes cmsh. `quorate doctor` checks whether BCM is as quorate assumes.'],
  ['passive-head-node', 'Run the same command on the active head node.'],
  [
    'guard-refused',
    'Nothing was changed by that step. The message names the risk, and `quorate doc RISK` explains what helps.',
  ],
  [
    'fault-tolerance-lost',
    'Bring the missing voter back. If a smaller cluster is the goal, set `lowers_fault_tolerance: true` in the play.',
  ],
  [
    'api-server-lost',
    'The change of etcd is complete. `quorate status` shows what the API server needs, and `quorate resume` checks it again.',
  ],
  ['cluster-harmed', '`quorate status` shows the cause. `quorate undo` takes back the changes that have an `undo`.'],
  ['locked', 'The message names the holder. Wait for that run, or resume it if it was killed.'],
  ['not-confirmed', 'Run it again and confirm it. Without a terminal, read `quorate plan` first and add `--yes`.'],
  ['too-many-failed', 'Correct the failures of the hosts, and continue with `quorate resume`.'],
  ['interrupted', '`quorate resume` continues the run.'],
  ['not-settled', 'Check the host, and run the playbook again: it reads the current state before it changes anything.'],
  ['unknown-state', 'The message says what could not be read. Make it readable, and continue with `quorate resume`.'],
  [
    'outcome-unknown',
    'Check the host. Then resume with `--assume-done TASK` if the task was completed, or with `--repeat TASK` if not.',
  ],
  ['invalid-journal', 'Run the playbook anew instead: it reads the current state before it changes anything.'],
  [
    'not-resumable',
    'The message says why. `quorate runs` lists the runs, and `quorate status` shows what is left to do.',
  ],
  ['plan-changed', 'The message lists the differences. Undo them, or type one of the resumes that it prints.'],
  [
    'journal-failed',
    'Free space in the state directory or correct its permissions, and continue with `quorate resume`.',
  ],
  ['untrusted-file', 'Check the file. Then correct its owner and mode, or name it on the command line.'],
  [
    'defect',
    'Please report it, with the output of `quorate runs show last`. `quorate status` shows the state of the cluster.',
  ],
]);
