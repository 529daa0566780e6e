import { Type } from '../../core/schema.ts';

export const rotationParams = {
  members: Type.Array(Type.String(), { minItems: 1, description: 'The nodes of all members.' }),
  api_hosts: Type.Array(Type.String(), {
    default: [],
    description: 'The hosts that may have an API server of Kubernetes.',
  }),
  authority: Type.Enum(['both', 'peers', 'clients'], {
    default: 'both',
    description: 'The authority to change, if peers and clients have separate ones.',
  }),
  extend: Type.Boolean({
    default: false,
    description: 'Whether the authority keeps its key, and only gets a certificate that lasts longer.',
  }),
};
