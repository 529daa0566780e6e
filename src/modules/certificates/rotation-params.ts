import { Type } from '../../core/schema.ts';

export const rotationParams = {
  members: Type.Array(Type.String(), { minItems: 1, description: 'The nodes of all members.' }),
  api_hosts: Type.Array(Type.String(), {
    default: [],
    description: 'The hosts that may have an API server of Kubernetes.',
  }),
  extend: Type.Boolean({
    default: false,
    description: 'Whether the authority keeps its key, and only gets a certificate that lasts longer.',
  }),
};
