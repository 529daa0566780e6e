// docs/reference/findings.md, made from the rules of `quorate status`.
import type { CheckName } from '../src/diagnosis/checks/all.ts';
import { findingKinds, findingReference } from '../src/reference/finding-reference.ts';
import { markdownTable } from './markdown-table.ts';

const PASSES_IF: Readonly<Record<CheckName, string>> = {
  members: 'every voter answers reads, and its unit, disk and data directory are in order',
  restart: 'every voter that serves would start again, also after a reboot',
  settings: 'the members have distinct names and one minor version, and agree in their timeouts and size limits',
  alarms: 'there is none, and the database has room',
  'other-clusters': "no other etcd runs on the cluster's hosts",
  identity: 'the cluster has the same data as before, and its revision has not gone back',
  data: 'all voters have the same hash and, under Kubernetes, no range of keys was deleted',
  leader: 'there is one, and elections are rare',
  links: 'every member can connect to every other',
  clients: "every voter answers at its client URL from another member's host, and every API server reaches a member",
  requests: 'no requests of clients keep failing or being slow, and no member keeps logging an error',
  latency: "disks and peers are within the limits of etcd's own alerts",
  certificates: 'those of members, of `etcdctl`, of the API servers and of kubeadm do not expire soon',
  clocks: 'the nodes agree with this machine',
  membership: 'the number of voters is odd and at least 3, no learner is left over, and no other node runs etcd',
  'api-servers':
    'every Kubernetes API server that uses this cluster is ready, can read its objects, and has an up-to-date list of members',
  backups: 'the newest snapshot matches its checksum and could be restored, and the schedule works if there is one',
  runs: 'no run is under way or unfinished, the lock is in order, and the platform answers',
};

const ABOUT = `Everything that [\`quorate status\`](../status.md) can find, by the kind that it prints in brackets.
\`quorate doc KIND\` shows one of them.`;

const CHECKS = `A check fails if it has a finding, and is incomplete if a fact that it needs could not be read. Without a quorum,
etcd 3.5 and later do not list their members, so the list then comes from the newest database on the hosts, and may be out of date.`;

const GUESSES = `If no rule names the cause of a failure, \`status\` offers one guess. It compares the member's settings, files,
limits and network with those of the other members, and with its own at the last healthy check. While the cluster is healthy,
the firewall and the routes are read only once an hour. The order of firewall rules is not compared, and neither are the rules of
container networks and fail2ban. A change that was made after the trouble was first seen never counts, because it may be the repair.`;

export function findingsPage(notice: string): string {
  return [
    `# Findings\n\n${notice}\n\n${ABOUT}\n`,
    `## Checks\n\n${CHECKS}\n\n${markdownTable(['check', 'passes if'], Object.entries(PASSES_IF))}`,
    `## Possible causes\n\n${GUESSES}\n`,
    ...findingKinds().map(kind => findingReference(kind, `## ${kind}`)),
  ].join('\n');
}
