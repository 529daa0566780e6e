// The join itself is tested with the real kubeadm, in test/e2e/kubeadm.test.ts.
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { podOutput, READ_POD } from '../../support/kubeadm-node.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'a control-plane node is never joined or reset',
    params: { peer_url: 'https://10.141.0.1:2380' },
    hosts: { node001: { answers: { [READ_POD]: podOutput() } } },
    expect: { changes: 'same' },
  },
];
