// A survey checks every host that may belong to a cluster for a running etcd and for member data. It then decides which
// of the clusters that it found is the user's.

import type { ClusterAccess } from '../../../core/cluster.ts';
import type { Advice } from '../../../core/commands/advice.ts';
import { seeStatus } from '../../../core/commands/choice.ts';
import { type NextReport, STATUS } from '../../../core/commands/next-command.ts';
import { Failure } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import { valuesWithin } from '../../../core/limits/within.ts';
import type { Store } from '../../../core/survey/cluster-cache.ts';
import { mapIn } from '../../../core/value.ts';
import { cachedRead } from '../../../host/read-cache.ts';
import type { Cluster, Member } from '../../model/cluster.ts';
import { type History, undecidedHistories } from '../../model/histories/decide.ts';
import { describeHistory } from '../../model/histories/describe.ts';
import { type Choice, chooseCluster } from '../../model/survey/choose.ts';
import { describeCandidate, type FoundCluster, groupClusters, storedCluster } from '../../model/survey/clusters.ts';
import type { Installation, SurveyedHost } from '../../model/survey/host.ts';
import { type ValueOrReason, valueIfRead } from '../../model/value-or-reason.ts';
import { type Attempt, type Attempts, askHost, reachableHosts } from '../ask-hosts.ts';
import { type Client, cacheKey, etcdctlHosts, otherHost, readEtcdctl } from '../client.ts';
import { numberIn, parseEtcdJson } from '../json.ts';
import { listMembers } from '../reads.ts';
import { databaseIn, readDatabaseOn } from '../stored-database.ts';
import { readAcceptance, readEarlierReading, readRestores, readSplitHosts } from './evidence.ts';
import { readHistories } from './histories.ts';
import { readInstallation } from './member-data.ts';
import { noteHost } from './placement.ts';

export interface Survey {
  readonly hosts: readonly SurveyedHost[];
  readonly clusters: readonly FoundCluster[];
  readonly choice: Choice;
  /** The clusters that are histories of the same data. It is empty unless there are several. */
  readonly histories: readonly History[];
}

interface SurveyOptions {
  /** The hosts to survey. The default is all hosts that may belong to the cluster. */
  readonly hosts?: readonly string[];
  /** Additional hosts that are known to be unresponsive. They are included in the result without being queried. */
  readonly silentHosts?: readonly string[];
  /** Queries to etcd on these hosts that are already in progress. */
  readonly attempts?: Attempts;
  /** Installations that the caller has just read. They are reused, so that the survey agrees with the caller. */
  readonly installations?: ReadonlyMap<string, Installation>;
}

export async function surveyCluster(probe: Probe, access: ClusterAccess, options: SurveyOptions = {}): Promise<Survey> {
  const names = options.hosts ?? [
    ...new Set([...etcdctlHosts(probe, access), ...(await readSplitHosts(probe, access))]),
  ];
  const answering = await surveyHosts(probe, access, { ...options, hosts: names });
  const hosts = [...answering, ...(options.silentHosts ?? []).map(silentHost)];
  const [earlier, restores, acceptance] = await Promise.all([
    readEarlierReading(probe, access),
    readRestores(probe, access, groupClusters(hosts).length > 1 ? hosts : []),
    readAcceptance(probe, access),
  ]);
  const histories = await readHistories(probe, hosts, { restores, acceptance });
  const ofHistories = histories.map(({ cluster }) => cluster);
  const others = hosts.filter(({ name }) => !ofHistories.some(cluster => cluster.hosts.includes(name)));
  const clusters = [...ofHistories, ...groupClusters(others)];
  const unreadableHosts = hosts.filter(isUnreadable).map(({ name }) => name);
  const choice = chooseCluster(clusters, { earlier, restores, unreadableHosts, histories });
  const areUnrelated = choice.kind === 'chosen' && !ofHistories.includes(choice.cluster);
  const survey = {
    hosts,
    clusters,
    histories: areUnrelated ? [] : histories,
    choice: await withKeysCounted(choice, probe, access),
  };
  for (const foreignCluster of runningForeignClusters(survey))
    noteConflictingHosts(probe, access, foreignCluster.servingHosts);
  return survey;
}

async function withKeysCounted(choice: Choice, probe: Probe, access: ClusterAccess): Promise<Choice> {
  if (choice.kind !== 'undecided') return choice;
  const counted = choice.candidates.map(async cluster => {
    const [host] = cluster.servingHosts;
    const response = host === undefined ? undefined : await askHost(probe, host, access);
    return { ...cluster, keys: response?.kind === 'answers' ? await countKeys(response.client) : undefined };
  });
  return { ...choice, candidates: await Promise.all(counted) };
}

async function countKeys(client: Client): Promise<number | undefined> {
  const out = await orNothing(() => readEtcdctl(client, ['get', '', '--from-key', '--keys-only', '--limit=1']));
  return out?.code === 0 ? numberIn(mapIn(parseEtcdJson(out.stdout)).count) : undefined;
}

/** The hosts of two histories that the run has only saved, and so is expected to leave serving. */
export const savedHosts: Store<Set<string>> = () => new Set();

export function noteConflictingHosts({ clusterCache }: Probe, access: ClusterAccess, hosts: readonly string[]): void {
  const known = clusterCache.rivalHosts.get(cacheKey(access)) ?? [];
  clusterCache.rivalHosts.set(cacheKey(access), new Set([...known, ...hosts]));
}

const isUnreadable = ({ installation, status }: SurveyedHost): boolean => 'why' in installation && 'why' in status;

/** Surveys all hosts in parallel. A host that was unreachable before is queried too, but is not waited for. */
export async function surveyHosts(
  probe: Probe,
  access: ClusterAccess,
  { hosts = etcdctlHosts(probe, access), attempts, installations }: SurveyOptions = {},
): Promise<readonly SurveyedHost[]> {
  const awaited = reachableHosts(probe, hosts);
  // etcd's answer counts even if the files of its host are not read in time.
  const answered = new Map<string, EtcdReadings>();
  const ask = async (host: string): Promise<EtcdReadings> => {
    const response = await (attempts?.get(host) ?? askHost(probe, host, access));
    const answers = { status: statusIn(response), members: await membersListedBy(response) };
    answered.set(host, answers);
    return answers;
  };
  const surveys = new Map(
    hosts.map(host => [host, surveyHost(otherHost(probe, host), ask(host), installations?.get(host))]),
  );
  const found = await valuesWithin(probe, LIMITS.examination.ms, surveys, awaited);
  const inPart = (name: string): SurveyedHost => {
    const value = installations?.get(name);
    return { ...silentHost(name), ...answered.get(name), ...(value && { installation: { value } }) };
  };
  return hosts.map(name => found.get(name) ?? inPart(name));
}

type EtcdReadings = Pick<SurveyedHost, 'status' | 'members'>;

function silentHost(name: string): SurveyedHost {
  const silence = { why: 'it does not answer' };
  return { name, installation: silence, status: silence, members: silence, database: silence };
}

async function surveyHost(host: Probe, pending: Promise<EtcdReadings>, known?: Installation): Promise<SurveyedHost> {
  const [installation, response] = await Promise.all([known ? { value: known } : readInstallation(host), pending]);
  const found = valueIfRead(installation);
  const readsDatabase = found?.data !== undefined && 'why' in response.members;
  const database = readsDatabase ? await readDatabaseOn(host, databaseIn(found.dataDir)) : { why: 'it was not read' };
  const surveyed = { name: host.name, installation, ...response, database };
  noteHost(host, surveyed);
  return surveyed;
}

function statusIn(response: Attempt): SurveyedHost['status'] {
  if (response.kind === 'answers') return { value: response.status };
  return response.kind === 'no-read' && response.status ? { value: response.status } : { why: response.why };
}

async function membersListedBy(response: Attempt): Promise<ValueOrReason<readonly Member[]>> {
  if (response.kind !== 'answers') return { why: response.why };
  const listed = await listMembers(response.client);
  return 'value' in listed ? { value: listed.value.members } : listed;
}

/** Returns the user's cluster, or undefined if none was found or the evidence is inconclusive. */
export const chosenCluster = ({ choice }: Survey): FoundCluster | undefined =>
  choice.kind === 'chosen' ? choice.cluster : undefined;

/** The user's cluster as its databases describe it; undefined if none was chosen, or if no database could be read. */
export function storedClusterIn(survey: Survey): Cluster | undefined {
  const chosen = chosenCluster(survey);
  return chosen && storedCluster(chosen, survey.hosts);
}

/** Reads the members from the database files, for a cluster without quorum. */
export async function readStoredCluster(probe: Probe, access: ClusterAccess): Promise<Cluster | undefined> {
  const survey = () => surveyCluster(probe, access);
  // Without a quorum, the stored members cannot change by themselves.
  return storedClusterIn(await cachedRead(probe, { key: `survey of ${cacheKey(access)}`, topic: 'setup' }, survey));
}

/** Returns the clusters other than the user's that have a running etcd. Leftover data alone are harmless. */
export function runningForeignClusters(survey: Survey): readonly FoundCluster[] {
  return survey.clusters.filter(cluster => cluster !== chosenCluster(survey) && cluster.isRunning);
}

/** Builds the error for the case that several clusters were found and it is unclear which is the user's. */
export function undecidedFailure(candidates: readonly FoundCluster[]): Failure {
  return new Failure('wrong-cluster', describeCandidates(candidates), howToChoose(candidates));
}

/** Builds the error for two histories between which the user has not chosen yet. `status` has both saved before it asks. */
export function twoHistoriesFailure({ histories }: Survey): Failure | undefined {
  const undecided = undecidedHistories(histories);
  if (undecided.length === 0) return undefined;
  return new Failure('wrong-cluster', `the data have two histories: ${undecided.map(describeHistory).join('; ')}`, {
    choices: [seeStatus('To save both, and then choose one')],
  });
}

export function describeCandidates(candidates: readonly FoundCluster[]): string {
  return `nothing shows which of these clusters is the right one: ${candidates.map(describeCandidate).join('; ')}`;
}

export function howToChoose(candidates: readonly FoundCluster[]): Advice {
  return { note: 'choose one by naming one of its hosts', choices: candidates.map(acceptChoice) };
}

export function acceptChoice({ servingHosts, hosts }: FoundCluster): { purpose: string; command: NextReport } {
  const host = servingHosts[0] ?? hosts[0] ?? '';
  return { purpose: `To choose the cluster on ${host}`, command: { ...STATUS, options: ['--accept', host] } };
}
