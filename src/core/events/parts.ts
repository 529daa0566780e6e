// The values that several events contain.
import { type Code, codes } from '../codes.ts';
import type { WrittenChoice } from '../commands/choice.ts';
import type { Login } from '../inventory.ts';
import type { ManualStep } from '../manual-steps.ts';
import { Type } from '../schema.ts';
import type { Change } from './change.ts';
import {
  anything,
  byName,
  enumOf,
  generatedText,
  integer,
  lasting,
  lastingWhole,
  list,
  object,
  objectFor,
  optional,
  optionalTrue,
  taskOutput,
  text,
  texts,
} from './shapes.ts';

const login = objectFor<Omit<Login, 'isDirect'>>(
  {
    connection: optional(enumOf(['ssh', 'local'])),
    settingsOf: optional(lasting(text())),
    address: optional(lasting(text())),
    user: optional(lasting(text())),
    port: optional(integer()),
    identityFile: optional(text()),
    sshArgs: optional(texts()),
    sshCommonArgs: optional(texts()),
    sshExtraArgs: optional(texts()),
    checksHostKey: optional(Type.Boolean()),
    connectTimeoutS: optional(integer()),
    become: optional(lastingWhole(object({ user: text(), flags: texts() }))),
  },
  'The user and the connection, where they differ from the inventory.',
);

export const phase = optional(
  lasting(
    text('The part of a shipped procedure that the step belongs to, such as `Add node002`. Absent in other playbooks.'),
  ),
);

export const where = object(
  {
    task: lasting(generatedText('The position of the task in the playbook: `p0.t3`.')),
    name: lasting(text('The rendered name, without those of the enclosing includes and their items.')),
    module: lasting(generatedText()),
    host: lasting(text()),
    on: lasting(text('The host that the task is delegated to, or the same host.')),
    as: optional(lasting(login)),
    within: lasting(texts('The items of the enclosing includes, outermost first.')),
    item: optional(
      lasting(
        text('The label of the loop item. A task with a loop ends once for each item, and then once without one.'),
      ),
    ),
    phase,
  },
  'One execution of a task.',
);

export const changes = list(
  objectFor<Change>({
    what: lasting(text()),
    withValues: optional(text('Only inside quorate: with `-v`, the output has it as `what`.')),
    before: optional(lasting(text())),
    after: optional(lasting(text())),
    texts: optional(
      object({ before: text(), after: text() }, 'With `--diff`: the complete texts. Never in a journal.'),
    ),
  }),
);

export const status = enumOf(
  ['ok', 'changed', 'skipped', 'failed', 'ignored', 'rescued', 'unreachable', 'stopped', 'unknown'],
  'How a task ended on a host. `stopped`: by the user. `unknown`, only in check mode: it was not run, or depends on a task that was not.',
);

export const runResult = enumOf(['done', 'failed', 'unreachable', 'refused', 'locked', 'interrupted', 'defect']);

const choice = objectFor<WrittenChoice>({
  purpose: text('The goal or the condition, as the beginning of a sentence.'),
  command: text(),
  cost: optional(text('What the command destroys or interrupts, and what it leaves as it is.')),
  continuesRun: optionalTrue('The command resumes or repeats the run, and so makes the planned changes that remain.'),
  costCoversPlan: optionalTrue('`cost` has all that those changes destroy.'),
});

export const advice = object(
  {
    note: optional(text('The advice that is not among the choices.')),
    choices: list(choice),
    lastResort: optional(text('A way out that is worse than every choice.')),
  },
  'What to do, with the purpose and the cost of each command.',
);

export const errorReport = object({
  code: Type.Unsafe<Code>(enumOf(Object.keys(codes))),
  message: taskOutput(text()),
  hint: optional(taskOutput(text('What to do, in one line.'))),
  /** Present if the hint offers commands. */
  advice: optional(taskOutput(advice)),
  place: optional(lasting(text('`FILE:LINE:COLUMN`.'))),
});

export const falseCondition = object(
  {
    text: text("Its source: `role == 'leader'`."),
    place: text('`FILE:LINE:COLUMN`.'),
    values: byName(
      anything(),
      'The short values in it. Without `-v`, and in a journal, those of your own tasks are only the booleans.',
    ),
  },
  'The false condition that skipped the task.',
);

export const manualSteps = list(
  objectFor<ManualStep>({ host: text(), command: text(), until: optional(text()), onlyIf: optional(text()) }),
);

export const manualTask = object(
  { where: lasting(where), steps: lastingWhole(manualSteps) },
  'A task that remains to be done, as commands.',
);

export const hostTotals = object({
  ok: integer(),
  changed: integer(),
  skipped: integer(),
  failed: integer(),
  ignored: integer(),
  unreachable: integer(),
  stopped: integer(),
  unknown: integer(),
});

export const leftFile = object({
  host: text(),
  path: text(),
  bytes: optional(integer('Absent if the host did not report it.')),
});

export const watchedVoter = object({
  id: generatedText(),
  on: text('Commands may still run on this host, because one of them may start the voter again.'),
});

export const undoableBlock = object(
  {
    step: generatedText('The position of the block in the playbook.'),
    name: text(),
    host: text(),
    within: texts('The items of the enclosing includes, outermost first.'),
  },
  'One execution of a block that has an `undo` section.',
);

export const undoSummary = object({
  done: texts('The blocks that were taken back.'),
  left: texts('The blocks whose changes are still in effect, and can be taken back.'),
  isRequested: optionalTrue('The process was `quorate undo`.'),
  error: optional(errorReport),
  command: optional(text('The command that takes back the blocks that are left.')),
});

export const unprovenMember = object({ on: text(), cause: text('The name of the last task that touched it.') });

export const recordedVariables = object(
  {
    sources: list(
      object({
        source: generatedText('A path, `inventory` or `inputs`.'),
        names: optional(
          list(generatedText(), 'Its variables. For `inputs`: one that was typed, or those of one file.'),
        ),
        type: optional(enumOf(['string', 'number', 'boolean', 'list', 'map', 'null'], 'The type of a typed input.')),
        digest: optional(generatedText()),
      }),
    ),
    digests: optional(list(generatedText(), 'Only in format 14: a digest for each name.')),
  },
  'Salted digests of the variables, by their source.',
);
