// Everything that happens in a run. This is the one definition of the events: their types, the schema of journals,
// the masking of secrets, and which fields outlast a run all follow from it.
import type { Form } from '../ansible/forms.ts';
import type { Progress } from '../host.ts';
import type { RecordedInventory } from '../inventory.ts';
import type { Configuration } from '../platform/configuration.ts';
import type { ServiceEvent } from '../platform/provisioning.ts';
import { Type } from '../schema.ts';
import type { JobRecord } from '../transport.ts';
import {
  advice,
  changes as changeList,
  errorReport,
  where as execution,
  falseCondition,
  hostTotals,
  leftFile,
  manualSteps,
  manualTask,
  phase,
  recordedVariables,
  runResult,
  status,
  undoableBlock,
  undoSummary,
  unprovenMember,
  watchedVoter,
} from './parts.ts';
import { membershipView, planNote, plannedChange, risk, verdict } from './risks.ts';
import {
  access,
  anything,
  byName,
  enumOf,
  type Fields,
  generatedText,
  integer,
  lasting,
  lastingWhole,
  list,
  ms,
  object,
  objectFor,
  optional,
  optionalTrue,
  taskOutput,
  text,
  texts,
  timestamp,
} from './shapes.ts';

const hosts = lasting(texts());
const within = lasting(texts());
const where = lasting(execution);
const changes = lasting(changeList);
const start = {
  run: lasting(generatedText()),
  playbook: lasting(text()),
  inputs: lastingWhole(byName(anything())),
  hosts,
};

/** The fields of each event, besides `type`, `sequence` and `atMs`. */
export const events = {
  'run-started': { ...start, check: Type.Boolean() },
  /** Another process resumes the run. The events before this one are from earlier processes. */
  resumed: {
    ...start,
    begunAtMs: timestamp('The start of the run'),
    done: integer('The number of completed tasks, on all hosts together.'),
    underWay: lasting(list(where, 'Changes that were interrupted; their outcome is unknown.')),
    failed: lasting(list(where, 'Tasks that failed and are run again.')),
    undoes: optionalTrue('This process takes the run back instead of continuing it.'),
  },
  /** The resume goes back to a task. The results of this task and of all later ones no longer count. */
  rewound: {
    from: lasting(generatedText('The position of the task.')),
    name: lasting(text()),
    hosts: optional(lasting(texts('With `--only-failed`: the hosts that go back.'))),
    keeps: optional(
      lasting(texts('The positions of later tasks whose results still count, because of `--assume-done`.')),
    ),
    saved: optional(byName(texts(), 'Only in format 13: the readings that were kept, with their hosts.')),
    realigns: optionalTrue(
      'An edit has added or moved tasks. All results still count, each for its task at the new position.',
    ),
  },
  /** From here on, the run uses another version of its files, hosts or inputs than the first line of its journal has. */
  'edits-accepted': {
    files: lastingWhole(
      byName(text(), 'The new text of each file that has changed. It is empty for a file that is no longer read.'),
    ),
    inventory: optional(lastingWhole(anything<RecordedInventory>('The hosts and groups, if they have changed.'))),
    variables: optional(recordedVariables),
    tasks: optional(list(generatedText(), 'A digest of each completed task that would now do something else.')),
    inputs: optional(
      lastingWhole(byName(anything(), 'The inputs, as in the first line. Format 13 has only the corrected ones.')),
    ),
    writtenInputs: optional(lastingWhole(byName(text(), 'The YAML source of these inputs.'))),
    inputFiles: optional(lasting(texts('The files of `-e @FILE`, which each resume reads again.'))),
    secrets: optional(lasting(texts('The inputs that each resume asks for.'))),
    overridden: optional(texts('Only in format 13: the inputs that now differ from their value in a file.')),
  },
  /** Reports the progress of the dry run that precedes a membership change. */
  'dry-run': {
    at: optional(text('The task that it has reached, with its items. The first event has none.')),
    hasFailed: optionalTrue('A check has failed before any change. The events of its tasks follow, and the run ends.'),
  },
  membership: {
    moment: enumOf(
      ['before', 'between', 'after'],
      '`between`: before a change, if the membership differs from the last one reported.',
    ),
    view: lastingWhole(membershipView),
  },
  /**
   * Records the state of a cluster whenever it differs from the previous read. A resumed run compares the current state
   * with this record.
   */
  seen: {
    access: lastingWhole(access),
    /** Absent if the cluster could not be read. */
    view: optional(lastingWhole(membershipView)),
    isOwnDoing: optionalTrue('A command of the run has changed the members, although its text did not show that.'),
  },
  /**
   * A resumed run has found changes to the cluster that it did not cause. The run's original `--allow` no longer
   * applies.
   */
  'cluster-changed': { differences: lasting(texts()) },
  /**
   * A resume continues although the cluster has changed, because its checks pass again or `--allow cluster-changed` was
   * given.
   */
  rechecked: {
    holds: Type.Boolean(),
    revision: optional(integer('If a restore is still to come: the highest revision that was found.')),
  },
  'planned-changes': {
    steps: lastingWhole(list(plannedChange)),
    notes: optional(
      lastingWhole(list(planNote, 'What else the run does or leaves behind, such as a restart of API servers.')),
    ),
    allowed: optional(lasting(texts('The risks that `--allow` accepts, also from earlier processes of the run.'))),
    leavesStopped: optional(lasting(texts('The hosts on which the plan stops etcd, and has no start for it.'))),
  },
  confirmed: { how: enumOf(['--yes', 'typed', '--allow']), to: lasting(texts()) },
  /** The user has answered no. The run then ends as `interrupted`, and is resumed only by its name. */
  declined: { to: lasting(texts()) },
  'play-started': {
    play: lasting(generatedText()),
    name: lasting(text()),
    hosts,
    absent: optional(lasting(texts('The hosts that are left out of the play because they have failed before it.'))),
  },
  /** A task begins on hosts. The events about each host that follow carry the same `task`. */
  'task-started': {
    task: lasting(generatedText()),
    name: lasting(text()),
    module: lasting(generatedText()),
    within,
    hosts,
    handler: optionalTrue('The task is a handler.'),
    once: optionalTrue('The task runs on one of the hosts for all of them.'),
    onceFor: optional(lasting(texts('Inside an include with `run_once`: the hosts for which one has entered it.'))),
    callers: optional(lasting(texts('Inside `play_on`: the hosts that have included the play.'))),
    phase,
  },
  'include-entered': { step: lasting(generatedText()), name: lasting(text()), within, hosts, phase },
  /** These hosts leave a block unfinished, and its `always` section begins. */
  'block-unfinished': { step: lasting(generatedText()), hosts },
  /** A loop with hidden items begins. A resume can identify them only by their positions. */
  'hidden-loop': { where, length: integer('The number of items.') },
  progress: {
    where,
    progress: lasting(
      objectFor<Progress>({
        text: taskOutput(text()),
        isOutput: optionalTrue('The text is a line that a command has printed.'),
        fraction: optional(Type.Number()),
        limitMs: optional(ms('The longest time that the task waits for this')),
      }),
    ),
  },
  retry: {
    where,
    attempt: integer('The attempt that failed, counted from 1.'),
    attempts: integer(),
    waitMs: ms('The time until the next attempt'),
    because: taskOutput(text()),
  },
  judged: { where, verdict: lastingWhole(verdict) },
  /** Announces a change. This event is written to the journal before the change is made. */
  changing: {
    where,
    changes,
    /** The equivalent commands, for a change to a cluster. */
    commands: optional(lastingWhole(manualSteps)),
    state: optional(
      anything('The state before the change, if the module needs it to detect whether the change was made.'),
    ),
    starts: optional(lasting(texts('The hosts on which the change may start etcd.'))),
    outdates: optional(list(where, 'The hidden reads that may give another result after this change.')),
    touches: optional(
      texts('The absolute paths, or the name of the unit, if the change is known to affect nothing else.'),
    ),
    endangers: optional(
      lasting(texts("The members' hosts that a task of yours may restart later, without saying so.")),
    ),
    mayStop: optionalTrue('The effect of the change is unknown, so it may stop the member on its host.'),
    job: optional(
      lastingWhole(
        objectFor<JobRecord>(
          { id: generatedText(), directory: text() },
          'Where a resume finds the outcome of a command that must run only once.',
        ),
      ),
    ),
    digest: optional(generatedText('With `job`: a digest of the command and its values.')),
  },
  /**
   * Lists the voters that a resumed run must check before its next command on an etcd host. Each such event replaces
   * the previous one.
   */
  watching: {
    voters: lastingWhole(
      list(watchedVoter, 'The voters that commands of unknown effect have stopped, or may have stopped.'),
    ),
  },
  /**
   * Records what a later examination of a cluster is compared with. Each such event replaces the previous one about the
   * same cluster.
   */
  examined: {
    access: lastingWhole(access),
    passed: lasting(texts('The checks that the cluster has passed, and must pass again after a change.')),
    unproven: lastingWhole(list(unprovenMember, 'The members that were touched since the last examination.')),
  },
  /** Precedes tasks that may change the platform's configuration in a way that they do not declare. */
  configuring: {
    tasks: lasting(texts('The name of the first task, and of the last one if there are several.')),
    sinceMs: timestamp('The time before the first task'),
    configuration: lastingWhole(anything<Configuration>('The configuration at that time.')),
    views: lastingWhole(byName(membershipView, 'The members of each cluster at that time.')),
  },
  /** The configuration was compared with that of the last `configuring`, and the difference is accepted. */
  configured: {
    tasks: lasting(texts()),
    sinceMs: timestamp('The time before the first task'),
    effects: lastingWhole(list(risk, 'The stops, restarts and starts that the platform is going to make.')),
  },
  /** Precedes a run's first change of the members. */
  'api-servers': {
    ready: lasting(
      texts('The hosts whose API server of Kubernetes is ready, and must be ready at the end of the run.'),
    ),
    unasked: optional(
      lasting(texts('The hosts whose API server cannot be asked whether it is ready. It must not be gone at the end.')),
    ),
  },
  /** Records the state of a block's `undo` section. The tasks between `started` and the next stage belong to it. */
  undo: {
    block: lastingWhole(undoableBlock),
    stage: enumOf(
      ['armed', 'started', 'done', 'failed', 'cleared'],
      '`armed`: the block is about to make its first change. `cleared`: its changes are final.',
    ),
  },
  /** The change was made, or its answer was lost, and the task now waits for its effect. */
  settling: { where, limitMs: ms('The maximum time to wait for the effect') },
  ended: {
    where,
    status,
    durationMs: ms('The duration'),
    changes,
    result: taskOutput(
      anything(
        'The registered result, with `cmd` as written. A task of yours without `register` has only its flags, unless it fails. `-v` prints all of it. With `no_log`, it has only the flags that the status does not imply.',
      ),
    ),
    kept: optional(anything('Only inside quorate: the journal has it as `result`.')),
    facts: optional(byName(anything(), 'The facts that the task set.')),
    resultForm: optional(anything<Form>('The same as `factsForm`, for a registered result.')),
    factsForm: optional(
      anything<Form>(
        'What JSON has lost of the facts: `number` for a string that is an exact number, or pairs of each key and its own form, or null.',
      ),
    ),
    withheld: optionalTrue('Parts of the result or the facts are missing, because they are secret.'),
    answer: optional(
      enumOf(
        ['yes', 'no'],
        'For a task that checks something. It is also `no` if `failed_when` excuses a failed check.',
      ),
    ),
    text: optional(taskOutput(text('Text to show to the user, as from `debug`.'))),
    error: optional(lasting(errorReport)),
    command: optional(text('The command that has failed, with its values. Never in a journal.')),
    /** In check mode, the commands that would make the same change by hand, if the module provides them. */
    byHand: optional(manualSteps),
    notMade: optionalTrue('The `check_mode` of the task prevented the change.'),
    condition: optional(lastingWhole(falseCondition)),
    cutInJournal: optionalTrue('No task registers its long output, so the journal keeps only both ends of that.'),
    halfWay: optionalTrue('The task failed after it had started to change something, so its effect is unknown.'),
    madeChange: optional(
      Type.Boolean({ description: 'Whether the task may have changed its host, if the status suggests otherwise.' }),
    ),
    notified: optional(lasting(texts('The handlers that the task notified.'))),
    digest: optional(
      generatedText('A digest of the parameters, by which a resume finds the tasks that an edit has changed.'),
    ),
    environmentDigests: optional(
      byName(generatedText(), 'Digests of the environment variables that the task has read.'),
    ),
    lookupDigests: optional(
      byName(
        generatedText(),
        'For each lookup that has run a command or made a request: a digest of that, and one of its output.',
      ),
    ),
    outputDigest: optional(generatedText('A digest of the output of a hidden task, for a resume that reads it again.')),
    connected: optional(
      lastingWhole(
        list(
          object({ host: text(), asRoot: Type.Boolean() }),
          "The connections that were opened with the inventory's login since the previous task ended.",
        ),
      ),
    ),
  },
  /** An earlier process of the run has completed the task, so it is not run again. */
  recalled: {
    where,
    status,
    changes,
    endedAtMs: timestamp('The end of the task'),
    again: optionalTrue(
      'The recorded result is secret, too old or in doubt, so the task runs again and ends a second time.',
    ),
    former: optional(
      lastingWhole(
        object(
          { task: generatedText('The position that the task had.'), madeChange: Type.Boolean(), notified: texts() },
          'Set if a `rewound` event had set this result aside.',
        ),
      ),
    ),
  },
  /** Settles whether a task runs again: one that was interrupted or is in doubt, or one that `--repeat` covers. */
  decided: {
    where,
    decision: enumOf(['done', 'again']),
    how: enumOf(['typed', '--assume-done', '--repeat', 'record']),
  },
  /** The run waits for something outside of any task. */
  waiting: { message: lasting(text()) },
  /** The platform's log of its services since the run began. Each such event replaces the previous one. */
  'service-log': {
    of: lasting(generatedText('The name of the platform.')),
    modules: lasting(list(generatedText(), 'The modules that commit changes to it.')),
    entries: lastingWhole(
      list(objectFor<ServiceEvent>({ atMs: timestamp('The time'), host: text(), service: text(), action: text() })),
    ),
    reactionMs: optional(ms('How long the platform is assumed to take after a commit')),
    whyUnread: optional(lasting(text('Set if the log could not be read.'))),
  },
  warning: { message: lasting(text()) },
  'run-ended': {
    outcome: runResult,
    durationMs: ms('The duration of this process'),
    totals: lastingWhole(byName(hostTotals)),
    error: optional(lasting(errorReport)),
    next: lasting(texts('The commands to type next.')),
    choices: optional(
      lastingWhole(
        list(object({ condition: text(), command: text() }), 'The ways to resume, if the user has to choose one.'),
      ),
    ),
    back: optional(
      lasting(texts('The commands that undo the run as far as possible, in order. `advice` says what stays.')),
    ),
    advice: optional(lastingWhole(advice)),
    undo: optional(lastingWhole(undoSummary)),
    details: optional(lasting(text('The command that shows all details. Absent in check mode, which has no journal.'))),
    remaining: optional(
      lasting(list(manualTask, 'The planned changes that remain, if the run stopped after its first task.')),
    ),
    left: optional(
      lastingWhole(list(leftFile, 'Files that the run left on disks: snapshots, and data that were moved aside.')),
    ),
    waiting: optional(
      lastingWhole(
        list(object({ handler: text(), hosts }), 'Handlers that were notified and did not run. A resume runs them.'),
      ),
    ),
    dropped: optional(
      lastingWhole(
        list(
          object({ handler: text(), hosts }),
          'Handlers that were notified and will not run, because `meta` ended the play there.',
        ),
      ),
    ),
    owed: optional(
      lastingWhole(
        object({
          run: generatedText('This run if it has `waiting` handlers, or else an earlier one of the same playbook.'),
          handlers: list(
            object({ handler: text(), hosts }),
            'Handlers that it has notified, and that neither run has run.',
          ),
          command: text('The command that runs them.'),
        }),
      ),
    ),
    hasChangedLookup: optionalTrue('The resume has stopped because a lookup gives another value than before.'),
    localFiles: optional(byName(text(), 'After a bad ending: a stamp of each local file that tasks have read.')),
  },
} satisfies Readonly<Record<string, Fields>>;
