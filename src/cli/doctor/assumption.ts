import type { Probe } from '../../core/host.ts';
import type { CmshOutput } from '../../platforms/bcm/output.ts';
import type { PlatformNodes } from '../../platforms/platform.ts';

/** The site that is examined. */
export interface ExaminedSite {
  /** This machine, which is a head node. */
  readonly head: Probe;
  /** Where cmsh is. */
  readonly cmsh: string;
  /** All nodes that BCM names; none if its list can't be read. */
  readonly nodes: readonly string[];
  readonly bcm: PlatformNodes;
  /** Runs commands that only look, in one process of cmsh. */
  ask(commands: readonly string[]): Promise<CmshOutput>;
}

export interface Answer {
  /** Absent: it can't be told here, for example because the site does not have what it is about. */
  readonly asExpected?: boolean;
  /** The answer, as it was given. */
  readonly said: string;
}

/** Something that quorate assumes of a site with BCM. */
export interface Assumption {
  /** One sentence in the present tense. */
  readonly text: string;
  /** Where it is known from, by the letters of docs/operate/bcm.md. */
  readonly source: 'S' | 'D' | 'C' | 'I';
  check(site: ExaminedSite): Promise<Answer>;
}

/** As text for a report: output, then complaints, then a status other than 0. */
export function shown({ code, stdout, stderr }: CmshOutput): string {
  return [stdout.trim(), stderr.trim(), ...(code === 0 ? [] : [`status ${code}`])].filter(Boolean).join('\n');
}
