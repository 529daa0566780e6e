import type { Probe } from '../../core/host.ts';
import { INPUT_FILE } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { readCommand } from '../../host/read-command.ts';
import type { EtcdRoleSource } from '../manual-steps.ts';
import type { PlatformNodes } from '../platform.ts';
import { nodesWithApiServer } from './control-plane.ts';
import { deviceStatusesQuestion, type EffectiveRole, type Question, winningRole } from './devices.ts';
import { etcdRolePath, LEARNERS_SUFFIX, TRIAL_SUFFIX } from './etcd-role.ts';
import { type CmshOutput, problemIn } from './output.ts';
import { parseTogether, readTogether } from './reading.ts';
import { type RunCmsh, readSiteRoles } from './roles/site-roles.ts';
import { invocation, scriptText } from './script.ts';
import { RELEASE_FILE, versionInRelease, versionQuestion } from './version.ts';

const LIMIT_MS = 5000;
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
  const run: RunCmsh = async commands =>
    (await readOrNothing(head, invocation(INPUT_FILE, cmsh), scriptText(commands))) ?? NO_ANSWER;
  const ask = async <T>({ commands, parse }: Question<T>): Promise<T | undefined> => {
    const out = await run(commands);
    return problemIn(out) ? undefined : parse(out.stdout);
  };
  const asked = ask(deviceStatusesQuestion);
  // Try the release file first, because that is faster than another cmsh process.
  const versionAsked = readOrNothing(head, ['cat', RELEASE_FILE]).then(
    out => versionInRelease(out?.stdout ?? '') ?? ask(versionQuestion),
  );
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
    const key = JSON.stringify(source);
    const name = names.get(key) ?? ask(clusterQuestion(source));
    names.set(key, name);
    return await name;
  };
  const clusters = sources.map(async ([node, role]): Promise<readonly [string, string][]> => {
    const name = role ? await clusterOf(role) : undefined;
    return name === undefined ? [] : [[node, name]];
  });
  const version = await versionAsked;
  const apiHosts = await nodesWithApiServer(roles ?? new Map(), ask);
  return {
    ...(version === undefined ? {} : { version }),
    statuses: (await asked) ?? new Map(),
    roles: new Map(sources),
    clusters: new Map((await Promise.all(clusters)).flat()),
    apiHosts,
    assignedApiHosts: apiHosts,
  };
}

/** Queries the etcd cluster to which the role of `source` belongs. */
function clusterQuestion(source: EtcdRoleSource): Question<string> {
  const path = etcdRolePath(source);
  return {
    commands: readTogether(path, ['etcdcluster']),
    parse: stdout => parseTogether(path, ['etcdcluster'], stdout)?.get('etcdcluster')?.[0]?.trim() || undefined,
  };
}

async function readOrNothing(head: Probe, argv: readonly string[], input?: string): Promise<CmshOutput | undefined> {
  return await orNothing(
    async () => await head.read(readCommand(argv, { ...(input === undefined ? {} : { input }), timeoutMs: LIMIT_MS })),
  );
}
