import { Type } from '../../core/schema.ts';

/** The schema for a map of etcd flags. It allows only values that need no quoting in any kind of settings file. */
export const optionsParam = (description: string) =>
  Type.Record(
    Type.String({ pattern: '^[a-z][a-z0-9-]*$' }),
    Type.Union([Type.String({ pattern: '^[\\w.:,/=@+-]+$' }), Type.Integer(), Type.Boolean(), Type.Null()]),
    { default: {}, additionalProperties: false, description },
  );
