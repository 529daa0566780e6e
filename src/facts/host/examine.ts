import { Failure, Unreachable } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { rethrowUnlessFailure } from '../../core/limits/or-nothing.ts';
import { valuesWithin } from '../../core/limits/within.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import { platformOf } from '../../platforms/registry.ts';
import type { PartialReport, ReportFact } from './host-facts.ts';
import { examinedPaths, readNodeReport } from './read-node-report.ts';

/** The reason why the login is of no use on a node, and how to fix it. */
export interface LoginProblem {
  readonly why: string;
  readonly fix: string;
  /** True if the login works, but may not read the files of etcd. */
  readonly lacksRights?: true;
  /** True if the login works, but a script fails on the node. */
  readonly isOfScript?: true;
}

/** The report of a node, and the minimum offset of its clock from this machine's. */
export interface TimedNodeReport extends PartialReport {
  readonly clockOffsetMs: number;
}

/** A concurrent examination of several nodes that may still be in progress. */
export interface Examination {
  /** The results of the nodes that have answered so far. */
  readonly found: ReadonlyMap<string, TimedNodeReport>;
  /**
   * The nodes that cannot be reached. A node that is neither here nor in `found` after a few seconds is up but slow.
   */
  readonly unreachable: ReadonlySet<string>;
  /** The nodes on which the user is rejected, may not read etcd's files or cannot run a script. They may well be running. */
  readonly locked: ReadonlyMap<string, LoginProblem>;
  /** Waits at most `limitMs` for the given nodes to answer. */
  wait(nodes: readonly string[], limitMs: number): Promise<void>;
}

/** Without the settings and the data, a report would show them as lost. */
class Unreadable extends Failure {
  constructor(paths: readonly string[]) {
    super('command-failed', `the user may not read ${paths.join(', ')}`);
  }
}

const LOG_IN_AS_ROOT = 'add --become, or log in as root with --user root';

/**
 * Starts examining the nodes concurrently. `takesConnections` checks whether ssh can connect at all, which is known
 * sooner than the reason for a failure.
 */
export function examineNodes(
  probeOf: (node: string) => Probe,
  nodes: readonly string[],
  takesConnections: (node: string) => Promise<boolean>,
): Examination {
  const found = new Map<string, TimedNodeReport>();
  const unreachable = new Set<string>();
  const locked = new Map<string, LoginProblem>();
  const pending = new Map(
    nodes.map(node => {
      const probe = probeOf(node);
      const isAway = (): void => {
        unreachable.add(node);
        probe.clusterCache.unresponsive.add(node);
      };
      const examined = tryToExamine(probe).then(result => {
        if (!(result instanceof Failure)) found.set(node, result);
        else if (result instanceof Unreadable)
          locked.set(node, { why: result.message, fix: LOG_IN_AS_ROOT, lacksRights: true });
        else if (result.code === 'become-failed') locked.set(node, { why: result.message, fix: result.hint ?? '' });
        else if (result.code === 'unknown-state')
          locked.set(node, {
            why: result.message,
            fix: `repair that on ${node}; quorate doctor checks its programs`,
            isOfScript: true,
          });
        else if (!(result instanceof Unreachable) || result.presence === 'busy') return;
        else if (result.presence === 'locked') locked.set(node, { why: result.why, fix: result.hint ?? '' });
        else isAway();
      });
      const answer = takesConnections(node).then(takes =>
        takes || found.has(node) || locked.has(node) ? examined : isAway(),
      );
      examined.catch(() => undefined);
      // Avoid an unhandled rejection, because this promise may be awaited later or never.
      answer.catch(() => undefined);
      return [node, answer] as const;
    }),
  );
  const wait = async (awaited: readonly string[], limitMs: number): Promise<void> => {
    const [first] = awaited;
    if (first === undefined) return;
    await valuesWithin(probeOf(first), limitMs, pending, awaited);
  };
  return { found, unreachable, locked, wait };
}

/** Examines one node. Returns undefined if the node cannot be queried, or does not deliver the facts in `needs`. */
export async function examineNode(probe: Probe, ...needs: readonly ReportFact[]): Promise<TimedNodeReport | undefined> {
  const examined = await tryToExamine(probe);
  return examined instanceof Failure || needs.some(fact => examined.unread.includes(fact)) ? undefined : examined;
}

/** Examines one node for a task that cannot do without a fact. Throws a Failure with this code and the cause. */
export async function examineOrFail(probe: Probe, needed: ReportFact, code: Failure['code']): Promise<TimedNodeReport> {
  const examined = await tryToExamine(probe);
  const problem = `${probe.name} does not report how etcd is started`;
  if (examined instanceof Failure) throw new Failure(code, `${problem}: ${examined.message}`, examined.advice);
  if (!examined.unread.includes(needed)) return examined;
  throw new Failure(code, `${problem}: it did not deliver its ${needed} in time`, {
    note: `check the load and the disks of ${probe.name}, and try again`,
  });
}

async function tryToExamine(probe: Probe): Promise<TimedNodeReport | Failure> {
  try {
    const settings = await readSettings(probe);
    const askedMs = probe.clock.now();
    const output = await platformOf(probe.cluster).examine(probe, examinedPaths(settings));
    const { report, unread = [] } = readNodeReport(output, settings) ?? {};
    if (!report) return new Failure('command-failed', 'the output of the examination is truncated');
    if (report.data.isDenied) return new Unreadable([report.data.directory]);
    const files = settings.unreadable.filter(path => !path.startsWith('/proc/'));
    if (files.length > 0) return new Unreadable(files);
    // The node read its clock between the request and the response, so only a time outside that interval is certainly
    // wrong.
    const { clockMs } = report;
    const clockOffsetMs = Math.min(0, clockMs - askedMs) + Math.max(0, clockMs - probe.clock.now());
    return { report, unread, clockOffsetMs };
  } catch (error) {
    rethrowUnlessFailure(error);
    return error;
  }
}
