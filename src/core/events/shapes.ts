// Builders for the schemas of events and risks. Each schema is also the only definition of its TypeScript type, which
// is read-only.
import type { ClusterAccess } from '../cluster.ts';
import { type Static, type TObject, type TSchema, Type } from '../schema.ts';
import type { Json } from '../value.ts';

export type Fields = Record<string, TSchema>;

/** The type of an object with these fields. */
export type Shape<F extends Fields> = Readonly<Static<TObject<F>>>;

const descriptionOption = (description: string | undefined): { description?: string } =>
  description === undefined ? {} : { description };

export const optional = Type.Optional;
export const text = (description?: string) => Type.String(descriptionOption(description));
export const integer = (description?: string) => Type.Integer(descriptionOption(description));
export const ms = (description: string) => Type.Number({ description: `${description}, in milliseconds` });
export const timestamp = (description: string) =>
  Type.Number({ description: `${description}, in milliseconds since 1970` });

/** A field that is either true or absent. */
export const optionalTrue = (description: string) => optional(Type.Literal(true, { description }));

/** The schema of a string from a fixed set. It is never masked, whereas a free-form string can contain a secret. */
export const enumOf = <const W extends readonly string[]>(all: W, description?: string) =>
  Type.Unsafe<W[number]>(Type.Enum([...all], descriptionOption(description)));

/** The schema of a string that quorate generates, such as a task ID. Like `enumOf`, it is never masked. */
export const generatedText = (description?: string) =>
  Type.String({ 'x-quorate-own': true, ...descriptionOption(description) });

/**
 * How much of a field outlasts its run. Flags, numbers and enums always do, because they cannot hold a user's values.
 * Any other field is deleted with the values of the run, unless it has one of these marks.
 */
type Lasting = 'fields' | 'whole' | 'output';

export const LASTS = 'x-quorate-lasts';

const marking =
  (mark: Lasting) =>
  <S extends TSchema>(schema: S): S => ({ ...schema, [LASTS]: mark });

/** Marks a field that stays in the journal. If it has fields of its own, each of those needs a mark too. */
export const lasting = marking('fields');

/** Marks a field that stays in the journal with all that it contains. */
export const lastingWhole = marking('whole');

/** Marks the output of a task, which stays only for a shipped step, and for a failure that the playbook has not handled. */
export const taskOutput = marking('output');

export const list = <Item extends TSchema>(item: Item, description?: string) =>
  Type.Unsafe<readonly Static<Item>[]>(Type.Array(item, descriptionOption(description)));

export const texts = (description?: string) => list(text(), description);

export const byName = <Value extends TSchema>(value: Value, description?: string) =>
  Type.Unsafe<Readonly<Record<string, Static<Value>>>>(
    Type.Record(Type.String(), value, descriptionOption(description)),
  );

/** A schema that accepts any value. */
export const anything = <T = Json>(description?: string) =>
  Type.Unsafe<T>(Type.Unknown(descriptionOption(description)));

export const object = <F extends Fields>(fields: F, description?: string) =>
  Type.Unsafe<Shape<F>>(Type.Object(fields, { additionalProperties: false, ...descriptionOption(description) }));

/**
 * The schema of a type that is also used outside of events. It does not compile unless it has every field of that type.
 */
export const objectFor = <T>(fields: Readonly<Record<keyof T, TSchema>>, description?: string) =>
  Type.Unsafe<T>(object(fields, description));

export const access = Type.Unsafe<ClusterAccess>(
  Type.Object({
    module: optional(text()),
    group: optional(text()),
    endpoints: optional(texts()),
    cacert: optional(text()),
    cert: optional(text()),
    key: optional(text()),
    etcdctl: optional(text()),
    via: optional(texts()),
  } satisfies Record<keyof ClusterAccess, TSchema>),
);
