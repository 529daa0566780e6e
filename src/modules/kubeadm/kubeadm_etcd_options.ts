import { shellCommand } from '../../core/manual-steps.ts';
import { converge } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { ADMIN_CONF, type ControlPlane, findControlPlane } from '../../platforms/kubeadm/control-plane.ts';
import { extraArgsOf } from '../../platforms/kubeadm/extra-args.ts';
import { FLAGS, flagsOf } from './flags-param.ts';
import { CONFIG_MAP, changesOfStoring, storeFlags } from './stored-options.ts';

const params = closedObject({ options: FLAGS });

const returns = Type.Object({
  options: Type.Record(Type.String(), Type.String(), { description: "All of etcd's flags in the configuration." }),
});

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
    const changes = changesOfStoring(state, flagsOf(options));
    if (changes.length > 0) return { kind: 'differs', state, changes };
    return { kind: 'same', state, result: { options: Object.fromEntries(extraArgsOf(state.configuration)) } };
  },
  risks: () => [],
  async apply(host, { options }, controlPlane) {
    await storeFlags(host, controlPlane, flagsOf(options));
  },
  byHand: (_given, _place, { host }) => [
    { host, command: shellCommand(['kubectl', `--kubeconfig=${ADMIN_CONF}`, 'edit', ...CONFIG_MAP]) },
  ],
});
