// The facts of which the examination of a host consists. A host may deliver only some of them.

import type { ValueOrReason } from '../../etcd/model/value-or-reason.ts';
import { readLog } from './log/node-log.ts';
import type { NodeReport } from './node-report.ts';

/** The fields of a report that belong to each fact, in the order in which a host delivers them. */
const FIELDS = {
  machine: ['clockMs', 'hostName', 'addresses', 'hardwareAddresses', 'isLoopbackDown', 'listeners', 'missingPrograms'],
  settings: ['host', 'settings', 'forcesNewCluster', 'peerFiles', 'foundsAlone'],
  unit: ['unit'],
  data: ['data', 'disk', 'fullDisks'],
  certificates: ['certificate', 'peerCertificate'],
  log: [
    ...(['recentStarts', 'recentFailures', 'recentInterruptions', 'electionAgesMs', 'restartPeriodMs'] as const),
    ...(['signs', 'failedMs', 'lastWords', 'lastFailure', 'lastFailureMs', 'hasRecovered', 'isShuttingDown'] as const),
    ...(['declined', 'complaints', 'repeated', 'peers', 'removed', 'slowRequest', 'blockingRequest'] as const),
    ...(['isBeforeReady', 'portUsers', 'namedPaths', 'changedMs', 'nearbyDatabases'] as const),
  ],
  properties: ['traits', 'mountPoints', 'newestFiles', 'surroundings'],
} as const satisfies Record<string, readonly (keyof NodeReport)[]>;

export type ReportFact = keyof typeof FIELDS;

/** The words for each fact in messages. */
export const REPORT_FACTS: Readonly<Record<ReportFact, string>> = {
  machine: 'the clock and the addresses',
  settings: 'the settings of etcd',
  unit: 'the state of its unit or pod',
  data: 'the data directory',
  certificates: 'the certificates',
  log: 'the log of etcd',
  properties: 'the files and the surroundings',
};

/** A host counts as examined without these facts. */
export const LATER_FACTS: readonly ReportFact[] = ['certificates', 'log', 'properties'];

type ValueOf<Fact extends ReportFact> = Pick<NodeReport, (typeof FIELDS)[Fact][number]>;

export type HostFacts = { readonly [Fact in ReportFact]: ValueOrReason<ValueOf<Fact>> };

/** A report, and the facts that it lacks. Their fields are empty, so nothing may be concluded from them. */
export interface PartialReport {
  readonly report: NodeReport;
  readonly unread: readonly ReportFact[];
}

/** The fields of a report that no fact has. `factsOf` would drop them, so it accepts no report while there is one. */
type MissingInFields = Exclude<keyof NodeReport, (typeof FIELDS)[ReportFact][number]>;
type ListedReport = NodeReport & Readonly<Record<MissingInFields, 'add this field to FIELDS'>>;

/** Splits a report into its facts. `whyUnread` returns the reason for each fact that the host has not delivered. */
export function factsOf(report: ListedReport, whyUnread: (fact: ReportFact) => string | undefined): HostFacts {
  const answer = <Fact extends ReportFact>(fact: Fact): ValueOrReason<ValueOf<Fact>> => {
    const why = whyUnread(fact);
    return why === undefined ? { value: pick(report, FIELDS[fact]) } : { why };
  };
  return {
    machine: answer('machine'),
    settings: answer('settings'),
    unit: answer('unit'),
    data: answer('data'),
    certificates: answer('certificates'),
    log: answer('log'),
    properties: answer('properties'),
  };
}

function pick<Key extends keyof NodeReport>(report: NodeReport, keys: readonly Key[]): Pick<NodeReport, Key> {
  // The compiler cannot follow the keys through `fromEntries`.
  return Object.fromEntries(keys.map(key => [key, report[key]])) as Pick<NodeReport, Key>;
}

/** Combines facts into a report. Returns undefined without the first four, because all others are judged by them. */
export function reportFrom(facts: HostFacts): PartialReport | undefined {
  const { machine, settings, unit, data, certificates, log, properties } = facts;
  if ('why' in machine || 'why' in settings || 'why' in unit || 'why' in data) return undefined;
  const { clockMs } = machine.value;
  const report: NodeReport = {
    ...machine.value,
    ...settings.value,
    ...unit.value,
    ...data.value,
    ...valueOr(certificates, {}),
    ...valueOr(log, { ...readLog(new Map(), clockMs, 0), isBeforeReady: false, changedMs: 0 }),
    ...valueOr(properties, { traits: new Map(), mountPoints: [] }),
  };
  const unread = LATER_FACTS.filter(fact => 'why' in facts[fact]);
  return { report, unread };
}

const valueOr = <T>(answer: ValueOrReason<T>, empty: T): T => ('value' in answer ? answer.value : empty);
