import type { Probe } from '../../core/host.ts';

/** Extra fields of the probes in tests, with which a module's author need not stub the discovery of the cluster. */
export interface TestedProbe extends Probe {
  /** True in a module's test case, which has no cluster. `etcdctl` is then run without connection flags. */
  readonly hasPlainEtcdctl?: boolean;
  /** In a playbook's test, the same host for quorate's own commands, which need no stubs. */
  readonly unmarked?: Probe;
}
