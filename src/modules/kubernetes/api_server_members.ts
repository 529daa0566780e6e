import { Failure } from '../../core/failure.ts';
import type { Host, Probe } from '../../core/host.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { converge } from '../../core/module.ts';
import { Type } from '../../core/schema.ts';
import { AGAIN, poll } from '../../host/retry.ts';
import {
  type ApiServer,
  askIfReady,
  etcdServersOf,
  kubeClusterOf,
  listsAll,
  listsExactly,
  readApiServer,
  readKubeadmServers,
} from '../../platforms/kubernetes/api-server.ts';
import { findApiServers } from '../../platforms/kubernetes/find-api-servers.ts';

/** BCM's own script for the control plane. It is not in the PATH. */
export const KUBEADM_MANAGE = '/cm/local/apps/cmd/scripts/cm-kubeadm-manage';

const params = Type.Object(
  {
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
    timeout: Type.Number({
      default: 300,
      minimum: 1,
      description: 'Timeout in seconds for each API server to be ready again.',
    }),
  },
  { additionalProperties: false },
);

const returns = Type.Object({
  hosts: Type.Array(Type.String(), { description: 'The hosts whose API servers know the members.' }),
  unreachable: Type.Array(Type.String(), {
    description: 'Hosts that do not answer. Their API servers must be updated when they are back.',
  }),
});

interface State {
  readonly kubeCluster: string;
  readonly hosts: readonly string[];
  /** Those whose API server has another list. */
  readonly outdated: readonly string[];
}

const POLL_MS = 1000;

export const apiServerMembers = converge<typeof params, typeof returns, State>({
  name: 'api_server_members',
  summary: 'Tells the API servers of Kubernetes who the members of etcd are.',
  description: [
    'With BCM 10 and 11, the list of etcd servers stands in the configuration of kubeadm and in the manifest of each API server, and nothing updates it',
    `after a change of members. This module runs BCM's \`cm-kubeadm-manage\` on the active head node: \`update_configmap\`, then \`update_apiserver\` for one`,
    'host after the other, each of which restarts its API server. It waits until that is ready before it goes on, so the others keep serving.',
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
  async observe(probe, { hosts, members, other_urls }) {
    const { found, unreachable } = await findApiServers(probe, hosts, other_urls);
    const pods = [...found].filter(([, { runsAs }]) => runsAs === 'static pod');
    const outdated = pods.filter(([, server]) => !listsExactly(etcdServersOf(server), members));
    const state = {
      kubeCluster: pods.map(([, server]) => kubeClusterOf(server)).find(name => name !== undefined) ?? 'default',
      hosts: pods.map(([host]) => host),
      outdated: outdated.map(([host]) => host),
    };
    const result = { hosts: state.hosts, unreachable: pods.length > 0 ? [...unreachable] : [] };
    const configured = await configuredServers(probe, pods);
    const lists = [
      ...(configured && !listsExactly(configured, members) ? [['configuration of kubeadm', configured] as const] : []),
      ...outdated.map(([host, server]) => [`API server on ${host}, which restarts`, etcdServersOf(server)] as const),
    ];
    if (lists.length === 0) return { kind: 'same', state, result };
    const changes = lists.map(([where, urls]) => ({
      what: `${where}: etcd servers`,
      before: urls.map(url => nameOf(url, members)).join(','),
      after: Object.keys(members).join(','),
    }));
    return { kind: 'differs', state, changes, foreseen: result };
  },
  risks: () => [],
  async apply(host, { timeout }, { kubeCluster, hosts, outdated }) {
    // The configuration is changed through an API server; after a change of members they may need a moment.
    const next = 'quorate run restart-api-server, and then: quorate run update-api-servers';
    await waitUntil(host, timeout, 'the API server of Kubernetes', next, async () => {
      const processes = await Promise.all(hosts.map(node => readyProcess(host, node)));
      return processes.some(pid => pid !== undefined);
    });
    await manage(host, kubeCluster, ['update_configmap']);
    for (const node of outdated) await updateOne(host, kubeCluster, node, timeout);
    return undefined;
  },
  byHand: (_, { host }, { kubeCluster, outdated }) =>
    [['update_configmap'], ...outdated.map(node => ['update_apiserver', node])].map(words => ({
      host,
      command: shellCommand([KUBEADM_MANAGE, '--kube-cluster', kubeCluster, ...words]),
    })),
  settleMs: () => 0,
});

const nameOf = (url: string, members: Readonly<Record<string, string>>): string =>
  Object.entries(members).find(([name, own]) => listsAll([url], { [name]: own }))?.[0] ?? URL.parse(url)?.host ?? url;

/** What the first API server that answers has stored. */
async function configuredServers(
  probe: Probe,
  pods: readonly (readonly [string, ApiServer])[],
): Promise<readonly string[] | undefined> {
  for (const [host, server] of pods) {
    const urls = server.pid === undefined ? undefined : await readKubeadmServers(probe.peer(host), server);
    if (urls) return urls;
  }
  return undefined;
}

/** The process of the API server on `node` if it is ready. */
async function readyProcess(host: Host, node: string): Promise<number | undefined> {
  const server = await readApiServer(host.peer(node));
  const isReady = server?.pid !== undefined && (await askIfReady(host.peer(node), server)) === 'ready';
  return isReady ? server.pid : undefined;
}

/** Has BCM write the list of one host, and waits until its API server has started anew and is ready. */
async function updateOne(host: Host, kubeCluster: string, node: string, timeout: number): Promise<void> {
  const before = (await readApiServer(host.peer(node)))?.pid;
  await manage(host, kubeCluster, ['update_apiserver', node]);
  await waitUntil(
    host,
    timeout,
    `the API server on ${node}`,
    `ssh ${node} crictl ps -a --name kube-apiserver`,
    async () => {
      const now = await readyProcess(host, node);
      return now !== undefined && now !== before;
    },
  );
}

/** `who` is ready when `isReady` says so; `next` is the command that helps if it never is. */
async function waitUntil(
  host: Host,
  timeout: number,
  who: string,
  next: string,
  isReady: () => Promise<boolean>,
): Promise<void> {
  const deadlineMs = host.clock.now() + timeout * 1000;
  await poll(host, POLL_MS, async () => {
    if (await isReady()) return undefined;
    if (host.clock.now() > deadlineMs)
      throw new Failure('timed-out', `${who} is not ready after ${timeout} s`, { hint: next });
    host.progress({ text: `${who} is not ready yet` });
    return AGAIN;
  });
}

async function manage(host: Host, kubeCluster: string, words: readonly string[]): Promise<void> {
  const argv = [KUBEADM_MANAGE, '--kube-cluster', kubeCluster, ...words];
  const { code, stdout, stderr } = await host.run(argv);
  if (code === 0) return;
  const said = `${stderr}\n${stdout}`.trim().split('\n').at(-1) || `status ${code}`;
  throw new Failure('command-failed', `cm-kubeadm-manage ${words.join(' ')}: ${said}`, {
    hint: 'once that is solved: quorate run update-api-servers',
    result: { cmd: argv, rc: code },
  });
}
