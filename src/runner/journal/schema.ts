import { semanticsNames } from '../../core/ansible/semantics.ts';
import { codes } from '../../core/codes.ts';
import type { RunEvent } from '../../core/event.ts';
import { type RunOption, runOptions } from '../../core/run-options.ts';
import { type TSchema, Type } from '../../core/schema.ts';
import { OLDEST_VERSION, VERSION } from './format.ts';

// The schema of journals, on which other programs may rely. It also says which texts are quorate's own, so that the masking of secrets
// leaves them alone. The compiler checks that each event has all its fields here (`Fields`); tests check nested ones with journals of real runs.

const closed = { additionalProperties: false };
const object = <P extends Record<string, TSchema>>(properties: P, description?: string) =>
  Type.Object(properties, { ...closed, ...(description === undefined ? {} : { description }) });
const texts = Type.Array(Type.String());
const optional = Type.Optional;
const anything = Type.Unknown();
const byName = Type.Record(Type.String(), anything);
const ms = (description: string) => Type.Number({ description: `${description}, in milliseconds` });
const moment = (description: string) => Type.Number({ description: `${description}, in milliseconds since 1970` });
const words = (...all: string[]) => Type.Enum(all);

/** A text of quorate's own, such as the ID of a task. Like `words`, it is never masked; any other text can contain a secret. */
const own = (description?: string) =>
  Type.String({ 'x-quorate-own': true, ...(description === undefined ? {} : { description }) });

const login = object(
  {
    connection: optional(words('ssh', 'local')),
    settingsOf: optional(Type.String()),
    address: optional(Type.String()),
    user: optional(Type.String()),
    port: optional(Type.Integer()),
    identityFile: optional(Type.String()),
    sshArgs: optional(texts),
    sshCommonArgs: optional(texts),
    sshExtraArgs: optional(texts),
    checksHostKey: optional(Type.Boolean()),
    connectTimeoutS: optional(Type.Integer()),
    become: optional(object({ user: Type.String(), flags: Type.Array(Type.String()) })),
  },
  'The user and the connection, where they differ from the inventory.',
);
const phase = optional(
  Type.String({ description: 'The part of a shipped procedure that the step belongs to. Absent in other playbooks.' }),
);
const where = object(
  {
    task: own('The position of the task in the playbook: `p0.t3`.'),
    name: Type.String(),
    module: own(),
    host: Type.String(),
    on: Type.String({ description: 'The host that the task is delegated to, or the same host.' }),
    as: optional(login),
    within: Type.Array(Type.String(), { description: 'The items of the enclosing includes, outermost first.' }),
    item: optional(Type.String({ description: 'The label of the loop item; absent for the loop as a whole.' })),
    phase,
  },
  'One execution of a task.',
);
const change = object({
  what: Type.String(),
  before: optional(Type.String()),
  after: optional(Type.String()),
  texts: optional(
    object({ before: Type.String(), after: Type.String() }, 'With `--diff`: the complete texts. Never in a journal.'),
  ),
});
const changes = Type.Array(change);
const status = words('ok', 'changed', 'skipped', 'failed', 'ignored', 'rescued', 'unreachable', 'stopped', 'unknown');
const error = object({
  code: Type.Enum(Object.keys(codes)),
  message: Type.String(),
  hint: optional(Type.String()),
  place: optional(Type.String({ description: '`FILE:LINE:COLUMN`.' })),
});
const quorumStatus = object(
  {
    voters: Type.Integer(),
    healthy: Type.Integer(),
    learners: Type.Integer(),
    quorum: Type.Integer(),
    spareVoters: Type.Integer(),
  },
  'The numbers of members. `spareVoters`: healthy voters minus the quorum.',
);
const access = Type.Object({
  module: optional(Type.String()),
  group: optional(Type.String()),
  endpoints: optional(texts),
  cacert: optional(Type.String()),
  cert: optional(Type.String()),
  key: optional(Type.String()),
  etcdctl: optional(Type.String()),
  via: optional(texts),
});
/** The fields of all kinds of risks. Other programs may rely only on `kind`. */
const risk = Type.Object({
  kind: words('membership', 'service', 'opaque', 'configuration', 'leadership', 'start', 'compaction'),
  change: optional(words('add-learner', 'add-voter', 'promote', 'remove', 'update')),
  member: optional(
    Type.Object({ name: optional(Type.String()), id: optional(Type.String()), peerUrl: optional(Type.String()) }),
  ),
  started: optional(Type.Boolean()),
  answers: optional(Type.Boolean()),
  access: optional(access),
  effect: optional(words('stop', 'restart', 'wipe', 'restore')),
  hosts: optional(texts),
  replaced: optional(Type.Boolean()),
  together: optional(Type.Boolean()),
  command: optional(Type.String()),
  overlay: optional(Type.String()),
  becomes: optional(anything),
  starts: optional(texts),
  to: optional(Type.String()),
  path: optional(Type.String()),
  revision: optional(Type.Integer()),
});
const verdict = object({
  kind: words('safe', 'fragile', 'interrupts', 'refused'),
  risk,
  reason: Type.String(),
  before: optional(quorumStatus),
  after: optional(quorumStatus),
  next: optional(Type.String()),
  allowName: optional(own()),
  refusals: optional(
    Type.Array(object({ name: own(), reason: Type.String(), next: Type.String() }), {
      description: 'All risks for which the change is refused. Each needs its own `--allow`.',
    }),
  ),
});
const plannedChange = object({ task: own(), name: Type.String(), within: texts, host: Type.String(), verdict });
const member = object({
  id: Type.String(),
  name: Type.String(),
  role: words('voter', 'learner'),
  health: words('healthy', 'unhealthy', 'unknown'),
  leader: Type.Boolean(),
  peerUrl: Type.String(),
});
const view = object({
  clusterId: Type.String(),
  members: Type.Array(member),
  quorumStatus,
  revision: optional(Type.Integer()),
});
const handSteps = Type.Array(object({ host: Type.String(), command: Type.String(), until: optional(Type.String()) }));
const totals = object(
  Object.fromEntries(
    ['ok', 'changed', 'skipped', 'failed', 'ignored', 'unreachable', 'stopped', 'unknown'].map(name => [
      name,
      Type.Integer(),
    ]),
  ),
);
const hosts = texts;
const start = { run: own(), playbook: Type.String(), inputs: byName, hosts };
const facts = optional(Type.Record(Type.String(), anything, { description: 'The facts that the task set.' }));

/** All fields of all events, so that a new one does not compile until it is in the schema. */
type Fields = {
  readonly [T in RunEvent['type']]: {
    readonly [F in Exclude<keyof Extract<RunEvent, { readonly type: T }>, 'type'>]-?: TSchema;
  };
};

/** The fields of each event, besides `type`, `sequence` and `atMs`. */
export const events = {
  'run-started': { ...start, check: Type.Boolean() },
  resumed: {
    ...start,
    begunAtMs: moment('The start of the run'),
    done: Type.Integer({ description: 'The number of completed tasks.' }),
    underWay: Type.Array(where),
    failed: Type.Array(where),
  },
  'dry-run': { at: optional(Type.String()) },
  membership: {
    moment: words('before', 'between', 'after'),
    view,
  },
  seen: {
    access,
    view: optional(view),
    isOwnDoing: optional(Type.Literal(true, { description: 'A command of the run has changed the members.' })),
  },
  'cluster-changed': { differences: texts },
  rechecked: { holds: Type.Boolean(), revision: optional(Type.Integer()) },
  'planned-changes': { steps: Type.Array(plannedChange) },
  confirmed: { how: words('--yes', 'typed', '--allow'), to: texts },
  'play-started': { play: own(), name: Type.String(), hosts },
  'task-started': {
    task: own(),
    name: Type.String(),
    module: own(),
    within: texts,
    hosts,
    handler: optional(Type.Literal(true, { description: 'The task is a handler.' })),
    phase,
  },
  'include-entered': { step: own(), name: Type.String(), within: texts, hosts, phase },
  progress: { where, progress: object({ text: Type.String(), fraction: optional(Type.Number()) }) },
  retry: {
    where,
    attempt: Type.Integer(),
    attempts: Type.Integer(),
    waitMs: ms('The time until the next attempt'),
    because: Type.String(),
  },
  judged: { where, verdict },
  changing: {
    where,
    changes,
    commands: optional(handSteps),
    state: optional(anything),
    starts: optional(Type.Array(Type.String(), { description: 'The hosts on which the change may start etcd.' })),
    mayStop: optional(Type.Literal(true, { description: 'The change may stop the member on its host.' })),
    job: optional(object({ id: own(), directory: Type.String() }, 'The record of a command on its host.')),
  },
  watching: {
    voters: Type.Array(object({ id: own(), on: Type.String() }), {
      description: 'The voters that commands of unknown effect have stopped, or may have stopped.',
    }),
  },
  settling: { where, limitMs: ms('The maximum time to wait for the effect') },
  ended: {
    where,
    status,
    durationMs: ms('The duration'),
    changes,
    result: Type.Unknown({ description: 'The registered result.' }),
    facts,
    factsForm: optional(
      Type.Unknown({
        description:
          'What JSON has lost of the facts: `number` for a text that is an exact number, or pairs of each key and its own form, or null.',
      }),
    ),
    withheld: optional(
      Type.Literal(true, { description: 'Parts of the result or the facts are missing, because they are secret.' }),
    ),
    answer: optional(words('yes', 'no')),
    text: optional(Type.String()),
    error: optional(error),
    byHand: optional(handSteps),
    notMade: optional(Type.Literal(true, { description: 'The `check_mode` of the task prevented the change.' })),
    condition: optional(
      object(
        { text: Type.String(), place: Type.String({ description: '`FILE:LINE:COLUMN`.' }), values: byName },
        'The false condition that skipped the task, with its short values.',
      ),
    ),
    cutInJournal: optional(
      Type.Literal(true, {
        description: 'No task registers its long output, so the journal keeps only both ends of that.',
      }),
    ),
    halfWay: optional(
      Type.Literal(true, {
        description: 'The task failed after it had started to change something, so its effect is unknown.',
      }),
    ),
    notified: optional(Type.Array(Type.String(), { description: 'The handlers that the task notified.' })),
  },
  recalled: {
    where,
    status,
    changes,
    endedAtMs: moment('The end of the task'),
    again: optional(
      Type.Literal(true, { description: 'The recorded result is not sufficient, so the task runs again.' }),
    ),
  },
  decided: { where, decision: words('done', 'again'), how: words('typed', '--assume-done', '--repeat', 'record') },
  warning: { message: Type.String() },
  'run-ended': {
    outcome: words('done', 'failed', 'unreachable', 'refused', 'locked', 'interrupted', 'defect'),
    durationMs: ms('The duration of this process'),
    totals: Type.Record(Type.String(), totals),
    error: optional(error),
    next: texts,
    details: optional(Type.String({ description: 'The command that shows all details.' })),
    remaining: optional(Type.Array(object({ where, steps: handSteps }))),
    left: optional(
      Type.Array(object({ host: Type.String(), path: Type.String(), bytes: optional(Type.Integer()) }), {
        description: 'Files that the run left on disks.',
      }),
    ),
    waiting: optional(
      Type.Array(object({ handler: Type.String(), hosts }), {
        description: 'Handlers that were notified and did not run.',
      }),
    ),
  },
} satisfies Fields;

const host = Type.Object({ name: Type.String(), address: Type.String() });

const optionTypes = {
  flag: Type.Boolean(),
  text: Type.String(),
  texts,
  names: texts,
  count: Type.Integer(),
  level: Type.Integer(),
};
const recordedOptions = Object.fromEntries(
  Object.entries<RunOption>(runOptions).flatMap(([name, row]) =>
    row.recorded ? [[name, optional(optionTypes[row.type])]] : [],
  ),
);

const versions = Array.from({ length: VERSION - OLDEST_VERSION + 1 }, (_, i) => OLDEST_VERSION + i);

const header = object(
  {
    journal: Type.Enum(versions, { description: 'The version of the format.' }),
    run: Type.String(),
    about: object({
      version: Type.String(),
      user: Type.String(),
      host: Type.String(),
      cwd: Type.String(),
      playbook: Type.String(),
      options: object(recordedOptions),
      seed: optional(Type.String()),
      semantics: optional(words(...semanticsNames)),
      settings: optional(Type.Record(Type.String(), Type.String())),
      inputs: byName,
      writtenInputs: optional(Type.Record(Type.String(), Type.String())),
      secrets: texts,
      files: Type.Record(Type.String(), Type.String()),
      inventory: object({
        origin: Type.String(),
        hosts: Type.Array(host),
        groups: Type.Record(Type.String(), texts),
      }),
    }),
  },
  'The first line.',
);

const line = { sequence: Type.Integer({ minimum: 1 }), atMs: moment('The time of the event') };

/** A line of a journal. `quorate run --json` prints the same lines without the first one. */
export const journalSchema = Type.Union(
  [header, ...Object.entries(events).map(([type, fields]) => object({ type: Type.Literal(type), ...fields, ...line }))],
  { title: 'A line of the journal of a run' },
);
