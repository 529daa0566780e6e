// The risks that a change can have, and the guard's verdict on them.

import type { NodeSelection } from '../platform/node-selection.ts';
import { Type } from '../schema.ts';
import { advice } from './parts.ts';
import {
  access,
  anything,
  byName,
  enumOf,
  type Fields,
  generatedText,
  integer,
  list,
  ms,
  object,
  optional,
  optionalTrue,
  type Shape,
  text,
  texts,
} from './shapes.ts';

/**
 * An optional field that is present only with one boolean value. Unlike `optionalTrue`, it stays a plain boolean in the
 * published schema, for compatibility.
 */
const onlyIf = <Value extends boolean>(description: string) =>
  optional(Type.Unsafe<Value>(Type.Boolean({ description })));

const anyHost = optionalTrue(
  'The text of a command does not determine the hosts: `hosts` has those that it names, and all members count.',
);
const selection = optional(
  anything<NodeSelection>('The nodes that the command selects. The platform lists them before the guard judges.'),
);
const changedOptions = optional(
  byName(
    anything<Readonly<Record<string, string | null>>>(),
    'By host: the flags of etcd that differ from its present ones, null for one that is removed. The guard tries them.',
  ),
);
const roleOptions = optional(
  byName(texts(), 'By host: the options with which the platform writes the settings anew before it starts etcd.'),
);

/** The fields of each kind of risk, besides `kind`. */
const risks = {
  /** A change of an etcd cluster's membership. */
  membership: {
    change: enumOf(
      ['add-learner', 'add-voter', 'promote', 'remove', 'update'],
      '`update` sets other peer URLs; the member is lost if they are wrong.',
    ),
    member: object(
      { name: optional(text()), id: optional(text()), peerUrl: optional(text()) },
      'As far as it is known; empty if a command does not say which member it means.',
    ),
    started: onlyIf<false>('False for a learner that a simulation assumes to be added, and that nothing has started.'),
    startsLearner: optionalTrue(
      'For an addition: the same change starts the learner, and promotes it only when it is in sync.',
    ),
    answers: onlyIf<true>('For an update: a member answers at the new peer URL, so the change does not lose it.'),
    access,
  },
  /** etcd stops on hosts: for good, for a restart, or with the loss of its data. */
  service: {
    effect: enumOf(
      ['stop', 'restart', 'wipe', 'restore'],
      '`restore` replaces the data of a stopped member by a snapshot, to start a new cluster.',
    ),
    hosts: texts(),
    anyHost,
    selection,
    roleEdit: optional(
      enumOf(['gain', 'loss', 'change'], "For a command of cmsh: what it does to etcd's role on the selected nodes."),
    ),
    lost: optional(texts('For a restore: hosts that are unreachable, but known not to run etcd any more.')),
    replaced: onlyIf<true>('For a wipe: data of the same member replace the old ones, so it can be started again.'),
    path: optional(
      text(
        'For a wipe on one host: the path that looks like the data of a member. It may be a mere copy. For a stop: the manifest that is written.',
      ),
    ),
    reinstalls: optionalTrue('For a wipe on one host: its whole disk is erased, with everything else that runs there.'),
    wipesDisks: optionalTrue(
      'For a wipe: the disks are erased. Unlike `reinstalls`, it is also set once nothing runs there any more.',
    ),
    movesAside: optionalTrue('For a wipe: the data are kept in another place on that host.'),
    keepsProcess: optionalTrue('For a restart: the process only stops answering for a while, as in a defragmentation.'),
    reboots: optionalTrue('For a restart: the whole host boots again.'),
    disconnects: optionalTrue('The host stops answering without a full reboot, as when it is switched off.'),
    changesSettings: optionalTrue('For a restart: the same change gives etcd other settings.'),
    isDeferred: optionalTrue('For a restart: BCM or a power controller carries it out, some time after the task.'),
    through: optional(text('The unit whose stop or restart systemd passes on to etcd.')),
    roleOptions,
    changedOptions,
    mayRestart: optional(
      object(
        { by: text('The name of the platform.'), hosts: texts(), withinMs: ms('The longest delay') },
        'The platform may restart etcd on these hosts together, as after a stop on another one. No verdict depends on that.',
      ),
    ),
    together: Type.Boolean({ description: 'True if the members stop at the same moment.' }),
    access,
  },
  /** Files change on a host. If its etcd reads one of them, the member is proven before the next one is touched. */
  file: {
    host: text(),
    paths: texts(),
    isRead: optionalTrue(
      'etcd or one of its clients is known to read the files, so the settings need not be searched.',
    ),
  },
  /** A unit other than etcd's starts, stops or restarts. A member on its host is proven before the next one is touched. */
  unit: { hosts: texts() },
  /** A command whose effect is unknown. The membership is compared before and after it. */
  opaque: { command: text() },
  /**
   * A change of the platform's configuration. It takes no member down by itself, so only its `starts` are checked; its
   * consequences are separate risks. It is recorded so that later tasks in check mode see the new configuration.
   */
  configuration: {
    overlay: text('The name of the part of the configuration that changes.'),
    becomes: optional(
      anything<object>('That part after the change, as only the platform understands it. Absent if it is removed.'),
    ),
    summary: optional(text('The same for people. Equal states have equal summaries.')),
    starts: optional(texts('The nodes on which the platform then starts etcd; absent if there are none.')),
    roleOptions,
    changedOptions,
  },
  /**
   * Leadership moves to another voter, which is always safe. It is recorded so that later tasks in check mode see the
   * new leader.
   */
  leadership: { to: text('The ID of the new leader, in hex.') },
  /**
   * A stopped etcd is started, which is safe unless it would bootstrap a new cluster. The start is recorded so that
   * later tasks in check mode see the member as healthy again.
   */
  start: { hosts: texts(), anyHost, selection },
  /** The old data on hosts lose their protection, or an update of the image deletes them in spite of it. */
  exposure: {
    hosts: texts(),
    anyHost,
    selection,
    deletedBy: text('The event that would delete the data, such as `a boot`.'),
    ifProtected: optionalTrue(
      'For a command: the risk counts only for the hosts that the record asks to protect, and then even if their data have a copy.',
    ),
    isStarted: optionalTrue('The run has just started members there, so their role keeps the data directory itself.'),
    backupDir: optional(text("The directory with the saved copies, if it is not the cluster's own.")),
    snapshot: optional(text('A snapshot that may have the data.')),
  },
  /** Old values of keys are deleted, which is always safe. It is recorded for the planned changes. */
  compaction: { revision: integer('The oldest revision that remains.') },
} satisfies Readonly<Record<string, Fields>>;

export type RiskKind = keyof typeof risks;

export type RiskOf<Kind extends RiskKind> = { readonly kind: Kind } & Shape<(typeof risks)[Kind]>;

export type Risk = { [Kind in RiskKind]: RiskOf<Kind> }[RiskKind];

/**
 * The schema of a risk in a journal: one object with the fields of all kinds. It allows extra fields, because other
 * programs may rely only on `kind`.
 */
export const risk = Type.Unsafe<Risk>({
  type: 'object',
  required: ['kind'],
  properties: Object.assign({ kind: enumOf(Object.keys(risks)) }, ...Object.values(risks)),
});

export const quorumStatus = object(
  {
    voters: integer(),
    healthy: integer('A voter whose health is unknown counts as unhealthy.'),
    learners: integer(),
    quorum: integer(),
    spareVoters: integer('Healthy voters minus the quorum. It is negative if the quorum is lost.'),
  },
  'The numbers of members.',
);

export const refusal = object(
  {
    name: generatedText('The name by which `--allow` accepts this risk, and no other.'),
    reason: text(),
    next: text('What to type or do instead, in one line.'),
    /** Absent before journal 14. */
    advice: optional(advice),
  },
  'One reason to refuse a change.',
);

export const verdict = object({
  kind: enumOf(['safe', 'fragile', 'interrupts', 'refused']),
  risk,
  reason: text('One sentence that explains the verdict.'),
  /** The quorum status before the change. Absent if the cluster could not be read or the risk affects no cluster. */
  before: optional(quorumStatus),
  after: optional(quorumStatus),
  next: optional(text('What to type or do next; always present if the change is refused.')),
  allowName: optional(generatedText('The name of the first refusal; always present if the change is refused.')),
  /** Read this field through `refusalsOf`. */
  refusals: optional(
    list(refusal, 'All risks for which the change is refused, the gravest first. Each needs its own `--allow`.'),
  ),
});

export const plannedChange = object({
  task: generatedText(),
  name: text("The task's rendered name."),
  within: texts('The items of the includes around it, outermost first, and of its own loop.'),
  host: text(),
  verdict,
  onlyIf: optional(text('The condition under which the change is made, such as "the copy is stale".')),
  unjudged: optional(
    object(
      {
        hosts: texts('The hosts of the play for which the task makes a change. The step has all of them.'),
        on: texts('The hosts on which it makes them.'),
        changes: list(
          object({ what: text(), before: optional(text()), after: optional(text()) }),
          "The first changes of a user's own task.",
        ),
      },
      'Set for a change that is no risk to the quorum, so that no guard has judged it. Its verdict is `safe`.',
    ),
  ),
});

export const planNote = object({
  step: optional(integer('The number of the step that it belongs to, from 1. Absent for a note on the whole plan.')),
  text: text(),
});

const member = object({
  id: text('In hex.'),
  name: text('Empty for a member that never started.'),
  role: enumOf(['voter', 'learner']),
  health: enumOf(['healthy', 'unhealthy', 'unknown']),
  leader: Type.Boolean(),
  peerUrl: text(),
});

export const membershipView = object({
  clusterId: text('In hex.'),
  members: list(member),
  quorumStatus,
  alarms: optional(texts('The kinds of the alarms that are raised; absent if there are none.')),
  versions: optional(texts('The versions of etcd that the members report.')),
  revision: optional(integer('The highest revision that a member reports.')),
});
