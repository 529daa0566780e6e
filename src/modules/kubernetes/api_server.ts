import { Failure } from '../../core/failure.ts';
import type { Host } from '../../core/host.ts';
import { type Change, converge } from '../../core/module.ts';
import { type Static, Type } from '../../core/schema.ts';
import { AGAIN, poll } from '../../host/retry.ts';
import {
  type ApiServer,
  commandsToSwitch,
  etcdServersOf,
  readApiServer,
} from '../../platforms/kubernetes/api-server.ts';
import { runChecked } from '../run-checked.ts';

const params = Type.Object(
  {
    state: Type.Enum(['started', 'stopped', 'restarted'], {
      description: '`restarted` always counts as a change, and starts an API server that does not run.',
    }),
    etcd_servers: Type.Array(Type.String({ pattern: '^https?://[A-Za-z0-9.:\\[\\]-]+$' }), {
      default: [],
      description: 'The client URLs of etcd that a stopped static pod gets before it starts. BCM 9 sets them itself.',
    }),
    timeout: Type.Number({ default: 120, minimum: 1, description: 'Timeout in seconds for it to stop, and to start.' }),
  },
  { additionalProperties: false },
);

const returns = Type.Object({
  running: Type.Boolean(),
  runs_as: Type.String({ description: '`systemd unit` with BCM 9, `static pod` with BCM 10 and 11.' }),
  etcd_servers: Type.Array(Type.String()),
});

type Params = Static<typeof params>;

/** For `remembersState`: what a restart must change. */
interface State {
  readonly pid: number;
}

const POLL_MS = 500;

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
  ofHost: true,
  async observe(probe, given, applied) {
    const server = await readApiServer(probe);
    if (server === undefined)
      return { kind: 'unknown', why: `${probe.name} has neither a unit kube-apiserver nor a static pod of that name` };
    const changes = changesOf(server, given, applied);
    const state = { pid: server.pid ?? 0 };
    if (changes.length > 0) return { kind: 'differs', state, changes };
    const { runsAs: runs_as } = server;
    const result = { running: server.pid !== undefined, runs_as, etcd_servers: [...etcdServersOf(server)] };
    return { kind: 'same', state, result };
  },
  risks: () => [],
  async apply(host, given) {
    if (given.state !== 'started') await stop(host, given);
    if (given.state === 'stopped') return undefined;
    const server = await readApiServer(host);
    for (const command of server ? commandsToSwitch(server, 'started', given.etcd_servers.join(',')) : [])
      await runChecked(host, command);
    return undefined;
  },
  remembersState: given => given.state === 'restarted',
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

/** Waits until it has ended: its manifest must not come back before. */
async function stop(host: Host, { timeout }: Params): Promise<void> {
  const deadlineMs = host.clock.now() + timeout * 1000;
  await poll(host, POLL_MS, async () => {
    const server = await readApiServer(host);
    if (server === undefined) return undefined;
    for (const command of commandsToSwitch(server, 'stopped')) await runChecked(host, command);
    if (server.pid === undefined) return undefined;
    if (host.clock.now() > deadlineMs)
      throw new Failure('timed-out', `the API server on ${host.name} still runs after ${timeout} s`);
    return AGAIN;
  });
}
