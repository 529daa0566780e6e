import { Type } from '../../core/schema.ts';

/** The schema of a map of etcd's flags. Its patterns admit only what every file of settings can hold without quotes. */
export const optionsParam = (description: string) =>
  Type.Record(
    Type.String({ pattern: '^[a-z][a-z0-9-]*$' }),
    Type.Union([Type.String({ pattern: '^[\\w.:,/=@+-]+$' }), Type.Integer(), Type.Boolean(), Type.Null()]),
    { default: {}, additionalProperties: false, description },
  );
