import { closedObject, Type } from '../../core/schema.ts';

export const kubeadmJoinParams = closedObject({
  peer_url: Type.String({
    pattern: '^https://',
    description: 'The peer URL that the member gets. kubeadm uses its address for the API server too.',
  }),
  config: Type.String({
    default: '',
    description: "The text of the site's own `JoinConfiguration`. Its token and its certificate key are replaced.",
  }),
});
