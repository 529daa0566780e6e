// The labels and taints that people have given to a control-plane node.
import { fieldOf, listAt } from '../../kubernetes/manifest.ts';

const CONTROL_PLANE = 'node-role.kubernetes.io/control-plane';
/** The kubelet sets these labels for its own machine. */
const OF_MACHINE = /^(beta\.)?kubernetes\.io\/(hostname|arch|os)$/;
/** Kubernetes sets these taints according to the state of a node. */
const OF_STATE = /^node\.(cloudprovider\.)?kubernetes\.io\//;

/** Labels and taints, as the arguments of `kubectl label` and `kubectl taint`. */
export interface Marks {
  readonly labels: readonly string[];
  readonly taints: readonly string[];
}

/** Returns the marks of a Node object that another node can take over, or undefined if it is no control-plane node. */
export function marksOf(node: unknown): Marks | undefined {
  const labels = Object.entries(fieldOf(fieldOf(node, 'metadata'), 'labels') ?? {});
  if (!labels.some(([key]) => key === CONTROL_PLANE)) return undefined;
  const taints = listAt(fieldOf(node, 'spec'), 'taints').filter(one => !OF_STATE.test(String(fieldOf(one, 'key'))));
  return {
    labels: labels.filter(([key]) => !OF_MACHINE.test(key)).map(([key, value]) => `${key}=${value}`),
    taints: taints.map(one => `${fieldOf(one, 'key')}=${fieldOf(one, 'value') ?? ''}:${fieldOf(one, 'effect')}`),
  };
}
