import { withFormerStatusFields } from '../../compatibility/status.ts';
import { hasErrors } from '../../core/diagnostic.ts';
import { Cancelled, Failure, Unreachable } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import type { Inventory } from '../../core/inventory.ts';
import { clustersOf, inventoryForCluster } from '../../platforms/clusters.ts';
import { Connections } from '../../runner/connections.ts';
import { probeOf } from '../../runner/host.ts';
import { stateDirectory } from '../history/state.ts';
import { exit, type Io, wantsColour } from '../io.ts';
import { connector } from '../load/connector.ts';
import { loadInventory, type Roles } from '../load/hosts.ts';
import { activeHeadElsewhere, adviceOnPassiveHead } from '../load/passive-head.ts';
import { painter } from '../output/text/paint.ts';
import { withVisibleText } from '../output/text/visible-events.ts';
import { printDiagnostics, printFailure } from '../print-diagnostics.ts';
import { withoutRepeatedAdvice } from '../status/failed-advice.ts';
import { readSituation } from '../status/read-situation.ts';
import { renderStatus, type StatusReport, statusReport } from '../status/status-report.ts';

export interface StatusOptions {
  readonly inventory?: string;
  readonly etcdCluster?: string;
  readonly json?: true;
  readonly watch?: true;
  readonly details?: true;
}

const REDRAW_MS = 2000;
/** Moves the cursor to the top left corner and clears the screen. */
const CLEAR = '\u001b[H\u001b[2J';

/**
 * Implements `quorate status`: shows the members, the most urgent cause, and the next command to type. Returns 0 if
 * there is no problem, 4 if there is one, and 5 if no host can be asked. `watch` refreshes every two seconds until it
 * is interrupted, and then returns 0.
 */
export async function statusCommand(io: Io, options: StatusOptions): Promise<number> {
  const { value: hosts, diagnostics, roles } = await loadInventory(io, options.inventory);
  await printDiagnostics(io, diagnostics);
  if (!hosts || hasErrors(diagnostics)) return exit.invalid;
  const inventory = inventoryForCluster(hosts, options.etcdCluster);
  const clusters = clustersOf(inventory, { name: options.etcdCluster });
  const run = `status-${io.random(4)}`;
  const connections = new Connections({ inventory, clusters }, 'status', connector(io, run));
  const { stop } = io.catchInterrupts();
  // Any host works: from it, the readers reach the etcd hosts.
  const from = [...(inventory.groups.get('etcd') ?? []), ...inventory.hosts.keys()][0] ?? '';
  const active = activeHeadElsewhere(hosts, diagnostics);
  const probe = probeOf(from, {
    connections,
    task: 'status',
    signal: stop,
    clock: io.clock,
    check: false,
    assumed: [],
    progress: () => undefined,
  });
  const lookFromHere = async (known?: Roles): Promise<Reported> => {
    const looked = look(io, probe, inventory, options, known);
    return active === undefined ? await looked : await onPassiveHead(looked, active, connections);
  };
  try {
    if (!options.watch) return show(io, options, await lookFromHere(roles));
    for (;;) {
      const looked = await lookFromHere();
      if (io.out.isTTY && !options.json) io.out.write(CLEAR);
      show(io, options, looked);
      await io.clock.sleep(REDRAW_MS, stop);
    }
  } catch (error) {
    if (error instanceof Failure && error.code === 'no-hosts') {
      printFailure(io, error);
      return exit.invalid;
    }
    if (!(error instanceof Cancelled)) throw error;
    return options.watch ? exit.done : exit.interrupted;
  } finally {
    await connections.close();
  }
}

async function look(
  io: Io,
  probe: Probe,
  inventory: Inventory,
  options: StatusOptions,
  roles?: Roles,
): Promise<Reported> {
  const seen = await readSituation(io, probe, inventory, {
    ...(options.etcdCluster === undefined ? {} : { named: options.etcdCluster }),
    ...(roles ? { roles } : {}),
  });
  const { situation, etcdCluster, failure } = seen;
  const site = {
    etcdCluster,
    ...(options.inventory === undefined ? {} : { inventory: options.inventory }),
    ...(situation.overlay === undefined ? {} : { overlay: situation.overlay }),
  };
  const nowMs = io.clock.now();
  const found = statusReport(situation, site, nowMs, seen);
  const report = await withoutRepeatedAdvice(stateDirectory(io), found, nowMs);
  return { report, ...(failure ? { failure } : {}) };
}

/** Changes the advice so that it can be typed on this passive head node. */
async function onPassiveHead(looked: Promise<Reported>, active: string, connections: Connections): Promise<Reported> {
  const answers = connections.to(active).then(
    () => true,
    () => false,
  );
  const { report, ...rest } = await looked;
  return { ...rest, report: { ...report, advice: adviceOnPassiveHead(report.advice, active, await answers) } };
}

/** `failure`: why no host could list the members. */
interface Reported {
  readonly report: StatusReport;
  readonly failure?: Failure;
}

/** Prints the report and returns the exit code. */
function show(io: Io, { json, watch, details }: StatusOptions, { report, failure }: Reported): number {
  if (failure) io.err.write(`quorate: ${withVisibleText(failure.message)}\n`);
  if (json) io.out.write(`${JSON.stringify(withFormerStatusFields(report), undefined, watch ? undefined : 2)}\n`);
  else io.out.write(renderStatus(withVisibleText(report), painter(wantsColour(io.out, io.env)), details));
  if (failure) return failure instanceof Unreachable ? exit.unreachable : exit.failed;
  return report.causes.some(cause => cause.severity === 'error') ? exit.failed : exit.done;
}
