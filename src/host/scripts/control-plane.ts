// Scripts for the components of a control plane that kubeadm has built.
import { loadScript, ON_EXIT } from './load.ts';
import { namedScript } from './named-script.ts';
import { OWN_PIDS } from './own-pids.ts';
import { MANIFESTS } from './static-pod.ts';

export const READ_MANIFESTS = namedScript(
  'read-manifests',
  `${loadScript('read-manifests')}print_manifests ${MANIFESTS}`,
);
export const PREVIEW_MANIFESTS = namedScript(
  'preview-manifests',
  ON_EXIT + loadScript('read-manifests') + loadScript('preview-manifests'),
);
export const READ_CONTROL_PLANE = namedScript('read-control-plane', OWN_PIDS + loadScript('read-control-plane'));
export const FAILING_KUBELET = namedScript('failing-kubelet');
