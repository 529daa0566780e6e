// Detects faults that affect only the currently running process of a member.

import { offer } from '../../../core/commands/choice.ts';
import { onNode } from '../../../core/manual-steps.ts';
import { isBroken } from '../../../etcd/client/paths/follow.ts';
import { tcpUrlsIn } from '../../../etcd/model/restart/listen-clash.ts';
import { RESERVED_FILES } from '../../../etcd/model/restart/obstacles.ts';
import { listensAt } from '../../../facts/host/listeners.ts';
import { etcdCommands, type SiteInputs } from '../../commands.ts';
import type { Finding } from '../../finding.ts';
import { explainPath, type PathFault } from '../../paths/explain.ts';
import type { PlacedMember } from '../../situation.ts';
import { certificateObstacles } from '../certificates.ts';
import type { ClusterEvidence, ExaminedNode } from '../check.ts';
import { pendingSettings } from './next-start.ts';

/** Returns a finding if the settings on disk were repaired, but the running process still has the old ones. */
export function pendingRestart(
  member: PlacedMember,
  node: ExaminedNode,
  evidence: ClusterEvidence,
): Finding | undefined {
  const { cluster, paths = [], site } = evidence;
  const pending = pendingSettings(node);
  if (pending.length === 0 || node.nextStart?.obstacles.length || certificateObstacles(node, evidence).length > 0)
    return undefined;
  const broken = paths.filter(path => path.memberId === member.id && isBroken(path) && path.end !== 'answer');
  const layers = broken.map(path => explainPath(path, node, evidence).layer);
  const isHealthy = member.health === 'healthy';
  const mayHelp = layers.length > 0 ? !layers.some(isOutsideEtcd) : cluster.linearizable && !isHealthy;
  if (!mayHelp) return undefined;
  // The playbook for a serving member restarts the unit as systemd has loaded it.
  if (isHealthy && node.report.unit.needsReload) return pendingReload(node);
  return {
    kind: 'restart-pending',
    text: `etcd on ${node.name} still runs with its former settings; a restart gives it ${pending.slice(0, 4).join(', ')}`,
    command:
      isHealthy && cluster.linearizable
        ? { playbook: 'rolling-restart', inputs: { nodes: node.name } }
        : restartCommand(node, site),
  };
}

export const pendingReload = (node: ExaminedNode): Finding => ({
  kind: 'reload-pending',
  text: `systemd on ${node.name} has not read the changed unit of etcd yet`,
  command: onNode(node, 'systemctl daemon-reload'),
});

/** True if the unit's process is a script that has not launched etcd yet. */
export function isBeforeEtcd({ report: { unit, host, settings, listeners } }: ExaminedNode): boolean {
  if (!unit.hasProcess || host?.startScript === undefined || host.running || host.containerLauncher) return false;
  // The script may have launched etcd under another name.
  const [url] = tcpUrlsIn(settings.get('listen-peer-urls'));
  return !listensAt(listeners, Number(url?.port ?? 2380));
}

const isOutsideEtcd = (layer: PathFault['layer']): boolean => ['connection', 'name', 'source'].includes(layer);

export function restartCommand(node: ExaminedNode, site: SiteInputs): string {
  const { needsReload, state } = node.report.unit;
  const { restart, forgetFailures } = etcdCommands(site);
  const commands = [needsReload && 'systemctl daemon-reload', state === 'failed' && forgetFailures, restart];
  return onNode(node, commands.filter(Boolean).join('; '));
}

/** Returns a finding if another program has the port of the member's client URL, and etcdctl gets no answer through it. */
export function proxyInFront({ clientUrls }: PlacedMember, node: ExaminedNode): Finding | undefined {
  const { host, listeners } = node.report;
  const listening = host?.running?.values.get('listen-client-urls')?.value;
  const ports = tcpUrlsIn(listening).map(({ port }) => port);
  const advertised = tcpUrlsIn(clientUrls.join(','));
  const [url] = advertised;
  if (!url || ports.length === 0 || advertised.some(({ port }) => ports.includes(port))) return undefined;
  const isOwn = [...(host?.running?.values ?? [])].some(
    ([flag, { value }]) => flag.startsWith('listen-') && tcpUrlsIn(value).some(({ port }) => port === url.port),
  );
  if (isOwn || !listensAt(listeners, Number(url.port), url.hostname)) return undefined;
  return {
    kind: 'clients-blocked',
    text: `etcd on ${node.name} listens at ${listening}, and another program has its client URL, ${url.origin}, where etcdctl gets no answer`,
    note: 'A proxy must pass gRPC on, which needs HTTP/2 or plain TCP. Correct it, or stop it before etcd is restarted with that port',
    choices: [offer('To see the program', onNode(node, `ss -ltnp sport = :${url.port}`))],
  };
}

/** Returns a finding if etcd has run out of file descriptors and accepts no more clients. */
export function outOfFiles(node: ExaminedNode): Finding | undefined {
  const { openFiles = 0, openFilesLimit = Number.NaN } = node.nextStart?.facts ?? {};
  if (!(openFiles >= openFilesLimit - RESERVED_FILES)) return undefined;
  return {
    kind: 'limit-reached',
    text: `etcd on ${node.name} is out of file descriptors: ${openFiles} are open, its limit is ${openFilesLimit}, and it reserves ${RESERVED_FILES}`,
    choices: [
      offer(
        'Raise the limit (LimitNOFILE) and restart etcd, or stop the client that holds the connections',
        onNode(node, 'ss -tnp'),
      ),
    ],
  };
}
