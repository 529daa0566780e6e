import { Cancelled } from '../core/failure.ts';
import { countOf } from '../core/units/count-of.ts';
import { type Assumption, checkAssumption, type ExaminedSite } from './assumption.ts';
import { cmshAssumptions } from './cmsh.ts';
import { etcdAssumptions } from './etcd.ts';
import { kubernetesAssumptions } from './kubernetes.ts';
import { nodeAssumptions } from './nodes.ts';
import { programAssumptions } from './programs.ts';
import { provisioningAssumptions, settingsAssumptions } from './provisioning.ts';
import { type CheckedAssumption, verdictOn } from './verdict.ts';

export type Chapter = readonly [title: string, assumptions: readonly Assumption[]];

/** The chapters that only read. */
export const CHAPTERS: readonly Chapter[] = [
  ['cmsh', cmshAssumptions],
  ['etcd', [...etcdAssumptions, ...settingsAssumptions]],
  ['The nodes of the members', nodeAssumptions],
  ['The programs on those nodes', programAssumptions],
  ['Provisioning', provisioningAssumptions],
  ['Kubernetes', kubernetesAssumptions],
];

/** Responses are truncated to this many lines, which is enough to show their format. The transcript has all. */
const MAX_LINES = 12;

export interface Report {
  readonly text: string;
  /** Only the assumptions that do not hold, and the verdict. */
  readonly brief: string;
  /** The number of assumptions that do not hold at this site. */
  readonly unexpected: number;
}

/**
 * Checks the assumptions one at a time, to keep the load on the site low. `heading` holds lines that describe the site.
 */
export async function examineSite(
  site: ExaminedSite,
  heading: readonly string[],
  chapters: readonly Chapter[],
): Promise<Report> {
  const lines = [...heading];
  const wrong: string[] = [];
  const total = chapters.flatMap(([, assumptions]) => assumptions).length;
  const counts = { expected: 0, unexpected: 0, untold: 0 };
  const checked: CheckedAssumption[] = [];
  for (const [title, assumptions] of chapters) {
    lines.push('', title);
    for (const assumption of assumptions) {
      if (site.head.signal.aborted) throw new Cancelled('doctor was interrupted');
      site.head.progress({ text: `checking ${checked.length + 1} of ${total}: ${assumption.text}` });
      const answer = await checkAssumption(assumption, site);
      checked.push({ ...assumption, ...answer });
      const knownVerdict = answer.asExpected ? ('expected' as const) : ('unexpected' as const);
      const verdict = answer.asExpected === undefined ? 'untold' : knownVerdict;
      counts[verdict] += 1;
      lines.push(`${SIGNS[verdict]} ${assumption.text} (${assumption.source})`, ...quoted(answer.said));
      if (verdict === 'unexpected') wrong.push(`${SIGNS[verdict]} ${assumption.text}`, ...quoted(answer.said), '');
    }
  }
  const { expected, unexpected, untold } = counts;
  const summary = [
    `${expected} as expected`,
    `${unexpected} not as expected`,
    ...(untold > 0 ? [`${untold} can't be told here`] : []),
  ];
  const ending = [`${countOf(total, 'assumption')}: ${summary.join(', ')}`, '', ...verdictOn(checked), ''];
  if (wrong.length > 0) wrong.unshift('These assumptions of quorate do not hold here, or could not be checked:');
  return { text: [...lines, '', ...ending].join('\n'), brief: [...wrong, ...ending].join('\n'), unexpected };
}

const SIGNS = { expected: '✔', unexpected: '✖', untold: '?' } as const;

function quoted(said: string): readonly string[] {
  const lines = said.split('\n').filter(line => line.trim() !== '');
  const more = lines.length - MAX_LINES;
  return [...lines.slice(0, MAX_LINES), ...(more > 0 ? [`… ${countOf(more, 'more line')}`] : [])].map(
    line => `    ${line}`,
  );
}

/** Applies `disguise` to what the site has answered. The other lines of a report are quorate's own. */
export const anonymizeOutputs = (text: string, disguise: (text: string) => string): string =>
  text.replace(/(?:^ {4}.*\n)+/gm, answer => `${disguise(answer.slice(0, -1))}\n`);
