import { Cancelled, messageOf } from '../core/failure.ts';
import type { Probe } from '../core/host.ts';
import { otherHost } from '../etcd/client/client.ts';
import { describeLateRead, LateReads } from '../host/timeouts.ts';
import type { CmshOutput } from '../platforms/bcm/output.ts';
import type { PlatformNodes } from '../platforms/platform.ts';

export interface ExaminedSite {
  /** This machine, which is a head node. */
  readonly head: Probe;
  /** The path of cmsh. */
  readonly cmsh: string;
  /** All nodes that BCM lists. Empty if the list can't be read. */
  readonly nodes: readonly string[];
  readonly bcm: PlatformNodes;
  /** The `backup_dir` of the site's defaults, if they have one. */
  readonly backupDir?: string | undefined;
  /** The reason why the inventory could not be read from BCM, if it could not. */
  readonly whyNoInventory?: string | undefined;
  /** Runs read-only commands in a single cmsh process. */
  ask(commands: readonly string[]): Promise<CmshOutput>;
}

export interface AssumptionResult {
  /** Whether the assumption holds. Absent if it can't be checked, for example because the site lacks the feature. */
  readonly asExpected?: boolean | undefined;
  /** Set if the check itself failed, so that nothing is known. This counts as not expected. */
  readonly isUnread?: boolean;
  /** The site's response, verbatim. */
  readonly said: string;
}

/** The jobs on which `doctor` gives its verdict. Each needs all that those before it need. */
export const JOBS = ['take a snapshot', 'change members', 'reinstall a node'] as const;

/** Something that quorate assumes of a site with BCM. */
export interface Assumption {
  /** The assumption, as one sentence in the present tense. */
  readonly text: string;
  /** The source of the assumption, as one of the letters defined in docs/reference/open-questions.md. */
  readonly source: 'S' | 'D' | 'C' | 'I';
  /** The first of the jobs that cannot be done if the assumption is wrong. */
  readonly neededTo?: (typeof JOBS)[number];
  check(site: ExaminedSite): Promise<AssumptionResult>;
}

/** Formats a cmsh result for the report: stdout, then stderr, then the exit status unless it is 0. */
export function formatCmshOutput({ code, stdout, stderr }: CmshOutput): string {
  return [stdout.trim(), stderr.trim(), ...(code === 0 ? [] : [`status ${code}`])].filter(Boolean).join('\n');
}

/** Checks each host on which BCM runs etcd, in any cluster. Hosts with an inconclusive result do not count. */
export async function onEachMember(
  site: ExaminedSite,
  check: (host: Probe) => Promise<AssumptionResult>,
): Promise<AssumptionResult> {
  const hosts = [...site.bcm.clusters.keys()];
  if (hosts.length === 0) return { said: 'no node with the role Etcd::Host is known' };
  const answers = await Promise.all(hosts.map(host => checkOrExplain(site, () => check(otherHost(site.head, host)))));
  const said = answers.map((answer, index) => `${hosts[index]}: ${answer.said}`).join('\n');
  const verdicts = answers.flatMap(({ asExpected }) => asExpected ?? []);
  const failed = answers.filter(({ asExpected }) => asExpected === false);
  if (failed.length > 0) return { asExpected: false, isUnread: failed.every(({ isUnread }) => isUnread), said };
  return { asExpected: verdicts[0], said };
}

/** Runs a check, and turns an exception into a result with the cause. */
async function checkOrExplain(
  { head }: ExaminedSite,
  check: () => Promise<AssumptionResult>,
): Promise<AssumptionResult> {
  try {
    return await check();
  } catch (error) {
    if (head.signal.aborted) throw new Cancelled('doctor was interrupted');
    return { asExpected: false, isUnread: true, said: `could not be checked: ${messageOf(error)}` };
  }
}

/** Checks an assumption. If one of its reads has timed out, the result says that nothing is known. */
export async function checkAssumption({ check }: Assumption, site: ExaminedSite): Promise<AssumptionResult> {
  const lateReads = new LateReads();
  const result = await checkOrExplain(site, () => check({ ...site, head: lateReads.follow(site.head) }));
  const gaps = new Set(lateReads.all.map(describeLateRead));
  if (site.bcm.isIncomplete && !result.asExpected) gaps.add('cmsh did not describe the nodes in time');
  if (gaps.size === 0 || result.isUnread) return result;
  return { asExpected: false, isUnread: true, said: `could not be checked: ${[...gaps].join('; ')}\n${result.said}` };
}
