import { ONLY_STATUS } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { observe } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { wait } from '../../host/wait.ts';
import { confirmPlatform } from '../../platforms/describe.ts';
import { askIfReady, etcdServersOf, listsAll, readApiServer } from '../../platforms/kubernetes/api-server.ts';
import { findApiServers } from '../../platforms/kubernetes/find-api-servers.ts';
import { platformOf } from '../../platforms/registry.ts';

const params = closedObject({
  hosts: Type.Array(Type.String({ minLength: 1 }), {
    description: 'Where to look, such as `api_hosts` of `etcd_site`.',
  }),
  members: Type.Record(Type.String(), Type.String(), {
    default: {},
    description: 'The client URLs that each API server should know, by the name of their host.',
  }),
  other_urls: Type.Array(Type.String(), {
    default: [],
    description:
      'How URLs of other etcd clusters begin, such as `taken_urls` of `etcd_site`. API servers that use these are left out.',
  }),
  timeout: Type.Number({
    default: 0,
    minimum: 0,
    description: 'How many seconds to wait until all are ready.',
  }),
  readiness: Type.Boolean({
    default: true,
    description: 'Whether to ask if they are ready, which takes seconds while etcd is down. If not, `ready` is false.',
  }),
  required: Type.Boolean({
    default: false,
    description: 'Fail if there is no API server on any of the `hosts`: one may run in a way that is not recognised.',
  }),
  restarted: Type.Boolean({
    default: false,
    description: 'After a restart: fail if one is not ready in time.',
  }),
  updatable: Type.Boolean({
    default: false,
    description:
      'Before a change of members under BCM: fail if there are static pods, and this host lacks `cm-kubeadm-manage` to update them.',
  }),
});

const returns = Type.Object({
  servers: Type.Array(
    Type.Object({
      host: Type.String(),
      runs_as: Type.String({ description: '`systemd unit` with BCM 9, `static pod` with BCM 10 and 11.' }),
      running: Type.Boolean(),
      ready: Type.Boolean({ description: 'False also if it waits for etcd.' }),
      etcd_servers: Type.Array(Type.String()),
    }),
  ),
  hosts: Type.Array(Type.String(), { description: 'The hosts of `servers`.' }),
  units: Type.Array(Type.String(), {
    description: 'The hosts on which it runs as a systemd unit. BCM restarts these when an overlay gains a node.',
  }),
  not_ready: Type.Array(Type.String(), { description: 'The hosts whose API server is not ready.' }),
  outdated: Type.Array(Type.String(), { description: 'The hosts whose API server does not know all `members`.' }),
  unreachable: Type.Array(Type.String(), { description: 'Those of `hosts` that do not answer.' }),
});

type Server = Static<typeof returns>['servers'][number];

const POLL_MS = 250;

export const apiServerStatus = observe<typeof params, typeof returns>({
  name: 'api_server_status',
  foresees: true, // Also runs in check mode after skipped changes.
  checksSetup: ({ readiness }) => !readiness, // Reads only files and settings, so it may use cached reads.
  waitsLessInCheckMode: ({ timeout }) => timeout !== 0,
  summary: 'Shows where the API servers of Kubernetes run that use this etcd, and whether they are ready.',
  description: [
    'An API server is a systemd unit `kube-apiserver` (BCM 9), or a static pod with the manifest `/etc/kubernetes/manifests/kube-apiserver.yaml`',
    '(BCM 10 and 11). Each is asked for `/readyz` on its own host.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Is every API server ready?',
      yaml: [
        '- etcd_site:',
        '  register: site',
        '- api_server_status:',
        '    hosts: "{{ site.api_hosts }}"',
        '  register: api',
        '- assert:',
        '    that: api.not_ready | length == 0',
      ].join('\n'),
    },
  ],
  async observe(probe, { hosts, members, other_urls, timeout, readiness, required, restarted, updatable }) {
    const { found, others, unreachable } = await findApiServers(probe, hosts, other_urls);
    if (required && hosts.length > 0 && found.size + others.length === 0)
      throw new Failure('task-failed', `no Kubernetes API server was found on ${hosts.join(', ')}`, {
        note: 'there is neither a systemd unit kube-apiserver nor a static pod of that name. Name the hosts that have one: -e api_hosts=HOST,… If Kubernetes does not use this etcd: -e api_hosts=none',
      });
    if (updatable && [...found.values()].some(({ runsAs }) => runsAs === 'static pod'))
      await platformOf(await confirmPlatform(probe, probe.cluster)).apiServerUpdater?.check(probe);
    const limitMs = probe.check ? 0 : timeout * 1000;
    const servers = await Promise.all(
      [...found.keys()].map(async host => await untilReady(probe.peer(host), limitMs, readiness)),
    );
    const not_ready = servers.filter(({ ready }) => !ready).map(({ host }) => host);
    if (restarted && not_ready.length > 0)
      throw new Failure(
        'condition-not-met',
        `the API server on ${not_ready.join(', ')} has not come back from its restart`,
        { choices: [ONLY_STATUS] },
      );
    const mustListAll = !platformOf(probe.cluster).traits.local_api_servers;
    return {
      servers,
      hosts: servers.map(({ host }) => host),
      units: servers.filter(({ runs_as, running }) => runs_as === 'systemd unit' && running).map(({ host }) => host),
      not_ready,
      outdated: servers
        .filter(({ etcd_servers }) => mustListAll && !listsAll(etcd_servers, members))
        .map(({ host }) => host),
      unreachable: [...unreachable],
    };
  },
});

/** Returns the status of a host's API server once it is ready or the limit has passed. */
async function untilReady(probe: Probe, limitMs: number, asks: boolean): Promise<Server> {
  const progress = { text: `the API server on ${probe.name} is not ready yet` };
  const { reading } = await wait(probe, {
    everyMs: POLL_MS,
    limit: { ms: limitMs, parameter: 'timeout' },
    hosts: [],
    async read(): Promise<Server> {
      const server = await readApiServer(probe);
      return {
        host: probe.name,
        runs_as: server?.runsAs ?? '',
        running: server?.pid !== undefined,
        ready: asks && server?.pid !== undefined && (await askIfReady(probe, server)) === 'ready',
        etcd_servers: server ? [...etcdServersOf(server)] : [],
      };
    },
    whyWait: ({ ready }) => (asks && !ready ? { progress } : undefined),
  });
  return reading;
}
