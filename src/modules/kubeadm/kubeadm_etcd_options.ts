import { shellCommand } from '../../core/manual-steps.ts';
import { type Change, converge } from '../../core/module.ts';
import { Type } from '../../core/schema.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { ADMIN_CONF, type ControlPlane, findControlPlane } from '../../platforms/kubeadm/control-plane.ts';
import { extraArgsOf, withExtraArgs } from '../../platforms/kubeadm/extra-args.ts';
import { runChecked } from '../run-checked.ts';
import { FLAGS, flagsOf } from './flags-param.ts';

const params = Type.Object({ options: FLAGS }, { additionalProperties: false });

const returns = Type.Object({
  options: Type.Record(Type.String(), Type.String(), { description: "All of etcd's flags in the configuration." }),
});

const CONFIG_MAP = ['configmap', 'kubeadm-config', '--namespace=kube-system'];

export const kubeadmEtcdOptions = converge<typeof params, typeof returns, ControlPlane>({
  name: 'kubeadm_etcd_options',
  summary: "Sets flags of etcd in kubeadm's configuration, so that they survive `kubeadm upgrade` and reach new nodes.",
  description: [
    'Changes `etcd.local.extraArgs` in the ConfigMap `kubeadm-config`, with kubectl on a control-plane node. No member is changed: use',
    '`etcd_pod` for that. The ConfigMap is stored in etcd, so this needs a cluster that takes writes.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Keep a larger quota',
      yaml: ['- kubeadm_etcd_options:', '    options:', '      quota-backend-bytes: 8589934592'].join('\n'),
    },
  ],
  guarded: false,
  async observe(probe, { options }) {
    const state = await findControlPlane(probe);
    const present = extraArgsOf(state.configuration);
    const changes = Object.entries(flagsOf(options)).flatMap(([name, value]): Change[] => {
      const [before, after] = [present.get(name) ?? 'not set', value ?? 'not set'];
      return before === after ? [] : [{ what: `--${name} in kubeadm-config`, before, after }];
    });
    if (changes.length > 0) return { kind: 'differs', state, changes };
    return { kind: 'same', state, result: { options: Object.fromEntries(present) } };
  },
  risks: () => [],
  async apply(host, { options }, { host: node, kubectl, text }) {
    const path = '/data/ClusterConfiguration';
    // The test makes the patch fail if somebody else has changed the configuration meanwhile.
    const patch = [
      { op: 'test', path, value: text },
      { op: 'replace', path, value: withExtraArgs(text, flagsOf(options)) },
    ];
    const argv = [...kubectl, 'patch', ...CONFIG_MAP, '--type=json', '--patch-file=/dev/stdin'];
    await runChecked(otherHost(host, node), argv, { input: JSON.stringify(patch) });
    return undefined;
  },
  byHand: (_given, _place, { host }) => [
    { host, command: shellCommand(['kubectl', `--kubeconfig=${ADMIN_CONF}`, 'edit', ...CONFIG_MAP]) },
  ],
  settleMs: () => 0,
});
