/**
 * The catalogue of error codes, each with its meaning in one sentence; `docs/reference/errors.md` is generated from it.
 * Codes are stable, because scripts match on them.
 */
export const codes = {
  // Reading playbooks and inventories
  'file-not-found': 'A file does not exist or cannot be read.',
  'outside-file': 'A file is outside the folder that is linted, directly or through a link, and was not read.',
  'unreadable-file': 'A file is not UTF-8 text, contains control characters, or is too large.',
  unsupported: 'Ansible accepts this, but quorate cannot run it; a run refuses it before the first change.',
  'not-checked': 'Lint could not find or follow something, so it was not checked; a run decides whether it is there.',
  'lint-limit': 'Checking a file needs more time or memory than lint allows, so the check was stopped.',
  'yaml-syntax': 'The text is not valid YAML; only the first error is shown, because it often causes the later ones.',
  'encrypted-value':
    'A value or a file is encrypted: with Ansible Vault and a password that was not given, or with a program such as age.',
  'unquoted-expression': 'A value begins with {{ and is not quoted, so YAML reads it as a map.',
  'empty-playbook': 'The playbook has no plays, or a play has no tasks.',
  'unknown-keyword': 'A play, block or task has a keyword that does not exist.',
  'unknown-module': 'A task uses a module that does not exist.',
  'no-module': 'A task has no module.',
  'invalid-module': 'A custom module cannot be loaded, or a required part of it is missing.',
  'unread-module':
    'A custom module was not checked, because lint runs the code of modules only from folders that `--modules` names.',
  'several-modules': 'A task has more than one module.',
  'unknown-parameter': 'A module has no such parameter.',
  'missing-parameter': 'A required parameter of a module is missing.',
  'invalid-value': 'A value has the wrong type or is not one of the allowed values.',
  'boolean-string': 'A word such as `no` is used for a boolean; in YAML 1.2 it is a string.',
  'unknown-handler': 'A task notifies a handler that does not exist in its play.',
  'include-loop':
    'A playbook, tasks file or role includes itself, directly or through others, or there are too many includes.',
  // Expressions
  'expression-syntax': 'An expression or a template statement has a syntax error.',
  'undefined-name': 'An expression uses a name that is not defined.',
  'unknown-filter': 'An expression uses a filter that does not exist.',
  'unknown-test': 'An expression uses a test that does not exist.',
  'unknown-attribute': 'An expression uses an attribute that the value does not have.',
  'type-mismatch': 'An expression combines values of incompatible types.',
  'unset-register': 'An expression uses a result before the task that registers it.',
  'unsure-result':
    'An expression uses a part of a result that is missing if the task was skipped or failed, without checking for that.',
  'unmasked-secret': 'A secret is read in a way that does not mark it as secret, so it would not be masked.',
  'hidden-name': 'A value is never used, because another value with the same name has precedence.',
  'unused-name': 'An input, variable or registered result is never used, or a handler is never notified.',
  // Rules about changing etcd under BCM (docs/reference/lint.md)
  'voter-added': 'A member is added as a voter instead of a learner.',
  'unwatched-promotion': 'A learner is promoted without waiting until it is in sync.',
  'unverified-change': 'The membership is changed twice without checking the cluster in between.',
  'parallel-change': 'A play changes the membership, or stops members, on several hosts at the same time.',
  'removed-before-added': 'A member is removed before its replacement is added, although all members are healthy.',
  'ignored-failure': 'The failure of a membership change is ignored, or that of a step on which later changes rely.',
  'blind-retry': 'A task has retries but must run only once, so it is never retried.',
  'unguarded-stop': 'A command stops etcd on other hosts than the one it runs on.',
  'late-snapshot': 'The first snapshot is taken after a membership change.',
  'learner-snapshot': 'A snapshot is taken from a learner.',
  'overlay-left': 'A node is added to the overlay for learners and never removed from it.',
  'impossible-step': 'A task waits for a state, or needs one, that the tasks before it rule out.',
  'refused-change': 'The guard would refuse a change, because of what the tasks before it have done.',
  'missing-snapshot': 'A change needs a fresh snapshot, and no task takes one.',
  'unprepared-start': 'etcd is started on a node that cannot join the cluster in that state.',
  'unsafe-overlay': 'A change of an overlay stops, restarts or starts more members than it is meant to.',
  'live-data': 'The data of a member are copied, replaced or removed while etcd runs.',
  'unusable-copy': 'A snapshot or a copy of the data cannot be used for what it is made for.',
  'wrong-peer-url': 'A member is given a peer URL at which the others cannot reach it.',
  'wrong-node': 'A task is aimed at another node than the one that the playbook changes.',
  'unfinished-procedure':
    'The playbook ends with a learner, a stopped member, or a removed member that BCM still starts.',
  'unchecked-delete': 'rsync deletes files that are missing in its source, and nothing checks the source first.',
  'secret-in-command': 'A secret is part of a command line.',
  'readable-secret': 'Other users than the owner can read a file that contains a secret.',
  'command-for-module': 'A task runs a command for which there is a module.',
  // Inputs and hosts
  'unknown-input': '`-e` sets an input that no play declares.',
  'missing-input': 'An input without a default has no value.',
  'unknown-node':
    'An input names a node that is not in the inventory. The run ends with status 4, as for a failed check.',
  'invalid-input': 'The value of an input has the wrong type.',
  'invalid-inventory': 'The inventory cannot be used.',
  'no-hosts': 'A host pattern, limit or group matches no host.',
  'host-count': 'The number of hosts in a play differs from its `expect_hosts`.',
  'unknown-tag': 'No task has the name, or a tag, that was given on the command line.',
  // While running
  'task-failed': 'A module ran but could not reach the wanted state.',
  'command-failed': 'A command ended with an unexpected exit status.',
  'timed-out': 'An operation did not complete within its time limit.',
  stalled: 'A learner made no progress for too long.',
  unreachable: 'A host cannot be reached; nothing was sent to it.',
  'become-failed': 'A task cannot run as another user, because sudo needs a password, refuses, or is not installed.',
  'answer-lost': 'The connection broke while a command ran, and its outcome is unknown.',
  'evaluation-failed': 'An expression could not be evaluated.',
  'condition-not-met': 'The condition of an `assert` or `until` is false.',
  'ambiguous-member': 'Several etcd members have the same name; use the peer URL to select one.',
  'wrong-cluster': 'A member or URL belongs to another cluster or member than expected.',
  'no-quorum': 'etcd has no quorum, so it cannot answer or be changed.',
  'no-space': 'The etcd database has reached its quota and accepts no writes (alarm NOSPACE).',
  'version-refused': 'This change is not safe with the installed version of etcd.',
  'bcm-refused': 'cmsh reported an error, or the value that it read back differs from the one that was written.',
  'passive-head-node': 'This machine is the passive head node, and BCM accepts changes only on the active one.',
  'guard-refused': 'A guard refused a change because of its risk.',
  'api-server-lost': 'After a change of members, an API server of Kubernetes is not ready that was ready before.',
  'cluster-harmed': 'After the last task, the cluster has a new alarm, refuses writes, or has lost connections.',
  'fault-tolerance-lost':
    'A run would leave, or has left, a cluster that tolerates fewer failed voters than before, and no play declares that as its goal.',
  locked: 'Another run holds the lock on this cluster or on this state directory.',
  'not-confirmed': 'A change was not confirmed.',
  'too-many-failed':
    'The run ended because too many hosts failed or were unreachable, as set by `any_errors_fatal`, `max_fail_percentage` or `serial`.',
  interrupted: 'The user stopped the run.',
  'not-settled': 'A change was made but did not take effect within the expected time.',
  'unknown-state': 'The current state could not be read, so the task made no change.',
  'outcome-unknown':
    'A task that must run only once was interrupted, a change may have been reversed, or a hidden result is lost. The resume needs your decision.',
  'invalid-journal': 'The journal of a run cannot be read, or contains a damaged line.',
  'not-resumable': 'The run cannot be resumed.',
  'plan-changed':
    'An edit, an input or a lookup has changed what completed tasks would do, or a file of the run is gone.',
  'journal-failed': 'The journal could not be written, so the run stopped before its next change.',
  'untrusted-file':
    'A file or folder that quorate found by itself belongs to another user, or other users can write to it, so it is not used.',
  defect: 'There is a bug in quorate.',
  // Configuring a run
  'invalid-setting':
    'A setting in ansible.cfg, the environment or an option is not valid, or asks for what quorate does not do.',
  // Configuring lint
  'invalid-config': 'The lint configuration `quorate.yml` or a baseline is not valid.',
  'invalid-test': 'A file of tests, `NAME.test.yml`, is not valid.',
  'invalid-ignore':
    'A `# quorate-ignore` comment has no reason, names a code that does not exist, or stands at a file that cannot be parsed.',
  'unused-ignore': 'A `# quorate-ignore` comment matches no finding.',
  'obsolete-baseline': 'The baseline contains a finding that no longer occurs.',
} as const satisfies Record<string, string>;

export type Code = keyof typeof codes;
