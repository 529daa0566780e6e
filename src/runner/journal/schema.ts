import { events } from '../../core/events/events.ts';
import { recordedVariables } from '../../core/events/parts.ts';
import { anything, byName, enumOf, object, optional, texts, timestamp } from '../../core/events/shapes.ts';
import { type RunOption, runOptions } from '../../core/run-options.ts';
import { Type } from '../../core/schema.ts';
import { OLDEST_VERSION, VERSION } from './format.ts';

// The schema of journals, on which other programs may rely: a header, and then the events.

const host = Type.Object({ name: Type.String(), address: Type.String() });

const optionTypes = {
  flag: Type.Boolean(),
  text: Type.String(),
  texts: texts(),
  names: texts(),
  count: Type.Integer(),
  level: Type.Integer(),
};
const recordedOptions = Object.fromEntries(
  Object.entries<RunOption>(runOptions).flatMap(([name, row]) =>
    row.recorded ? [[name, optional(optionTypes[row.type])]] : [],
  ),
);

const versions = Array.from({ length: VERSION - OLDEST_VERSION + 1 }, (_, i) => OLDEST_VERSION + i);

const valuesAt = optional(
  Type.Array(Type.Integer(), {
    description:
      'Only in a journal: the offset and the length of a line of `values.jsonl`. Until the run has finished, that line has the fields that this one lacks or has only in part, such as output, items, facts and digests.',
  }),
);

const header = object(
  {
    journal: Type.Enum(versions, { description: 'The version of the format.' }),
    run: Type.String(),
    valuesAt,
    about: object({
      version: Type.String(),
      user: Type.String(),
      host: Type.String(),
      cwd: Type.String(),
      playbook: Type.String(),
      options: object(recordedOptions),
      seed: optional(Type.String()),
      semantics: optional(enumOf(['quorate', 'ansible'] as const)),
      settings: optional(Type.Record(Type.String(), Type.String())),
      inputs: byName(anything()),
      writtenInputs: optional(Type.Record(Type.String(), Type.String())),
      inputFiles: optional(texts()),
      secrets: texts(),
      typedDigest: optional(Type.String()),
      variables: optional(recordedVariables),
      files: Type.Record(Type.String(), Type.String()),
      inventory: object({
        origin: Type.String(),
        hosts: Type.Array(host),
        groups: Type.Record(Type.String(), texts()),
      }),
    }),
  },
  'The first line.',
);

const line = { sequence: Type.Integer({ minimum: 1 }), atMs: timestamp('The time of the event'), valuesAt };

const patches = byName(
  anything(),
  [
    'Only in a journal, for long values of `set_fact`. Each key is the path of a field that is null in this line, such as `facts.nodes`.',
    'Its patch applies to the last value that `set_fact` had at that path for this host: `value` replaces it, `append` extends a string,',
    '`start`, `remove` and `insert` splice a list, `index` and `item` patch one item, and `fields` patches a map.',
  ].join(' '),
);
const storedEvents = { ...events, ended: { ...events.ended, patches: optional(patches) } };

/** A line of a journal. `quorate run --json` prints the same lines, without the first one, with their values and without patches. */
export const journalSchema = Type.Union(
  [
    header,
    ...Object.entries(storedEvents).map(([type, fields]) => object({ type: Type.Literal(type), ...fields, ...line })),
  ],
  { title: 'A line of the journal of a run' },
);
