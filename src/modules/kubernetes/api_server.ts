import { type Change, converge } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { MANIFEST, STOPPED_MANIFEST } from '../../host/scripts/find-api-server.ts';
import { type ApiServer, etcdServersOf, readApiServer } from '../../platforms/kubernetes/api-server.ts';
import { startMarkIn } from '../../platforms/kubernetes/static-pod.ts';
import { platformOf } from '../../platforms/registry.ts';
import { checkNoCopies, startApiServer, stopApiServer } from './switch-api-server.ts';

const params = closedObject({
  state: Type.Enum(['started', 'stopped', 'restarted'], {
    description: '`restarted` always counts as a change, and starts an API server that does not run.',
  }),
  etcd_servers: Type.Array(Type.String({ pattern: '^https?://[A-Za-z0-9.:\\[\\]-]+$' }), {
    default: [],
    description:
      'The client URLs of etcd that a stopped static pod gets before it starts. BCM 9 sets them itself. Under kubeadm it keeps its own member.',
  }),
  timeout: Type.Number({ default: 120, minimum: 1, description: 'Timeout in seconds for it to stop, and to start.' }),
});

const returns = Type.Object({
  running: Type.Boolean(),
  runs_as: Type.String({ description: '`systemd unit` with BCM 9, `static pod` with BCM 10 and 11.' }),
  etcd_servers: Type.Array(Type.String()),
});

type Params = Static<typeof params>;

/** The process ID, which a restart must change. It is recorded for `remembersState`. */
interface State {
  readonly pid: number;
  readonly isStaticPod: boolean;
}

export const apiServer = converge<typeof params, typeof returns, State>({
  name: 'api_server',
  summary: 'Starts, stops or restarts the API server of Kubernetes on a host.',
  description: [
    'With BCM 9 this is the systemd unit `kube-apiserver`. With BCM 10 and 11 it is a static pod, which the kubelet runs as long as',
    '`/etc/kubernetes/manifests/kube-apiserver.yaml` exists: to stop it, the manifest is moved to `/etc/kubernetes/kube-apiserver.yaml.stopped`, and back to',
    'start it.',
    '',
    'Fails if the host has neither. An API server that runs may still wait for etcd: `api_server_status` tells if it is ready.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Stop all API servers while etcd is restored',
      yaml: ['- api_server:', '    state: stopped', '  delegate_to: "{{ item }}"', '  loop: "{{ api.hosts }}"'].join(
        '\n',
      ),
    },
  ],
  guarded: false,
  ofHost: true, // The other head node does not share this state.
  async observe(probe, given, applied) {
    const server = await readApiServer(probe);
    if (server === undefined)
      return { kind: 'unknown', why: `${probe.name} has neither a unit kube-apiserver nor a static pod of that name` };
    const changes = changesOf(server, given, applied);
    const state = { pid: server.pid ?? 0, isStaticPod: server.runsAs === 'static pod' };
    if (changes.length > 0) {
      if (given.state !== 'started') checkNoCopies(probe, server);
      const isLocal = platformOf(probe.cluster).traits.local_api_servers;
      return { kind: 'differs', state, changes: [...changes, ...manifestChanges(server, given, isLocal)] };
    }
    const { runsAs: runs_as } = server;
    const result = { running: server.pid !== undefined, runs_as, etcd_servers: [...etcdServersOf(server)] };
    return { kind: 'same', state, result };
  },
  risks: () => [],
  // The plan names these stops and restarts.
  interrupts: ({ state }, host) =>
    state === 'started' ? [] : [{ of: 'the API server', effect: state === 'stopped' ? 'stop' : 'restart', host }],
  // The plan warns if the platform may delete these files.
  keeps({ state }, host, server) {
    const what =
      "the manifest of the stopped API server, which BCM's cm-kubeadm-manage update_apiserver can write again";
    return state === 'stopped' && server?.isStaticPod ? [{ host, path: STOPPED_MANIFEST, what }] : [];
  },
  async apply(host, given) {
    if (given.state !== 'started') await stopApiServer(host, given.timeout);
    if (given.state !== 'stopped') await startApiServer(host, given.etcd_servers);
  },
  remembersState: given => given.state === 'restarted', // The journal records the earlier state, for a resume.
  settleMs: given => given.timeout * 1000,
});

function changesOf(server: ApiServer, { state }: Params, applied: State | undefined): readonly Change[] {
  const { pid, isEnabled, runsAs } = server;
  const isStopped = pid === undefined && (runsAs === 'systemd unit' || !isEnabled);
  const isStarted = pid !== undefined && isEnabled;
  const isReached =
    state === 'stopped'
      ? isStopped
      : isStarted && (state === 'started' || (applied !== undefined && applied.pid !== pid));
  return isReached
    ? []
    : [{ what: 'API server of Kubernetes', before: pid === undefined ? 'stopped' : 'started', after: state }];
}

/** Returns the edits that a start makes in the manifest of a static pod. */
function manifestChanges(server: ApiServer, { state, etcd_servers }: Params, isLocal: boolean): readonly Change[] {
  const isPutBack = state === 'restarted' || (state === 'started' && !server.isEnabled);
  if (server.runsAs !== 'static pod' || !isPutBack) return [];
  if (isLocal) return [startMarkIn(MANIFEST)];
  const [before, after] = [etcdServersOf(server).join(','), etcd_servers.join(',')];
  return after === '' || after === before ? [] : [{ what: `${MANIFEST}: --etcd-servers`, before, after }];
}
