import { type Static, Type } from '../../core/schema.ts';
import type { Flags } from '../../platforms/kubeadm/manifest.ts';

export const FLAGS = Type.Record(
  Type.String({ pattern: '^[a-z][a-z0-9-]*$' }),
  Type.Union([Type.Null(), Type.String({ pattern: '^[\\w.:,/=@+-]+$' }), Type.Integer(), Type.Boolean()]),
  {
    default: {},
    additionalProperties: false,
    description: 'Flags of etcd to set, without their dashes; null removes one.',
  },
);

export function flagsOf(options: Static<typeof FLAGS>): Flags {
  return Object.fromEntries(
    Object.entries(options).map(([name, value]) => [name, value === null ? null : String(value)]),
  );
}
