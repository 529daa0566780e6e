// The file that `quorate status --record` writes, and `--from` reads.
//
// Every fact is stored as an answer: `{ "value": … }`, `{}` if it was read and there is none, or `{ "why": … }`. A fact
// that the file lacks counts as not read, so a later release can add facts without a new version of the format.

import { PLATFORM_NAMES } from '../../core/cluster.ts';
import { isRecord } from '../../core/value.ts';
import type { ValueOrReason } from '../../etcd/model/value-or-reason.ts';
import { factsOf, type HostFacts, REPORT_FACTS, reportFrom } from '../../facts/host/host-facts.ts';
import type { SiteInputs } from '../commands.ts';
import { CLUSTER_FACTS, keysOf, NODE_FACTS } from '../facts.ts';
import type { StatusReport } from '../report-schema.ts';
import type { NodeState, Situation } from '../situation.ts';
import { decode, encode } from './encoding.ts';
import { uncomparedHistories, withoutChoiceByData } from './former-split.ts';

const KIND = 'quorate status';
const FORMAT = 1;

/** A recording of five members under Kubernetes takes less than a twentieth of this. */
export const LARGEST_RECORDING_BYTES = 8 * 1024 * 1024;
const MAX_HOSTS = 100;

/** Everything from which a report follows. */
export interface Recording {
  readonly situation: Situation;
  readonly site: SiteInputs;
  readonly atMs: number;
  /** Set if the members could not be listed, because no host answered or for another reason. */
  readonly failure?: 'unreachable' | 'failed' | undefined;
}

/** Returns the text of the file. The report is included for people, and is not read back. */
export function recordingText(recording: Recording, report: StatusReport, release: string): string {
  const { situation, site, atMs, failure } = recording;
  const cluster = answersOf(situation, keysOf(CLUSTER_FACTS), situation.unread);
  const hosts = situation.nodes.map(hostOf);
  const { inventory, login, cluster: subject } = site;
  const header = { recordingOf: KIND, format: FORMAT, release, atMs, failure };
  return `${encode({ ...header, site: { inventory, login, cluster: subject }, report, cluster, hosts })}\n`;
}

function answersOf<T, Key extends keyof T & string>(source: T, keys: readonly Key[], unread: readonly string[] = []) {
  return Object.fromEntries(keys.filter(key => !unread.includes(key)).map(key => [key, { value: source[key] }]));
}

function hostOf(node: NodeState): object {
  const { name, address, isLocal, isPassiveHead, folder, report, unread = [] } = node;
  const ofReport = report
    ? factsOf(report, fact => (unread.includes(fact) ? 'it was not delivered in time' : undefined))
    : Object.fromEntries(keysOf(REPORT_FACTS).map(fact => [fact, { why: 'the host was not examined' }]));
  return {
    name,
    address,
    isLocal,
    isPassiveHead,
    folder,
    facts: { ...ofReport, ...answersOf(node, keysOf(NODE_FACTS), unread) },
  };
}

type Fields = Readonly<Record<string, unknown>>;

const fieldsIn = (value: unknown): Fields => (isRecord(value) ? value : {});

const isRead = (answer: unknown): boolean => isRecord(answer) && !('why' in answer);

/**
 * Parses a recording. Only its outline is checked here. The values of the facts are taken as they are, so the caller
 * must expect that the diagnosis of a damaged file throws.
 */
export function parseRecording(text: string): ValueOrReason<Recording> {
  let file: Fields;
  try {
    file = fieldsIn(decode(text));
  } catch (error) {
    return { why: error instanceof RangeError ? error.message : 'it is not JSON, or its end is missing' };
  }
  const { recordingOf, format, atMs, hosts, failure } = file;
  if (recordingOf !== KIND) return { why: 'it was not written by quorate status --record' };
  if (format !== FORMAT) return { why: 'its format is that of a later release of quorate' };
  const site = siteIn(fieldsIn(file.site));
  if (!site || typeof atMs !== 'number' || !Array.isArray(hosts)) return { why: 'it lacks its site, time or hosts' };
  if (hosts.length > MAX_HOSTS) return { why: `it has more than ${MAX_HOSTS} hosts` };
  const { values, unread } = valuesIn<Situation>()(fieldsIn(file.cluster), keysOf(CLUSTER_FACTS));
  const nodes = hosts.map(nodeIn);
  const histories = unread.includes('histories')
    ? uncomparedHistories(nodes)
    : values.histories && withoutChoiceByData(values.histories);
  const situation = withoutAdvice({ ...values, spares: values.spares ?? [], nodes, histories, unread });
  return {
    value: { situation, site, atMs, failure: failure === 'unreachable' || failure === 'failed' ? failure : undefined },
  };
}

/** Returns a function that takes the values out of stored answers, and lists the facts that have none. */
const valuesIn =
  <T>() =>
  <Key extends keyof T & string>(answers: Fields, keys: readonly Key[]) => {
    const read = keys.filter(key => isRead(answers[key])).map(key => [key, fieldsIn(answers[key]).value]);
    const values: Partial<Pick<T, Key>> = Object.fromEntries(read);
    return { values, unread: keys.filter(key => !isRead(answers[key])) };
  };

function siteIn({ inventory, login, cluster }: Fields): SiteInputs | undefined {
  const { name, platform: named, isDefault, group } = fieldsIn(cluster);
  const platform = PLATFORM_NAMES.find(one => one === named);
  if (typeof name !== 'string' || platform === undefined) return undefined;
  return {
    inventory: typeof inventory === 'string' ? inventory : undefined,
    login: Array.isArray(login) ? login.map(String) : undefined,
    cluster: { name, platform, isDefault: isDefault === true, group: String(group), access: {} },
  };
}

function nodeIn(stored: unknown): NodeState {
  const { name, address, isLocal, isPassiveHead, folder, facts } = fieldsIn(stored);
  const answers = fieldsIn(facts);
  const ofReport = keysOf(REPORT_FACTS);
  const entries = ofReport.map(fact => [fact, isRead(answers[fact]) ? answers[fact] : { why: 'it is not recorded' }]);
  const hostFacts: HostFacts = Object.fromEntries(entries);
  const examined = reportFrom(hostFacts);
  const { values, unread } = valuesIn<NodeState>()(answers, keysOf(NODE_FACTS));
  const lacking = examined?.unread ?? ofReport.filter(fact => answers[fact] === undefined);
  return {
    ...values,
    name: String(name),
    address: String(address),
    isLocal: isLocal === true || undefined,
    isPassiveHead: isPassiveHead === true || undefined,
    folder: typeof folder === 'string' ? folder : undefined,
    clockOffsetMs: values.clockOffsetMs ?? 0,
    report: examined?.report,
    unread: [...lacking, ...unread],
  };
}

const AT_THE_SITE = 'quorate status  # at the site, where it shows this command';
const REMEDY_AT_THE_SITE = 'run `quorate status` at the site, where it shows the remedy';

/** A file may come from anybody, so its commands and remedies are not passed on. All other advice is built anew. */
function withoutAdvice(situation: Situation): Situation {
  const { disarmCommand, brokenLock, lock, nodes, description } = situation;
  return {
    ...situation,
    nodes: nodes.map(withoutRemedies),
    description: description?.role_hint ? { ...description, role_hint: REMEDY_AT_THE_SITE } : description,
    dumpCommands: undefined,
    disarmCommand: disarmCommand && AT_THE_SITE,
    brokenLock: brokenLock && { ...brokenLock, remove: AT_THE_SITE },
    lock: lock?.remove === undefined ? lock : { ...lock, remove: AT_THE_SITE },
  };
}

function withoutRemedies({ nextStart, loginProblem, ...node }: NodeState): NodeState {
  const fix = REMEDY_AT_THE_SITE;
  const obstacles =
    nextStart?.obstacles.map(({ command: _, ...obstacle }) => ({ ...obstacle, fix, choices: [] })) ?? [];
  return {
    ...node,
    nextStart: nextStart && { ...nextStart, obstacles },
    loginProblem: loginProblem && { ...loginProblem, fix },
  };
}
