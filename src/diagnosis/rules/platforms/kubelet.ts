// The rules about members that the kubelet runs as static pods.

import { posix } from 'node:path';
import { offer } from '../../../core/commands/choice.ts';
import { onNode } from '../../../core/manual-steps.ts';
import { isLoopbackHost } from '../../../core/survey/loopback.ts';
import { isStarted } from '../../../etcd/model/cluster.ts';
import { tcpUrlsIn } from '../../../etcd/model/restart/listen-clash.ts';
import { ETCD_MANIFEST, URL_ANNOTATION } from '../../../host/scripts/static-pod.ts';
import type { ExaminedNode } from '../../checks/check.ts';
import * as controlPlane from '../../checks/control-plane.ts';
import { diskFull } from '../../checks/obstacles.ts';
import type { Finding, FindingKind } from '../../finding.ts';
import { ageOf } from '../../words.ts';
import { obstacle, serving, stopped } from '../member-rows.ts';
import { type ClusterRule, isDown, type MemberRule, onHost, type Subject } from '../rule.ts';

export const POD_OBSTACLES: readonly MemberRule[] = [
  obstacle({
    id: 'node/runtime-disk',
    finds: { 'disk-full': "A file system of the kubelet, of containerd or of the pods' logs is full." },
    find({ node }) {
      const { fullDisks = [], disk } = node.report;
      return fullDisks.filter(({ mountPoint }) => mountPoint !== disk.mountPoint).map(other => diskFull(node, other));
    },
  }),
  obstacle({
    id: 'node/options/manifest-copy',
    finds: { 'option-wrong': "A copy of etcd's manifest lies in the folder from which the kubelet runs every file." },
    find: ({ node }) =>
      (node.report.unit.copies ?? []).map(copy => controlPlane.manifestCopy('option-wrong', 'etcd', node, copy)),
  }),
];

const ENDED_EARLY =
  'a container got a signal in its first ten minutes, while its manifest and its kubelet stayed the same.';

export const CONTAINER_ENDED = stopped({
  id: 'member/stopped/cause/ended-early',
  finds: { 'etcd-crashes': `The pod does not run, and ${ENDED_EARLY}` },
  needs: ['properties'],
  implies: ['member/stopped/state'],
  find: ({ node }) => endedEarly('etcd-crashes', node),
});

export const POD_THREATS: readonly MemberRule[] = [
  serving({
    id: 'serving/outside-pod',
    finds: { 'outside-unit': 'A unit runs the member on a node on which a static pod is meant to.' },
    needs: ['nextStart'],
    find: ({ node }) => outsidePod(node),
  }),
  serving({
    id: 'serving/unsteady/ended-early',
    finds: { 'etcd-unsteady': `The member serves, but ${ENDED_EARLY}` },
    needs: ['properties'],
    find: ({ node }) => endedEarly('etcd-unsteady', node),
  }),
  serving({
    id: 'serving/annotation',
    check: 'settings',
    finds: {
      'annotation-outdated':
        'The annotation from which kubeadm takes the client URL of a pod has a port on which etcd does not listen.',
    },
    find: outdatedAnnotation,
  }),
];

export const REINSTALLED = onHost({
  id: 'member/reinstalled',
  finds: {
    'data-gone':
      "Neither the member's data nor its manifest are left on its node, as after a reinstallation or `kubeadm reset`.",
  },
  needs: ['log'],
  explains: { rules: ['member', 'node'] },
  applies: subject => isDown(subject) && isStarted(subject.member),
  find: ({ node }) => controlPlane.reinstalledHostFinding(node),
});

export const CONTROL_PLANE_RULES: readonly ClusterRule[] = [
  {
    id: 'control-plane/certificates',
    check: 'certificates',
    finds: {
      'kubernetes-certificate-expired': 'A certificate that kubeadm manages has expired.',
      'kubernetes-certificate-expires': 'A certificate that kubeadm manages expires within 30 days.',
      'kubernetes-authority-expires': 'An authority of Kubernetes expires within 90 days.',
    },
    needs: ['provisions'],
    find: controlPlane.kubernetesCertificates,
  },
  {
    id: 'control-plane/manifest-copy',
    check: 'api-servers',
    finds: {
      'manifest-copied':
        "A copy of the API server's manifest lies in the folder from which the kubelet runs every file.",
    },
    needs: ['provisions'],
    find: controlPlane.apiServerCopies,
  },
  {
    id: 'control-plane/restore-tool',
    check: 'backups',
    finds: {
      'restore-tool-missing': 'Neither a node nor its image of etcd has a program that can restore a snapshot.',
    },
    needs: ['provisions'],
    find: controlPlane.missingRestoreTools,
  },
];

/** Returns a finding if a unit runs the member on a node where a static pod is meant to. */
function outsidePod(node: ExaminedNode): Finding | undefined {
  const groups = node.nextStart?.facts.controlGroups ?? [];
  const unit = groups.map(group => posix.basename(group)).find(name => /^etcd[\w@.-]*\.service$/.test(name));
  if (unit === undefined || !node.report.host?.conditions?.properties.has('image')) return undefined;
  return {
    kind: 'outside-unit',
    text: `the unit ${unit} runs etcd on ${node.name}, so its static pod cannot start, and no playbook can stop it`,
    choices: [
      offer(
        'When the cluster can spare this member, stop that unit, and the kubelet takes over',
        onNode(node, `systemctl disable --now ${unit}`),
      ),
    ],
  };
}

/** The kubelet logs no failed probe by default, so the trace of one is a young container that got a signal. */
function endedEarly(kind: FindingKind, node: ExaminedNode): Finding | undefined {
  const { unit, traits } = node.report;
  if (unit.endedAfterMs === undefined || unit.endedAfterMs < soonestKillMs(traits)) return undefined;
  const probes = [...traits].filter(([trait]) =>
    /^(liveness|startup)Probe\.(exec|httpGet|tcpSocket|grpc|timeout)/.test(trait),
  );
  return {
    kind,
    text: `the container of etcd on ${node.name} was ended after ${ageOf(unit.endedAfterMs)}, although its manifest did not change`,
    evidence: [`on ${node.name}: ${probes.map(probe => probe.join('=')).join(', ') || 'the pod has no probe'}`],
    guess: 'its livenessProbe or startupProbe fails, which the events of the pod would confirm',
    note: 'If somebody stopped it, this ends once it has run twice as long, and in ten minutes at most',
    suspects: 'member',
  };
}

/** Returns how long the kubelet lets a container run at least, even if its probes fail from the start. */
function soonestKillMs(traits: ReadonlyMap<string, string>): number {
  const probes = ['livenessProbe', 'startupProbe'].filter(probe =>
    [...traits.keys()].some(key => key.startsWith(probe)),
  );
  const seconds = probes.map(probe => {
    const field = (name: string, usual: number): number => Number(traits.get(`${probe}.${name}`)) || usual;
    return field('initialDelaySeconds', 0) + (field('failureThreshold', 3) - 1) * field('periodSeconds', 10);
  });
  return seconds.length > 0 ? Math.min(...seconds) * 1000 : 0;
}

/** Only the ports are compared, because the annotation may have an address where the settings have a name. */
function outdatedAnnotation({ member, node: { name, report } }: Subject): Finding | undefined {
  const ports = tcpUrlsIn(report.settings.get('listen-client-urls'))
    .filter(({ hostname }) => !isLoopbackHost(hostname))
    .map(({ port }) => port);
  const [url] = tcpUrlsIn(report.host?.conditions?.annotatedUrls);
  if (!url || ports.length === 0 || ports.includes(url.port)) return undefined;
  return {
    kind: 'annotation-outdated',
    text: `kubeadm would look for etcd on ${name} at ${url.origin}, where it does not listen`,
    note: `Set the annotation ${URL_ANNOTATION} in ${ETCD_MANIFEST} on ${name} to ${member.clientUrls.join(',')}. That restarts etcd, so change one node at a time`,
  };
}
