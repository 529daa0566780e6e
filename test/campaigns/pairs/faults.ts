// Faults that can strike any member at any time, and what a person does about those that no command cures.
import { fault, on, type Repairs } from '../../support/healing.ts';
import { damageLog, dropIn, exceedQuota, removeDropIns, spoilValue } from '../../support/incidents.ts';
import type { TestLab } from '../../support/lab.ts';
import { memberId } from '../../support/runs.ts';
import { misplace, spoilCertificate, stopForGood } from '../../support/situations.ts';

export interface Fault {
  /** It needs a cluster that still works, so it comes first. */
  readonly isEarly?: true;
  strike(lab: TestLab, node: string): Promise<unknown>;
  repairs?(lab: TestLab, node: string): Repairs;
}

export const faults: Readonly<Record<string, Fault>> = {
  'quota-exceeded': { isEarly: true, strike: exceedQuota },
  'value-spoilt': {
    isEarly: true,
    strike: spoilValue,
    // Without a majority, a person compares the keys, and removes the member whose value is wrong.
    repairs: (lab, node) => ({
      'data-differ': async ({ advice }) => {
        const [compare = 'true'] = /diff -a <\(.*\)(?=\. Then)/.exec(advice.reason) ?? [];
        const difference = await on(lab, 'headnode', compare);
        if (!difference.includes('AAAABBBBCCCX')) throw new Error(`${compare} shows: ${difference}`);
        await lab.must('headnode', ['quorate', 'run', 'remove-member', '-e', `node=${node}`, '--yes']);
      },
    }),
  },
  'peer-url-wrong': { isEarly: true, strike: misplace },
  'lock-broken': { isEarly: true, strike: (lab, node) => on(lab, node, 'etcdctl put quorate/lock nobody') },
  'learner-forgotten': {
    isEarly: true,
    strike: (lab, node) =>
      on(lab, node, 'sleep 5; etcdctl member add node077 --learner --peer-urls=https://10.141.0.77:2380'),
  },
  removed: {
    isEarly: true,
    strike: async (lab, node) => on(lab, node, `sleep 5; etcdctl member remove ${await memberId(lab, node, node)}`),
  },
  stopped: { strike: (lab, node) => stopForGood(lab, [node]) },
  frozen: { strike: (lab, node) => fault(lab, 'freeze-etcd', node) },
  'log-damaged': { strike: damageLog },
  'data-deleted': { strike: (lab, node) => on(lab, node, 'rm -rf /var/lib/etcd/*') },
  'certificate-wrong': { strike: spoilCertificate },
  'clock-wrong': { strike: (lab, node) => fault(lab, 'skew-clock', node) },
  'api-server-hangs': { strike: lab => on(lab, 'headnode', 'systemctl kill --signal=STOP kube-apiserver') },
  reinstalled: {
    strike: async (lab, node) => {
      await fault(lab, 'wipe', node);
      await fault(lab, 'power-on', node);
    },
  },
  off: {
    strike: (lab, node) => fault(lab, 'power-off', node),
    repairs: (lab, node) => ({ 'node-off': () => fault(lab, 'power-on', node) }),
  },
  cut: {
    strike: (lab, node) => fault(lab, 'cut', node),
    repairs: (lab, node) => ({
      'node-off': () => fault(lab, 'heal', node),
      'node-unreachable': () => fault(lab, 'heal', node),
    }),
  },
  'disk-full': {
    strike: async (lab, node) => {
      await fault(lab, 'fill', node);
      await fault(lab, 'kill-etcd', node);
    },
    repairs: (lab, node) => ({ 'disk-full': () => fault(lab, 'free', node) }),
  },
  'memory-limit': {
    strike: async (lab, node) => {
      await dropIn(lab, node, 'memory', 'LimitDATA=50M');
      await on(lab, node, 'systemctl restart --no-block etcd');
    },
    repairs: (lab, node) => ({ 'etcd-crashes': () => removeDropIns(lab, node) }),
  },
};
