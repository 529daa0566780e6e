import { seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { converge } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { kubeadmManageArgv, requireKubeadmManage, runKubeadmManage } from '../../platforms/bcm/kubeadm-manage.ts';
import {
  type ApiServer,
  etcdServersOf,
  kubeClusterOf,
  listsAll,
  listsExactly,
  readKubeadmServers,
} from '../../platforms/kubernetes/api-server.ts';
import { findApiServers } from '../../platforms/kubernetes/find-api-servers.ts';
import { readStoredKubeadmServers } from '../../platforms/kubernetes/stored-config.ts';
import {
  editCommand,
  editManifest,
  isReadyAfterRestart,
  PREVIOUS,
  refuseUncomparedLoss,
  regenerateManifest,
  UPDATE,
  waitUntilReady,
} from './update-manifest.ts';

const params = closedObject({
  hosts: Type.Array(Type.String({ minLength: 1 }), {
    description: 'The hosts of the API servers, such as `api_hosts` of `etcd_site`.',
  }),
  members: Type.Record(Type.String(), Type.String(), {
    description: 'The client URLs of the voters, by the name of their host.',
  }),
  other_urls: Type.Array(Type.String(), {
    default: [],
    description: 'As in `api_server_status`.',
  }),
  manifests: Type.Enum(['edit', 'regenerate'], {
    default: 'edit',
    description:
      "`edit` changes only the list in each manifest. `regenerate` has BCM's script write it anew, which discards manual edits.",
  }),
  timeout: Type.Number({
    default: 300,
    minimum: 1,
    description: 'Timeout in seconds for each API server to be ready again.',
  }),
});

const returns = Type.Object({
  hosts: Type.Array(Type.String(), { description: 'The hosts whose API servers know the members.' }),
  unreachable: Type.Array(Type.String(), {
    description: 'Hosts that do not answer. Their API servers must be updated when they are back.',
  }),
});

const DISCARDED = 'manual edits of its image, resources and probes';

interface State {
  readonly kubeCluster: string;
  readonly hosts: readonly string[];
  /** The hosts whose API server has an outdated list of members. */
  readonly outdated: readonly string[];
}

export const apiServerMembers = converge<typeof params, typeof returns, State>({
  name: 'api_server_members',
  summary: 'Updates the list of etcd members in the Kubernetes API servers.',
  description: [
    'With BCM 10 and 11, the list of etcd servers stands in the configuration of kubeadm and in the manifest of each API server, and nothing updates it',
    "after a change of members. This module runs BCM's `cm-kubeadm-manage update_configmap` on the active head node. It then changes the manifest on one",
    'host after the other, which restarts its API server. It waits until that is ready before it goes on, so the others keep serving.',
    `The old manifest is kept as \`${PREVIOUS}\`.`,
    '',
    "With `regenerate`, the script's `update_apiserver` writes the manifest. If the new one lacks an option, a variable or a mount, the old one is put",
    'back with the new list, and the task fails before the next host. Other edits are lost.',
    '',
    'BCM takes the list from its overlays. BCM 9 updates its API server itself, so there is nothing to do.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'After a change of members',
      yaml: [
        '- api_server_members:',
        '    hosts: "{{ site.api_hosts }}"',
        '    members: "{{ site.client_urls }}"',
      ].join('\n'),
    },
  ],
  guarded: false,
  async observe(probe, { hosts, members, other_urls, manifests }) {
    const { found, unreachable } = await findApiServers(probe, hosts, other_urls);
    const pods = [...found].filter(([, { runsAs }]) => runsAs === 'static pod');
    if (pods.length > 0 && Object.keys(members).length === 0)
      throw new Failure('invalid-value', '`members` is empty, which would leave the API servers without etcd', {
        choices: [seeStatus('To see on which hosts the members are found')],
      });
    await Promise.all(pods.map(([host]) => refuseUncomparedLoss(probe.peer(host))));
    const outdated = pods.filter(([, server]) => !listsExactly(etcdServersOf(server), members));
    const state = {
      kubeCluster: pods.map(([, server]) => kubeClusterOf(server)).find(name => name !== undefined) ?? 'default',
      hosts: pods.map(([host]) => host),
      outdated: outdated.map(([host]) => host),
    };
    const result = { hosts: state.hosts, unreachable: pods.length > 0 ? [...unreachable] : [] };
    const configured = await configuredServers(probe, pods, Object.keys(members));
    const effect = manifests === 'edit' ? 'restarts' : `restarts and loses ${DISCARDED}`;
    const lists = [
      ...(configured && !listsExactly(configured, members) ? [['configuration of kubeadm', configured] as const] : []),
      ...outdated.map(([host, server]) => [`API server on ${host}, which ${effect}`, etcdServersOf(server)] as const),
    ];
    if (lists.length === 0) return { kind: 'same', state, result };
    await requireKubeadmManage(probe);
    const changes = lists.map(([where, urls]) => ({
      what: `${where}: etcd servers`,
      before: urls.map(url => nameOf(url, members)).join(','),
      after: Object.keys(members).join(','),
    }));
    return { kind: 'differs', state, changes, foreseen: result };
  },
  risks: () => [],
  asStep: ({ manifests }) =>
    manifests === 'regenerate' ? { text: `each API server gets a new manifest, and loses ${DISCARDED}` } : undefined,
  // The plan names these stops and restarts.
  interrupts: (_given, _host, { outdated }) =>
    outdated.map(host => ({ of: 'the API server', effect: 'restart', host })),
  async apply(host, { members, manifests, timeout }, { kubeCluster, hosts, outdated }) {
    // The configuration is changed through an API server; after a change of members they may need a moment.
    const choices = [
      { purpose: 'To restart it', command: { playbook: 'restart-api-server' } },
      { purpose: 'And after that', command: UPDATE },
    ];
    await waitUntilReady(host, timeout, 'the API server of Kubernetes', choices, async () => {
      const readiness = await Promise.all(hosts.map(node => isReadyAfterRestart(host.peer(node), undefined)));
      return readiness.includes(true);
    });
    await runKubeadmManage(host, kubeCluster, ['update_configmap'], UPDATE);
    const update = manifests === 'edit' ? editManifest : regenerateManifest;
    for (const node of outdated)
      await update(host, node, { kubeCluster, etcdServers: Object.values(members), timeoutS: timeout });
    return undefined;
  },
  byHand({ members, manifests }, { host }, { kubeCluster, outdated }) {
    const manage = (...words: string[]) => ({ host, command: shellCommand(kubeadmManageArgv(kubeCluster, words)) });
    const update = (node: string) =>
      manifests === 'edit'
        ? { host: node, command: editCommand(Object.values(members)) }
        : manage('update_apiserver', node);
    return [manage('update_configmap'), ...outdated.map(update)];
  },
});

const nameOf = (url: string, members: Readonly<Record<string, string>>): string =>
  Object.entries(members).find(([name, own]) => listsAll([url], { [name]: own }))?.[0] ?? URL.parse(url)?.host ?? url;

/**
 * Reads the etcd servers in kubeadm's configuration from the first API server that answers, or else directly from etcd.
 */
async function configuredServers(
  probe: Probe,
  pods: readonly (readonly [string, ApiServer])[],
  memberHosts: readonly string[],
): Promise<readonly string[] | undefined> {
  const running = pods.filter(([, { pid }]) => pid !== undefined);
  for (const [host, server] of running) {
    const urls = await readKubeadmServers(probe.peer(host), server);
    if (urls) return urls;
  }
  return running.length > 0 ? await readStoredKubeadmServers(probe, memberHosts) : undefined;
}
