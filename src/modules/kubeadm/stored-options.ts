// Changes the flags of etcd in kubeadm's configuration, from which kubeadm writes the manifests.
import type { Host, Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import type { Change } from '../../core/module.ts';
import { reachableHosts } from '../../etcd/client/ask-hosts.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { MUST_AGREE } from '../../etcd/model/must-agree.ts';
import type { ControlPlane } from '../../platforms/kubeadm/control-plane.ts';
import { extraArgsOf, withExtraArgs } from '../../platforms/kubeadm/extra-args.ts';
import type { Flags } from '../../platforms/kubeadm/manifest.ts';
import { readSharedPod } from '../../platforms/kubeadm/read-pod.ts';
import { runChecked } from '../common/run-checked.ts';

export const CONFIG_MAP = ['configmap', 'kubeadm-config', '--namespace=kube-system'];

export function changesOfStoring({ configuration }: ControlPlane, flags: Flags): readonly Change[] {
  const present = extraArgsOf(configuration);
  return Object.entries(flags).flatMap(([name, value]): Change[] => {
    const [before, after] = [present.get(name) ?? 'not set', value ?? 'not set'];
    return before === after ? [] : [{ what: `--${name} in kubeadm-config`, before, after }];
  });
}

export async function storeFlags(host: Host, { host: node, kubectl, text }: ControlPlane, flags: Flags): Promise<void> {
  const path = '/data/ClusterConfiguration';
  // The test makes the patch fail if somebody else has changed the configuration meanwhile.
  const patch = [
    { op: 'test', path, value: text },
    { op: 'replace', path, value: withExtraArgs(text, flags) },
  ];
  const argv = [...kubectl, 'patch', ...CONFIG_MAP, '--type=json', '--patch-file=/dev/stdin'];
  await runChecked(otherHost(host, node), argv, { input: JSON.stringify(patch) });
}

/**
 * Reads the limits and timeouts that are set to the same value on all running members. If they were set only in the
 * manifests, a new member would lack them, and with too small a quota it would stop all writes.
 */
export async function readCommonLimits(probe: Probe): Promise<Flags> {
  const hosts = reachableHosts(probe, probe.group(probe.cluster.group));
  const pods = await Promise.all(hosts.map(host => orNothing(() => readSharedPod(otherHost(probe, host)))));
  const members = pods.flatMap(pod => pod?.running?.settings ?? []);
  const names = [...MUST_AGREE.keys()].map(flag => flag.slice('--'.length));
  const common = names.flatMap(name => {
    const [value, ...others] = new Set(members.map(({ values }) => values.get(name)?.value));
    return value !== undefined && others.length === 0 ? [[name, value]] : [];
  });
  return Object.fromEntries(common);
}
