import type { Probe } from '../../core/host.ts';

/** The ways in which the hosts of tests spare a module's author the discovery of the cluster. */
export interface TestedProbe extends Probe {
  /** True in a module's case, which has no cluster. Its host is asked for `etcdctl` with only the module's words. */
  readonly hasPlainEtcdctl?: boolean;
  /** In a playbook's test, the same host for quorate's own commands, which need no answers. */
  readonly unmarked?: Probe;
}
