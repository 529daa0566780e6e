import type { Probe } from '../../core/host.ts';
import { otherHost } from '../../etcd/client/client.ts';
import type { CmshOutput } from '../../platforms/bcm/output.ts';
import type { PlatformNodes } from '../../platforms/platform.ts';

export interface ExaminedSite {
  /** This machine, which is a head node. */
  readonly head: Probe;
  /** The path of cmsh. */
  readonly cmsh: string;
  /** All nodes that BCM lists. Empty if the list can't be read. */
  readonly nodes: readonly string[];
  readonly bcm: PlatformNodes;
  /** Runs read-only commands in a single cmsh process. */
  ask(commands: readonly string[]): Promise<CmshOutput>;
}

export interface AssumptionResult {
  /** Whether the assumption holds. Absent if it can't be checked, for example because the site lacks the feature. */
  readonly asExpected?: boolean | undefined;
  /** The site's response, verbatim. */
  readonly said: string;
}

/** Something that quorate assumes of a site with BCM. */
export interface Assumption {
  /** The assumption, as one sentence in the present tense. */
  readonly text: string;
  /** The source of the assumption, as one of the letters defined in docs/develop/cmsh.md. */
  readonly source: 'S' | 'D' | 'C' | 'I';
  check(site: ExaminedSite): Promise<AssumptionResult>;
}

/** Formats a cmsh result for the report: stdout, then stderr, then the exit status unless it is 0. */
export function shown({ code, stdout, stderr }: CmshOutput): string {
  return [stdout.trim(), stderr.trim(), ...(code === 0 ? [] : [`status ${code}`])].filter(Boolean).join('\n');
}

/** Checks each host on which BCM runs etcd, in any cluster. Hosts with an inconclusive result do not count. */
export async function onEachMember(
  site: ExaminedSite,
  check: (host: Probe) => Promise<AssumptionResult>,
): Promise<AssumptionResult> {
  const hosts = [...site.bcm.clusters.keys()];
  if (hosts.length === 0) return { said: 'BCM runs etcd on no node' };
  const answers = await Promise.all(hosts.map(host => check(otherHost(site.head, host))));
  const said = answers.map((answer, index) => `${hosts[index]}: ${answer.said}`).join('\n');
  const verdicts = answers.flatMap(({ asExpected }) => asExpected ?? []);
  return verdicts.length === 0 ? { said } : { asExpected: !verdicts.includes(false), said };
}
