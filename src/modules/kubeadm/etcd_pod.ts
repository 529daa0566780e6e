import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { type Change, converge } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { isAssumedStopped } from '../../etcd/client/assumed.ts';
import { MANIFEST, STOPPED_MANIFEST } from '../../host/scripts/find-api-server.ts';
import { ETCD_MANIFEST, STOPPED_ETCD_MANIFEST } from '../../host/scripts/static-pod.ts';
import { type DerivedManifest, deriveManifest } from '../../platforms/kubeadm/describe.ts';
import { type Flags, type Manifest, parsePod, settingsOnHost, withFlags } from '../../platforms/kubeadm/manifest.ts';
import { type PodState, readPod } from '../../platforms/kubeadm/read-pod.ts';
import { readApiServer } from '../../platforms/kubernetes/api-server.ts';
import { startMarkIn } from '../../platforms/kubernetes/static-pod.ts';
import { describeFile } from '../common/describe-file.ts';
import { serviceRisk } from '../common/service-risk.ts';
import { joiningFlags, joinParams } from '../etcd/joining-flags.ts';
import { startApiServer } from '../kubernetes/switch-api-server.ts';
import { FLAGS, flagsOf } from './flags-param.ts';
import { checkKubelet, startPod, stopPod, withoutApiServer } from './switch-pod.ts';

const params = closedObject({
  state: Type.Enum(['started', 'stopped', 'restarted'], {
    description:
      '`started` also restarts an etcd that runs with other `options`, or that the kubelet cannot keep running.',
  }),
  ...joinParams,
  options: FLAGS,
  api_server: Type.Boolean({
    default: true,
    description: "Start the node's API server after etcd. Set it to false for a learner, which cannot serve one.",
  }),
  timeout: Type.Number({
    default: 120,
    minimum: 1,
    description: 'Timeout in seconds for a process to stop or to appear.',
  }),
});

const returns = Type.Object({
  running: Type.Boolean({ description: 'Whether etcd has a process.' }),
  manifest: Type.String({ description: 'The path of the manifest; empty if there is none.' }),
});

type Params = Static<typeof params>;

/** The pod's observed state. It is recorded in the journal, so that a resume does not restart etcd a second time. */
interface State {
  readonly host: string;
  readonly pid: number;
  readonly stops: boolean;
  readonly starts: boolean;
  /** True if the start uses a new list of members, which the guard cannot read from the host yet. */
  readonly isJoining: boolean;
  readonly stopsApiServer: boolean;
}

export const etcdPod = converge<typeof params, typeof returns, State>({
  name: 'etcd_pod',
  summary: 'Starts, stops or restarts the static pod of etcd on a control-plane node of kubeadm, and sets its flags.',
  description: [
    `To stop etcd, its log is saved and \`${ETCD_MANIFEST}\` is moved to \`${STOPPED_ETCD_MANIFEST}\`. The node's API server is`,
    'stopped first, and stays stopped until etcd starts: it cannot serve without its member, and the kubelet would wait a minute for it.',
    '',
    'A start changes an annotation in both manifests, which ends the back-off of the kubelet. The plan shows every other line that changes.',
    'With `joins` or `members`, a node without a manifest gets that of another member, with its own name and address.',
    '',
    '`kubeadm upgrade` writes the manifest anew. For `options` to last, also set them with `kubeadm_etcd_options`.',
  ].join('\n'),
  params,
  returns,
  examples: [
    { title: 'Restart a member', yaml: ['- etcd_pod:', '    state: restarted', '  delegate_to: node002'].join('\n') },
  ],
  guarded: true,
  ofHost: true, // The other head node does not share this state.
  async observe(probe, given, applied) {
    const seen = await readPod(probe);
    // In a dry run, treat the pod as stopped if an earlier task would have stopped it.
    const pod = isAssumedStopped(probe, probe.name) ? { ...seen, running: undefined, isEnabled: false } : seen;
    const result = { running: pod.running !== undefined, manifest: pod.manifest?.path ?? '' };
    const { changes, ...steps } =
      given.state === 'stopped' ? await planStop(probe, pod) : await planStart(probe, pod, given, applied);
    const state = { host: probe.name, pid: pod.running?.pid ?? 0, ...steps };
    if (changes.length === 0) return { kind: 'same', state, result };
    if (state.starts || pod.running) await checkKubelet(probe, pod);
    return { kind: 'differs', state, changes };
  },
  risks({ options }, { host, pid, stops, starts, isJoining }) {
    if (stops && (pid > 0 || !starts)) {
      const risk = serviceRisk(starts ? 'restart' : 'stop', [host]);
      return [Object.keys(options).length > 0 ? { ...risk, changesSettings: true } : risk];
    }
    // The start is recorded even without a host, so that a dry run does not wait for its effects.
    return starts ? [{ kind: 'start', hosts: isJoining ? [] : [host] }] : [];
  },
  // The plan names these stops and restarts.
  interrupts({ state, api_server }, host, { stopsApiServer }) {
    const effect = state !== 'stopped' && api_server ? 'restart' : 'stop';
    return stopsApiServer ? [{ of: 'the API server', effect, host }] : [];
  },
  expectedRisks({ state }) {
    if (state !== 'stopped' && state !== 'restarted') return [];
    return [serviceRisk(state === 'stopped' ? 'stop' : 'restart', [])];
  },
  async apply(host, given, { stops, starts }) {
    const manifest = starts ? await wantedManifest(host, await readPod(host), given) : undefined;
    if (stops || starts || given.state === 'stopped')
      await withoutApiServer(host, given.timeout, async () => {
        if (stops) await stopPod(host, given.timeout);
        if (manifest) await startPod(host, manifest.text, given.timeout);
      });
    if (given.state !== 'stopped' && given.api_server) await startApiServer(host);
  },
  byHand(given, { host }, { stops, starts }) {
    const move = (from: string, to: string) => ({ host, command: shellCommand(['mv', from, to]) });
    const stop = [
      move(MANIFEST, STOPPED_MANIFEST),
      { ...move(ETCD_MANIFEST, STOPPED_ETCD_MANIFEST), until: 'etcd has no process' },
    ];
    const edits = given.joins || given.members.length > 0 || Object.keys(given.options).length > 0;
    const edit = edits ? [{ host, command: `editor ${STOPPED_ETCD_MANIFEST}` }] : [];
    return [
      ...(stops ? stop : []),
      ...(starts ? [...edit, move(STOPPED_ETCD_MANIFEST, ETCD_MANIFEST)] : []),
      ...(given.state !== 'stopped' && given.api_server ? [move(STOPPED_MANIFEST, MANIFEST)] : []),
    ];
  },
  remembersState: ({ state }) => state === 'restarted', // The journal records the earlier state, for a resume.
});

type Planned = Omit<State, 'host' | 'pid'> & { readonly changes: readonly Change[] };

const API_SERVER = 'API server of Kubernetes';

async function planStop(probe: Probe, { running, isEnabled }: PodState): Promise<Planned> {
  const stops = isEnabled || running !== undefined;
  const changes: Change[] = [];
  const stopsApiServer = (await readApiServer(probe))?.isEnabled === true;
  if (stopsApiServer) changes.push({ what: API_SERVER, before: 'started', after: 'stopped' });
  if (stops)
    changes.push({ what: 'etcd', before: 'started', after: `stopped, with its manifest in ${STOPPED_ETCD_MANIFEST}` });
  return { stops, starts: false, isJoining: false, stopsApiServer, changes };
}

async function planStart(probe: Probe, pod: PodState, given: Params, applied: State | undefined): Promise<Planned> {
  const { running, isEnabled, manifest } = pod;
  const hasStarted = isEnabled && applied !== undefined && isStartDone(applied, running?.pid);
  const wanted = await wantedManifest(probe, pod, given);
  const isEdited = wanted.text !== manifest?.text;
  const isLeftAlone = given.state === 'started' && isEnabled && running !== undefined;
  const starts = isEdited || !(hasStarted || isLeftAlone);
  const server = await readApiServer(probe);
  const changes: Change[] = [];
  if (isEdited) {
    const comparison = { present: manifest?.text, from: wanted.from, withTexts: probe.diff === true };
    changes.push(...describeFile({ path: ETCD_MANIFEST, text: wanted.text }, comparison));
  }
  if (starts) changes.push(switched('etcd', running !== undefined), startMarkIn(ETCD_MANIFEST));
  if (server && given.api_server && (starts || !server.isEnabled))
    changes.push(switched(API_SERVER, server.pid !== undefined), startMarkIn(MANIFEST));
  if (server?.isEnabled && !given.api_server && starts)
    changes.push({ what: API_SERVER, before: 'started', after: 'stopped' });
  return {
    stops: starts && (isEnabled || running !== undefined),
    starts,
    isJoining: isEdited && listsMembers(given),
    stopsApiServer: starts && server?.isEnabled === true,
    changes,
  };
}

/**
 * True if no start of etcd is outstanding. That includes a resumed change that had only the API server left to start,
 * and an etcd that exited at once, which the task that waits for the member reports.
 */
const isStartDone = ({ starts, pid }: State, pidNow: number | undefined): boolean =>
  !starts || pid === 0 || pid !== pidNow;

const switched = (what: string, isRunning: boolean): Change =>
  isRunning ? { what, before: 'started', after: 'restarted' } : { what, before: 'stopped', after: 'started' };

const listsMembers = ({ joins, members }: Params): boolean => joins || members.length > 0;

/**
 * Returns the desired etcd manifest. The member list matters only for a start without data, so a different list does
 * not cause a running member to restart.
 */
async function wantedManifest(
  probe: Probe,
  pod: PodState,
  given: Params,
): Promise<Manifest & Partial<DerivedManifest>> {
  if (!pod.isControlPlane && !pod.isStandalone) throw notSetUp(probe);
  const manifest = pod.manifest ?? (listsMembers(given) ? await deriveManifest(probe) : undefined);
  const parsed = manifest && parsePod(manifest);
  if (!manifest || !parsed)
    throw new Failure('task-failed', `${ETCD_MANIFEST} on ${probe.name} is ${manifest ? 'malformed' : 'missing'}`, {
      note: 'put it back as it was, or copy that of another member and replace the name and the address',
    });
  const joining: Flags = pod.running
    ? {}
    : await joiningFlags(probe, given, settingsOnHost(parsed.launch, parsed.mounts));
  return { ...manifest, text: withFlags(manifest, { ...flagsOf(given.options), ...joining }) };
}

function notSetUp(probe: Probe): Failure {
  const { name, cluster } = probe;
  if (cluster.platform !== 'kubeadm-external')
    return new Failure('task-failed', `${name} is not a control-plane node`, {
      choices: [
        {
          purpose: 'A node becomes one when it is added to a cluster that has a quorum',
          command: { playbook: 'add-member', inputs: { node: name } },
        },
      ],
    });
  return new Failure('task-failed', `${name} has no manifest of etcd`, {
    note: `give it a kubelet and certificates as in kubeadm's guide "Set up a High Availability etcd Cluster", and put the manifest from \`kubeadm init phase etcd local --dry-run\` at ${STOPPED_ETCD_MANIFEST}, where etcd stays stopped`,
  });
}
