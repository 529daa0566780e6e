import { resolve } from 'node:path/posix';
import { isDeepStrictEqual } from 'node:util';
import { withFormerStatusFields } from '../../compatibility/status.ts';
import { commandFor, STATUS } from '../../core/commands/next-command.ts';
import { Cancelled, Failure, Unreachable } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { acceptClusterOn } from '../../diagnosis/evidence/accept.ts';
import { inBackground } from '../../diagnosis/evidence/in-background.ts';
import { acceptedAt, type Memory, readOnly } from '../../diagnosis/evidence/memory.ts';
import type { Surroundings } from '../../diagnosis/evidence/read-situation.ts';
import { type Look, lookAt } from '../../diagnosis/look.ts';
import { overviewOf } from '../../diagnosis/report.ts';
import type { PlacedCluster } from '../../diagnosis/situation.ts';
import { takesSshConnections } from '../../host/transports/ssh-port.ts';
import { directoriesOf, platformOf } from '../../platforms/registry.ts';
import { callerOf } from '../command-line.ts';
import { readMemory, writeMemory } from '../history/cluster-memory.ts';
import { stateDirectory } from '../history/state.ts';
import { exit, type Io, wantsColour } from '../io.ts';
import { findCmsh } from '../load/hosts.ts';
import { activeHeadElsewhere, adviceOnPassiveHead } from '../load/passive-head.ts';
import { withLogin } from '../load/read-conventions.ts';
import { type Paint, painter } from '../output/text/paint.ts';
import { withVisibleText } from '../output/text/visible-events.ts';
import { printDiagnostics, printFailure } from '../print-diagnostics.ts';
import { foldersWithKeys } from '../status/exposed-keys.ts';
import { withoutRepeatedAdvice } from '../status/failed-advice.ts';
import { type NagiosResult, nagiosReport, nagiosResult, prometheusText } from '../status/monitoring.ts';
import { runAsPlugin } from '../status/plugin.ts';
import { foldersGiven, readRecords, recentRuns } from '../status/records.ts';
import { loadSite, type StatusSite, type Wanted, withProbe } from '../status/site.ts';
import { renderOverview, renderStatus } from '../status/status-report.ts';

export interface StatusOptions extends Wanted {
  readonly format?: 'text' | 'json' | 'prometheus' | 'nagios';
  readonly json?: true;
  readonly watch?: true;
  readonly details?: true;
  readonly accept?: true | string;
  /** Additional folders to search for snapshots. */
  readonly snapshotsIn?: readonly string[];
  /** The time limit of the check in seconds. It applies only to the format `nagios`. */
  readonly timeLimit?: number;
}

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
  if (options.format !== 'nagios' || options.watch) return await reportStatus(io, options);
  return await runAsPlugin(io, options.timeLimit, (limited, over) => reportStatus(limited, options, over));
}

async function reportStatus(caller: Io, options: StatusOptions, over?: AbortSignal): Promise<number> {
  const { format = 'text' } = options;
  const withoutReport = (why: string): number =>
    format === 'nagios' ? print(caller, nagiosResult('UNKNOWN', withVisibleText(why))) : exit.invalid;
  const io = await withLogin(caller, options);
  if (!io) return withoutReport('the login options cannot be used');
  const stop = AbortSignal.any([io.catchInterrupts().stop, over].filter(signal => signal !== undefined));
  try {
    const { site, diagnostics } = await loadSite(io, options, stop);
    await printDiagnostics(io, diagnostics);
    if (!site) return withoutReport(diagnostics[0]?.message ?? 'there is no inventory');
    const active = activeHeadElsewhere(site.inventory, diagnostics);
    const accepted = options.accept === undefined ? undefined : await acceptedMemory(io, site, stop, options.accept);
    const siteToRead = accepted ? { ...site, memory: readOnly(async () => accepted) } : site;
    return await withProbe(io, siteToRead, stop, async (probe, connections) => {
      const lookFromHere = async (from: StatusSite, onQuorum?: Surroundings['onQuorum']): Promise<Look> => {
        const looked = look(io, probe, { ...from, onQuorum, accepted }, options);
        return active === undefined ? await looked : await onPassiveHead(looked, active, connections.to(active));
      };
      let begun = '';
      const begin = (cluster: PlacedCluster): void => {
        if (format !== 'text') return;
        begun = renderOverview(withVisibleText(overviewOf(cluster)), paintOf(io), columnsOf(io));
        io.out.write(begun);
      };
      if (!options.watch) return show(io, options, await lookFromHere(site, begin), begun);
      for (;;) {
        const looked = await lookFromHere({ ...site, roles: undefined });
        if (io.out.isTTY && format !== 'json') io.out.write(CLEAR);
        show(io, options, looked);
        await io.clock.sleep(REDRAW_MS, stop);
      }
    });
  } catch (error) {
    if (error instanceof Cancelled) return options.watch ? exit.done : exit.interrupted;
    if (!(error instanceof Failure) || !['no-hosts', 'journal-failed'].includes(error.code)) throw error;
    printFailure(io, error);
    return withoutReport(error.message);
  }
}

/** Returns the new record of the cluster, with which `--accept` replaces everything recorded so far. */
async function acceptedMemory(io: Io, site: StatusSite, stop: AbortSignal, host: true | string): Promise<Memory> {
  if (host === true) return acceptedAt(io.clock.now());
  return await withProbe(io, site, stop, probe => acceptClusterOn(probe, host));
}

async function look(
  io: Io,
  probe: Probe,
  site: StatusSite & Pick<Surroundings, 'onQuorum'> & { readonly accepted: Memory | undefined },
  options: StatusOptions,
): Promise<Look> {
  const { inventory, roles, platformProblem, onQuorum } = site;
  const { cluster } = probe;
  const cmsh = platformOf(cluster).traits.has_head_node ? await findCmsh(io) : undefined;
  const subject = { ...probe.caller, cluster, inventory: options.inventory, isHeadNode: cmsh !== undefined };
  const runs = recentRuns(stateDirectory(io));
  const memory = site.accepted ?? (await readMemory(io, subject));
  const furtherFolders = (options.snapshotsIn ?? []).map(folder => resolve(io.cwd, folder));
  const records = inBackground(runs.then(found => readRecords(io, { ...subject, furtherFolders }, found, memory)));
  const takesConnections = async (name: string): Promise<boolean> => {
    const host = inventory.hosts.get(name);
    return host === undefined || (await takesSshConnections(host, { environment: io.env }));
  };
  const surroundings = { inventory, roles, platformProblem, records, takesConnections, onQuorum };
  const isAskable = platformProblem === undefined && inventory.hosts.values().some(host => host.connection === 'local');
  const looked = await lookAt(probe, { ...surroundings, cmsh: isAskable ? cmsh : undefined }, subject);
  const isNew = looked.memory !== memory || typeof options.accept === 'string';
  // A run or an `--accept` that has changed the record during this check knows better.
  const isOvertaken = !site.accepted && !isDeepStrictEqual(await readMemory(io, subject), memory);
  const isStored = isNew && !isOvertaken && (await writeMemory(io, subject, looked.memory));
  if (options.accept && !isStored)
    throw new Failure(
      'journal-failed',
      'the cluster was not accepted: it has no quorum, or the state directory cannot be written',
      {
        hint: `see what is wrong: ${commandFor(probe, STATUS)}`,
      },
    );
  const exposedKeys = [
    ...(await foldersWithKeys([directoriesOf(cluster).copies_dir, ...foldersGiven(await runs, 'copies_dir')])),
  ];
  return {
    ...looked,
    report: withoutRepeatedAdvice({ ...looked.report, exposedKeys }, (await runs)[0], io.clock.now()),
  };
}

/** Adapts the commands in the report's advice so that they work on this passive head node. */
async function onPassiveHead(looking: Promise<Look>, active: string, connecting: Promise<unknown>): Promise<Look> {
  const answers = connecting.then(
    () => true,
    () => false,
  );
  const { report, ...rest } = await looking;
  return { ...rest, report: { ...report, advice: adviceOnPassiveHead(report.advice, active, await answers) } };
}

const paintOf = (io: Io): Paint => painter(wantsColour(io.out, io.env));
const columnsOf = ({ out }: Io): number | undefined => (out.isTTY ? out.columns : undefined);

/** Prints the report and returns the exit code. `begun` holds any first lines that were already printed. */
function show(io: Io, options: StatusOptions, { report, failure }: Look, begun = ''): number {
  const { format = 'text', watch, details } = options;
  switch (format) {
    case 'nagios':
      return print(io, nagiosReport(withVisibleText(report)));
    case 'prometheus':
      io.out.write(prometheusText(report, io.clock.now()));
      return exit.done;
    case 'json':
      io.out.write(`${JSON.stringify(withFormerStatusFields(report), undefined, watch ? undefined : 2)}\n`);
      break;
    case 'text': {
      const text = renderStatus(withVisibleText(report), paintOf(io), details, columnsOf(io), callerOf(options));
      io.out.write(text.startsWith(begun) ? text.slice(begun.length) : text);
      break;
    }
  }
  if (failure && details) io.err.write(`quorate: ${withVisibleText(failure.message)}\n`);
  if (failure) return failure instanceof Unreachable ? exit.unreachable : exit.failed;
  return report.causes.some(({ severity }) => severity === 'error') ? exit.failed : exit.done;
}

function print(io: Io, { line, code }: NagiosResult): number {
  io.out.write(line);
  return code;
}
