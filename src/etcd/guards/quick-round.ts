// Most commands leave etcd as it was. The quick round shows that with few processes, because the new connections that a
// proof must open anyway also carry its questions. It can only confirm: the full examination decides on harm.
import { isDeepStrictEqual } from 'node:util';
import type { ClusterAccess, QuickRound } from '../../core/guard.ts';
import type { Host, Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { within } from '../../core/limits/within.ts';
import { storeIn } from '../../core/survey/cluster-cache.ts';
import { writeThrough } from '../client/change.ts';
import { otherHost } from '../client/client.ts';
import { nodeOf } from '../client/find-member.ts';
import { readLaunch, type Tester, testedSettings, tryConnections } from '../client/paths/connections.ts';
import { isHttp, type OpenFiles, type Path, type Route, requestPages } from '../client/paths/follow.ts';
import { arePagesGood, type Page } from '../client/paths/pages.ts';
import { lastReadingOf } from '../client/read-cluster.ts';
import { databaseIn } from '../client/stored-database.ts';
import type { Cluster, Member, ObservedMember } from '../model/cluster.ts';
import { checkOf } from './examine.ts';
import { viewOf } from './view.ts';

/** A member that a command has stopped delays the full examination by no more than this. */
const LIMIT_MS = 3_000;

/** Confirms that the cluster is as it was last read, and that the member on `on` works. Returns undefined if in doubt. */
export async function quickRound(host: Host, access: ClusterAccess, on: string): Promise<QuickRound | undefined> {
  const last = lastReadingOf(host, access);
  if (!last?.cluster.members.every(member => canAnswer(host, member)) || last.cluster.alarms.length > 0)
    return undefined;
  const { cluster, client } = last;
  const touched = cluster.members.find(member => nodeOf(host, member) === on);
  const settingsBefore = storeIn(host.clusterCache, testedSettings).get(on);
  if (!touched || !settingsBefore?.running) return undefined;
  const { dataDir, walDir } = settingsBefore.running;
  const etcd = { pid: settingsBefore.conditions?.pid ?? 0, database: databaseIn(dataDir), walDir };

  let comingRestarts: QuickRound['comingRestarts'];
  const tester: Tester = {
    settingsOf: async from => (from.name === on ? settingsBefore : await readLaunch(from)),
    async follow(from, routes) {
      const found = await checkRoutes(from, routes, { cluster, touched, etcd: from.name === on ? etcd : undefined });
      comingRestarts ??= found.comingRestarts;
      return found.paths;
    },
  };
  const round = Promise.all([
    tryConnections(host, last, access, [on], tester),
    orNothing(() => writeThrough(host, client, touched)),
    readLaunch(otherHost(host, on)),
  ]);
  const [connections, written, settings] = (await within(host, LIMIT_MS, round)) ?? [];
  if (!connections?.every(({ result }) => result === 'passed') || written?.kind !== 'done') return undefined;
  // The settings include the ID of the process, so they also show a restart.
  if (!isDeepStrictEqual(settings, settingsBefore)) return undefined;
  const checks = [checkOf('serves', on, undefined), ...connections, checkOf('write', on, undefined)];
  return { view: viewOf(cluster), checks, comingRestarts };
}

function canAnswer(probe: Probe, member: ObservedMember): boolean {
  const { role, health, peerUrls, clientUrls } = member;
  const hasPages = [...peerUrls, ...clientUrls].every(isHttp);
  return role === 'voter' && health === 'healthy' && hasPages && nodeOf(probe, member) !== undefined;
}

interface Round {
  readonly cluster: Cluster;
  readonly touched: Member;
  /** Set on the host of the touched member. */
  readonly etcd: OpenFiles | undefined;
}

/**
 * Follows the routes of one host. A path counts as open only if the member at its end gives the expected answers, and
 * the touched member at its beginning still has its files.
 */
async function checkRoutes(
  from: Probe,
  routes: readonly Route[],
  { cluster, touched, etcd }: Round,
): Promise<{ readonly paths: readonly Path[] } & Pick<QuickRound, 'comingRestarts'>> {
  const requests = routes.map(route => ({ ...route, pages: pagesFor(route, touched) }));
  const { texts, areFilesIntact, comingRestarts } = await requestPages(from, requests, etcd);
  const paths = requests.map(({ pages, ...route }, i): Path => {
    const isGood =
      (!etcd || areFilesIntact) && arePagesGood(pages, texts[i] ?? '', { cluster, memberId: route.memberId });
    return { ...route, from: from.name, end: isGood ? 'open' : 'unknown', message: '' };
  });
  return { paths, comingRestarts };
}

function pagesFor({ user, memberId }: Route, touched: Member): readonly Page[] {
  if (user === 'peer') return ['members'];
  return memberId === touched.id ? ['health', 'debug/vars', 'metrics'] : ['health', 'debug/vars'];
}
