import { resolve } from 'node:path/posix';
import { isDeepStrictEqual } from 'node:util';
import { seeStatus } from '../../core/commands/choice.ts';
import { Cancelled, Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { checkStatus, type StatusCheck, type StatusCheckOptions } from '../../diagnosis/check-status.ts';
import { acceptCluster } from '../../diagnosis/evidence/accept.ts';
import { inBackground } from '../../diagnosis/evidence/in-background.ts';
import { type Memory, readOnly } from '../../diagnosis/evidence/memory.ts';
import { overviewOf } from '../../diagnosis/report.ts';
import { timeOf } from '../../diagnosis/words.ts';
import { describeActiveRun } from '../../history/active-run.ts';
import { changeMemory, readMemory } from '../../history/cluster-memory.ts';
import { readRecords, recentRuns } from '../../history/records.ts';
import { runningRun, stateDirectory } from '../../history/state.ts';
import { LocalStorage } from '../../history/storage/local-storage.ts';
import { withStateIfReadable } from '../../history/storage/state-storage.ts';
import { takesSshConnections } from '../../host/transports/ssh-port.ts';
import { exit, type Io, wantsColour } from '../../io/io.ts';
import { printDiagnostics, printFailure } from '../../io/print-diagnostics.ts';
import { platformOf } from '../../platforms/registry.ts';
import { findCmsh } from '../../project/inventory/hosts.ts';
import { activeHeadElsewhere, adviceOnPassiveHead } from '../../project/inventory/passive-head.ts';
import { withLogin } from '../../project/read-conventions.ts';
import { loadSite, type SiteOptions, type StatusSite, withProbe } from '../../project/site.ts';
import { type Paint, painter } from '../output/text/paint.ts';
import { withVisibleText } from '../output/text/visible-events.ts';
import { type NagiosResult, nagiosReport, nagiosResult, prometheusText } from '../status/monitoring.ts';
import { runAsPlugin } from '../status/plugin.ts';
import { replay, writeRecording } from '../status/recordings.ts';
import { renderOverview, renderStatus, renderVerdict } from '../status/status-report.ts';

export interface StatusOptions extends SiteOptions {
  readonly format?: 'text' | 'json' | 'prometheus' | 'nagios';
  readonly json?: true;
  readonly watch?: true;
  readonly details?: true;
  readonly accept?: true | string;
  /** Additional folders to search for snapshots. */
  readonly snapshotsIn?: readonly string[];
  /** The time limit of the check in seconds. It applies only to the format `nagios`. */
  readonly timeLimit?: number;
  /** The file to which the report and its evidence are written. */
  readonly record?: string;
  readonly anonymize?: true;
  /** A recording to diagnose instead of the cluster. */
  readonly from?: string;
}

type EarlyOutput = Pick<StatusCheckOptions, 'onQuorum' | 'onVerifying'>;

const REDRAW_MS = 2000;
/** Moves the cursor to the top left corner and clears the screen. */
const CLEAR = '\u001b[H\u001b[2J';

/**
 * Implements `quorate status`. Returns 0 if there is no problem, 4 if there is one, and 5 if no host can be asked; the
 * formats for monitoring have their own codes. `watch` refreshes until it is interrupted, and then returns 0.
 */
export async function statusCommand(io: Io, given: StatusOptions): Promise<number> {
  const options = given.json ? { ...given, format: 'json' as const } : given;
  if (options.timeLimit !== undefined && (options.format !== 'nagios' || options.watch)) {
    io.err.write('error: --time-limit is only for one check with --format nagios\n');
    return exit.usage;
  }
  if (options.anonymize && options.record === undefined) {
    io.err.write('error: --anonymize changes only the file that --record FILE writes\n');
    return exit.usage;
  }
  if (options.from !== undefined) return await reportRecording(io, options.from, options);
  if (options.format !== 'nagios' || options.watch) return await reportStatus(io, options);
  return await runAsPlugin(io, options.timeLimit, (limited, over) => reportStatus(limited, options, over));
}

async function reportRecording(io: Io, file: string, options: StatusOptions): Promise<number> {
  const replayed = await replay(io, file);
  if ('why' in replayed) {
    const why = withVisibleText(`${file} cannot be diagnosed: ${replayed.why}`);
    io.err.write(`error: ${why}\n  → give --from a file that quorate status --record FILE has written\n`);
    return options.format === 'nagios' ? print(io, nagiosResult('UNKNOWN', why)) : exit.invalid;
  }
  const { atMs } = replayed.value.recording;
  io.err.write(`quorate: this is the cluster as it was at ${timeOf(atMs)}; run quorate status there before you act\n`);
  return await recordAndShow(io, options, replayed.value, []);
}

/** `hosts` are the names in the inventory. The report is shown even if its recording cannot be written. */
async function recordAndShow(
  io: Io,
  options: StatusOptions,
  shown: Shown,
  hosts: readonly string[],
  begun = '',
): Promise<number> {
  const code = show(io, options, shown, begun);
  try {
    if (options.record !== undefined) await writeRecording(io, options.record, shown, options.anonymize && hosts);
    return code;
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    printFailure(io, error);
    return exit.invalid;
  }
}

async function reportStatus(caller: Io, options: StatusOptions, over?: AbortSignal): Promise<number> {
  const { format = 'text' } = options;
  const withoutReport = (why: string): number =>
    format === 'nagios' ? print(caller, nagiosResult('UNKNOWN', withVisibleText(why))) : exit.invalid;
  const loggedIn = await withLogin(caller, options);
  if (!loggedIn) return withoutReport('the login options cannot be used');
  const stop = AbortSignal.any([loggedIn.catchInterrupts().stop, over].filter(signal => signal !== undefined));
  const storage = new LocalStorage({ clock: caller.clock, signal: stop });
  try {
    const io = await withStateIfReadable(loggedIn, storage);
    const { site, diagnostics } = await loadSite(io, options, stop);
    await printDiagnostics(io, diagnostics);
    if (!site) return withoutReport(diagnostics[0]?.message ?? 'there is no inventory');
    const active = activeHeadElsewhere(site.inventory, diagnostics);
    const accepted = options.accept === undefined ? undefined : await acceptedMemory(io, site, stop, options.accept);
    const siteToRead = accepted ? { ...site, memory: readOnly(async () => accepted) } : site;
    return await withProbe(io, siteToRead, stop, async (probe, connections) => {
      const lookFromHere = async (withState: Io, from: StatusSite, early?: EarlyOutput): Promise<StatusCheck> => {
        const looked = look(withState, probe, { ...from, ...early, accepted, storage }, options);
        return active === undefined ? await looked : await onPassiveHead(looked, active, connections.to(active));
      };
      let begun = '';
      const begin = (text: string): void => {
        if (format !== 'text' || begun !== '') return;
        begun = text;
        io.out.write(begun);
      };
      const early: EarlyOutput = {
        onQuorum: cluster => begin(renderOverview(withVisibleText(overviewOf(cluster)), paintOf(io), columnsOf(io))),
        onVerifying(report, path) {
          begin(renderVerdict(withVisibleText(report), paintOf(io), options.details, columnsOf(io)));
          if (format === 'text') io.err.write(`quorate: verifying ${withVisibleText(path)}, which the plan needs\n`);
        },
      };
      const hosts = [...site.inventory.hosts.keys()];
      const { defaultsProblem } = site;
      if (!options.watch) {
        const looked = await lookFromHere(io, site, early);
        return await recordAndShow(io, options, { ...looked, defaultsProblem }, hosts, begun);
      }
      for (;;) {
        const looked = await lookFromHere(await withStateIfReadable(loggedIn, storage), { ...site, roles: undefined });
        storage.close();
        if (io.out.isTTY && format !== 'json') io.out.write(CLEAR);
        show(io, options, { ...looked, defaultsProblem });
        await io.clock.sleep(REDRAW_MS, stop);
      }
    });
  } catch (error) {
    if (error instanceof Cancelled) return options.watch ? exit.done : exit.interrupted;
    if (!(error instanceof Failure) || !['no-hosts', 'journal-failed'].includes(error.code)) throw error;
    printFailure(loggedIn, error);
    return withoutReport(error.message);
  } finally {
    storage.close();
  }
}

/** Returns the new record of the cluster, with which `--accept` replaces everything recorded so far. */
async function acceptedMemory(io: Io, site: StatusSite, stop: AbortSignal, host: true | string): Promise<Memory> {
  return await withProbe(io, site, stop, probe => acceptCluster(probe, host === true ? undefined : host));
}

async function look(
  io: Io,
  probe: Probe,
  site: StatusSite & EarlyOutput & { readonly accepted: Memory | undefined; readonly storage: LocalStorage },
  options: StatusOptions,
): Promise<StatusCheck> {
  const { inventory, roles, platformProblem, onQuorum, onVerifying } = site;
  const { cluster } = probe;
  const cmsh = platformOf(cluster).traits.has_head_node ? findCmsh(io) : undefined;
  const subject = {
    ...probe.caller,
    cluster,
    inventory: options.inventory,
    hosts: inventory.hosts,
    isHeadNode: cmsh !== undefined,
  };
  const runs = recentRuns(stateDirectory(io));
  const memory = site.accepted ?? (await readMemory(io, subject));
  const furtherFolders = (options.snapshotsIn ?? []).map(folder => resolve(io.cwd, folder));
  const records = inBackground(
    runs.then(found => readRecords(io, { ...subject, furtherFolders, storage: site.storage }, found, memory)),
  );
  const takesConnections = async (name: string): Promise<boolean> => {
    const host = inventory.hosts.get(name);
    return host === undefined || (await takesSshConnections(host, { environment: io.env }));
  };
  const isForMonitoring = options.format === 'nagios' || options.format === 'prometheus';
  const surroundings = {
    inventory,
    roles,
    platformProblem,
    records,
    takesConnections,
    onQuorum,
    onVerifying,
    isForMonitoring,
  };
  const isAskable = platformProblem === undefined && inventory.hosts.values().some(host => host.connection === 'local');
  const isThorough = options.details === true || options.record !== undefined;
  const looked = await checkStatus(probe, { ...surroundings, cmsh: isAskable ? cmsh : undefined }, subject, isThorough);
  // A run or an `--accept` that has changed the record during this check knows better.
  const isCurrent = (stored: Memory): boolean => site.accepted !== undefined || isDeepStrictEqual(stored, memory);
  const mayStore = options.accept !== true || looked.isSettled;
  const isStored =
    mayStore && (await changeMemory(io, subject, stored => (isCurrent(stored) ? looked.memory : undefined)));
  if (options.accept && !isStored)
    throw new Failure(
      'journal-failed',
      'the cluster was not accepted: it has no quorum, or the state directory cannot be written',
      {
        choices: [seeStatus('See what is wrong')],
      },
    );
  return await withActiveRun(io, looked);
}

/** Adds the step of an active run to its finding. That is known only where its journal is, and decides nothing. */
async function withActiveRun(io: Io, looked: StatusCheck): Promise<StatusCheck> {
  const { report } = looked;
  const active = report.causes.find(({ kind }) => kind === 'run-active');
  const holder = active && (await runningRun(stateDirectory(io)));
  if (!holder) return looked;
  const evidence = await describeActiveRun(io, stateDirectory(io), holder);
  const causes = report.causes.map(cause => (cause === active ? { ...cause, evidence } : cause));
  return { ...looked, report: { ...report, causes } };
}

/** Adapts the commands in the report's advice so that they work on this passive head node. */
async function onPassiveHead(
  looking: Promise<StatusCheck>,
  active: string,
  connecting: Promise<unknown>,
): Promise<StatusCheck> {
  const answers = connecting.then(
    () => true,
    () => false,
  );
  const { report, ...rest } = await looking;
  return { ...rest, report: { ...report, advice: adviceOnPassiveHead(report.advice, active, await answers) } };
}

const paintOf = (io: Io): Paint => painter(wantsColour(io.out, io.env));
const columnsOf = ({ out }: Io): number | undefined => (out.isTTY ? out.columns : undefined);

type Shown = Pick<StatusCheck, 'recording' | 'report' | 'failure'> & Pick<StatusSite, 'defaultsProblem'>;

/** Prints the report and returns the exit code. `begun` holds any first lines that were already printed. */
function show(io: Io, options: StatusOptions, shown: Shown, begun = ''): number {
  const { recording, report, failure, defaultsProblem } = shown;
  const { format = 'text', watch, details } = options;
  switch (format) {
    case 'nagios':
      return print(io, nagiosReport(withVisibleText(report), withVisibleText(defaultsProblem)));
    case 'prometheus':
      io.out.write(prometheusText(report, recording.atMs));
      return exit.done;
    case 'json':
      io.out.write(`${JSON.stringify(report, undefined, watch ? undefined : 2)}\n`);
      break;
    case 'text': {
      const text = renderStatus(withVisibleText(report), paintOf(io), details, columnsOf(io), recording.site);
      io.out.write(text.startsWith(begun) ? text.slice(begun.length) : text);
      break;
    }
  }
  if (failure && details) io.err.write(`quorate: ${withVisibleText(failure.message)}\n`);
  if (recording.failure) return recording.failure === 'unreachable' ? exit.unreachable : exit.failed;
  return report.causes.some(({ severity }) => severity === 'error') ? exit.failed : exit.done;
}

function print(io: Io, { line, code }: NagiosResult): number {
  io.out.write(line);
  return code;
}
