import { seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { Host, Probe } from '../../core/host.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { converge } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { lastLine } from '../../etcd/client/client.ts';
import { dayOf, expiresWithin } from '../../facts/certificate.ts';
import { readCommand } from '../../host/read-command.ts';
import { MANIFEST } from '../../host/scripts/find-api-server.ts';
import { signalArgv } from '../../host/scripts/own-pids.ts';
import { waitUntil } from '../../host/wait.ts';
import { GET_CONFIGURATION, kubectlFor } from '../../platforms/kubeadm/control-plane.ts';
import { askIfReady, readApiServer } from '../../platforms/kubernetes/api-server.ts';
import {
  type Component,
  type ControlPlaneCertificates,
  type ManagedCertificate,
  readControlPlaneCertificates,
} from '../../platforms/kubernetes/certificates.ts';
import { startMarkIn } from '../../platforms/kubernetes/static-pod.ts';
import { runChecked } from '../common/run-checked.ts';
import { checkNoCopies, startApiServer, stopApiServer } from '../kubernetes/switch-api-server.ts';
import { backUpFiles } from './kubeadm_certificates.ts';

const params = closedObject({
  days: Type.Integer({
    default: 30,
    minimum: 0,
    description: 'Renew all if one expires within this number of days.',
  }),
  renew: Type.Boolean({ default: true, description: 'If false, only list those that are due.' }),
  timeout: Type.Number({ default: 300, minimum: 1, description: 'Timeout in seconds for each restart.' }),
});

const returns = Type.Object({
  due: Type.Array(Type.String(), { description: 'The names of the certificates that are still due.' }),
  expires: Type.String({ description: 'The day on which the first certificate expires; empty if there is none.' }),
});

interface State {
  readonly directory: string;
  readonly renewals: readonly ManagedCertificate[];
  readonly restarts: readonly Component[];
}

const LABELS: Readonly<Record<Component, string>> = {
  'kube-apiserver': 'API server of Kubernetes',
  'kube-controller': 'controller manager',
  'kube-scheduler': 'scheduler',
};

/** The ages of files and of processes are both rounded to seconds. */
const ROUNDING_S = 2;

export const controlPlaneCertificates = converge<typeof params, typeof returns, State>({
  name: 'control_plane_certificates',
  summary: "Renews Kubernetes' own certificates on a control-plane node with kubeadm, and restarts what uses them.",
  description: [
    'These are the certificates of the API server, and those in the kubeconfig files that kubeadm manages. The old files are kept as `FILE.~N~`.',
    'A component that has run since before its certificate was written is restarted too. The task ends when kubectl works with `admin.conf`.',
  ].join('\n'),
  params,
  returns,
  examples: [{ title: 'On node002', yaml: '- control_plane_certificates:\n  delegate_to: node002' }],
  guarded: false,
  ofHost: true, // The other head node does not share this state.
  async observe(probe, { days, renew }) {
    const found = await readControlPlaneCertificates(probe);
    const leaves = found.certificates.filter(({ signingKey }) => signingKey !== undefined);
    const due = leaves.filter(one => expiresWithin(one, days, probe.clock.now()));
    const expires = leaves.length > 0 ? dayOf(Math.min(...leaves.map(({ validToMs }) => validToMs))) : '';
    const renewals = due.length > 0 ? leaves : [];
    const users = leaves.filter(one => renewals.includes(one) || isNewerThanItsUser(one, found));
    const restarts = new Set(users.flatMap(({ user }) => user ?? []));
    const server = await readApiServer(probe);
    // An interrupted restart leaves the manifest outside the kubelet's folder.
    if (server?.isEnabled === false) restarts.add('kube-apiserver');
    const state = { directory: found.directory, renewals, restarts: [...restarts] };
    if (!renew || renewals.length + restarts.size === 0)
      return { kind: 'same', state, result: { due: due.map(({ name }) => name), expires } };
    checkNoCopies(probe, server);
    await checkSigningKeys(probe, renewals);
    const changes = [
      ...renewals.map(({ file, validToMs }) => ({
        what: file,
        before: `valid until ${dayOf(validToMs)}`,
        after: 'renewed',
      })),
      ...state.restarts.map(component => ({ what: LABELS[component], after: 'restarted' })),
      ...(restarts.has('kube-apiserver') ? [startMarkIn(MANIFEST)] : []),
    ];
    return { kind: 'differs', state, changes };
  },
  risks: () => [],
  // The plan names these stops and restarts.
  interrupts: (_given, host, { restarts }) =>
    restarts.map(component => ({ of: `the ${LABELS[component]}`, effect: 'restart', host })),
  async apply(host, { timeout }, { directory, renewals, restarts }) {
    await backUpFiles(
      host,
      renewals.flatMap(({ file }) => [file, file.replace(/\.crt$/, '.key')]),
    );
    for (const { name } of renewals) await runChecked(host, renewArgv(name, directory));
    if (restarts.includes('kube-apiserver')) {
      await stopApiServer(host, timeout);
      await startApiServer(host);
    }
    await awaitComponent(host, 'kubectl works', timeout, () => whyKubectlFails(host));
    await restartClients(
      host,
      restarts.filter(component => component !== 'kube-apiserver'),
      timeout,
    );
  },
  byHand: (_given, { host }, { directory, renewals }) =>
    renewals.map(({ name }) => ({ host, command: shellCommand(renewArgv(name, directory)) })),
});

const renewArgv = (name: string, directory: string): readonly string[] => [
  'kubeadm',
  'certs',
  'renew',
  name,
  `--cert-dir=${directory}`,
];

function isNewerThanItsUser({ user, ageS }: ManagedCertificate, { processes }: ControlPlaneCertificates): boolean {
  const running = user && processes.get(user);
  // A file from the future proves nothing about the process.
  return running !== undefined && ageS >= 0 && ageS + ROUNDING_S < running.ageS;
}

/** Without the key, kubeadm would skip the certificate and still report success. */
async function checkSigningKeys(probe: Probe, renewals: readonly ManagedCertificate[]): Promise<void> {
  for (const key of new Set(renewals.flatMap(({ signingKey }) => signingKey ?? []))) {
    if ((await probe.read(readCommand(['test', '-s', key]))).code === 0) continue;
    throw new Failure('task-failed', `${probe.name} has no ${key}, so kubeadm cannot renew the certificates there`, {
      note: 'have your authority sign new ones; `kubeadm certs generate-csr` writes the requests',
    });
  }
}

async function whyKubectlFails(host: Probe): Promise<string | undefined> {
  const server = await readApiServer(host);
  if (server?.pid === undefined || (await askIfReady(host, server)) !== 'ready') return 'the API server is not ready';
  const { code, stderr } = await host.read(
    readCommand([...kubectlFor(server), ...GET_CONFIGURATION], { timeoutMs: 15_000 }),
  );
  return code === 0 ? undefined : lastLine(stderr);
}

/** The kubelet starts a container again that has ended, so these manifests stay in place, and nothing can be left stopped. */
async function restartClients(host: Host, components: readonly Component[], timeoutS: number): Promise<void> {
  const { processes } = await readControlPlaneCertificates(host);
  const running = components.flatMap(component => {
    const pid = processes.get(component)?.pid;
    return pid === undefined ? [] : [{ component, pid }];
  });
  // A signal fails if the process has just ended, which is as good.
  for (const { component, pid } of running) await host.run(signalArgv(component, pid, 'TERM'));
  for (const { component, pid } of running)
    await awaitComponent(host, `the ${LABELS[component]} runs again`, timeoutS, async () => {
      const now = (await readControlPlaneCertificates(host)).processes.get(component);
      return now && now.pid !== pid ? undefined : 'the kubelet has not started it';
    });
}

async function awaitComponent(
  host: Host,
  goal: string,
  timeoutS: number,
  findObstacle: () => Promise<string | undefined>,
): Promise<void> {
  const advice = {
    note: 'the old certificates are kept beside the new ones, as FILE.~N~',
    choices: [seeStatus('To see what is wrong')],
  };
  const failure = (why: string): Failure =>
    new Failure('timed-out', `waited ${timeoutS} s in vain until ${goal} on ${host.name}: ${why}`, advice);
  await waitUntil(host, { everyMs: 1000, timeoutS, goal: `${goal} on ${host.name}`, failure }, findObstacle);
}
