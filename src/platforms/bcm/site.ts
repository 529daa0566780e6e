import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { readCommand } from '../../host/read-command.ts';
import type { EtcdRoleSource } from '../manual-steps.ts';
import type { PlatformNodes } from '../platform.ts';
import { isInMaintenance, isInstalling, openQuestionsQuery } from './client/installer.ts';
import { nodesWithApiServer } from './control-plane.ts';
import { type CmshQuery, deviceStatusesQuery, type EffectiveRole, winningRole } from './devices.ts';
import { etcdRolePath, LEARNERS_SUFFIX, TRIAL_SUFFIX } from './etcd-role.ts';
import { type CmshOutput, problemIn } from './output.ts';
import { cmshRead } from './read-cmsh.ts';
import { parseTogether, readTogether } from './reading.ts';
import { type RunCmsh, readSiteRoles } from './roles/site-roles.ts';
import { RELEASE_FILE, versionInRelease, versionQuery } from './version.ts';

const NO_ANSWER: CmshOutput = { code: 1, stdout: '', stderr: 'cmsh did not answer' };

/**
 * Reads BCM's view of the nodes, with concurrent cmsh queries on the head node. `cmsh` is the program's path. `known`
 * holds the nodes' roles if they were just read.
 */
export async function readBcmSite(
  head: Probe,
  cmsh: string,
  nodes: readonly string[],
  known?: ReadonlyMap<string, readonly EffectiveRole[]>,
): Promise<PlatformNodes> {
  let isIncomplete = false;
  const run: RunCmsh = async commands => {
    const out = await orNothing(() => head.read(cmshRead(cmsh, commands)));
    isIncomplete ||= out === undefined;
    return out ?? NO_ANSWER;
  };
  const ask = async <T>({ commands, parse }: CmshQuery<T>): Promise<T | undefined> => {
    const out = await run(commands);
    return problemIn(out) ? undefined : parse(out.stdout);
  };
  const asked = ask(deviceStatusesQuery);
  // Try the release file first, because that is faster than another cmsh process.
  const versionAsked = orNothing(() =>
    head.read(readCommand(['cat', RELEASE_FILE], { timeoutMs: LIMITS.read.ms })),
  ).then(out => versionInRelease(out?.stdout ?? '') ?? ask(versionQuery));
  const read = known ?? (await readSiteRoles(run, nodes));
  const roles = typeof read === 'string' ? undefined : read;
  const sources = [...(roles ?? [])].map(([node, all]): [string, EtcdRoleSource | null] => {
    const role = winningRole(all, 'Etcd::Host');
    if (!role) return [node, null];
    const { from, source: name } = role;
    const source = { from, name, isForLearners: name.endsWith(LEARNERS_SUFFIX) };
    return [node, name.endsWith(TRIAL_SUFFIX) ? { ...source, isTrial: true } : source];
  });
  const names = new Map<string, Promise<string | undefined>>();
  const clusterOf = async (source: EtcdRoleSource): Promise<string | undefined> => {
    if (head.clusters.length === 1 && !head.cluster.isAssumed) return head.cluster.name;
    return await names.getOrInsertComputed(JSON.stringify(source), () => ask(clusterQuestion(source)));
  };
  const clusters = sources.map(async ([node, role]): Promise<readonly [string, string][]> => {
    const name = role ? await clusterOf(role) : undefined;
    return name === undefined ? [] : [[node, name]];
  });
  const version = await versionAsked;
  const apiHosts = await nodesWithApiServer(roles ?? new Map(), ask);
  const states = [...((await asked) ?? [])];
  const statuses = new Map(states.map(([node, { status }]) => [node, status]));
  const installing = states.filter(([, state]) => isInstalling(state));
  const asking = installing.length > 0 ? await ask(openQuestionsQuery) : undefined;
  const awaitingConfirmation = asking?.filter(name => installing.some(([node]) => node === name));
  const inMaintenance = installing.flatMap(([node, state]) => (isInMaintenance(state) ? [node] : []));
  return {
    ...(awaitingConfirmation && { awaitingConfirmation }),
    ...(inMaintenance.length > 0 && { inMaintenance }),
    ...(version === undefined ? {} : { version }),
    statuses,
    roles: new Map(sources),
    clusters: new Map((await Promise.all(clusters)).flat()),
    apiHosts,
    assignedApiHosts: apiHosts,
    ...(isIncomplete ? { isIncomplete } : {}),
  };
}

/** Queries the etcd cluster to which the role of `source` belongs. */
function clusterQuestion(source: EtcdRoleSource): CmshQuery<string> {
  const path = etcdRolePath(source);
  return {
    commands: readTogether(path, ['etcdcluster']),
    parse: stdout => parseTogether(path, ['etcdcluster'], stdout)?.get('etcdcluster')?.[0]?.trim() || undefined,
  };
}
