import { loadScript, shellVariables } from './load.ts';

/** The beginning of the line that `kubelet_refusal` prints. */
export const REFUSES_POD = 'the kubelet refuses its pod';

export const KUBELET_REFUSAL = shellVariables({ REFUSES_POD }) + loadScript('kubelet-refusal');
