// What `--step` shows before a change, and after it.
import { hostname } from 'node:os';
import type { MembershipView } from '../../core/guard.ts';
import type { StepQuestion } from '../../runner/run-deps.ts';
import { commandLines } from '../output/manual-steps.ts';
import { memberRows } from '../output/membership.ts';
import { labelledRows } from '../output/text/columns.ts';
import { oneLine, shownVerdict, titleWithItem, verdictStyle } from '../output/text/format.ts';
import type { Paint } from '../output/text/paint.ts';
import { type Commit, describeAssumptions } from '../report/commits.ts';

export interface StepLayout {
  readonly paint: Paint;
  readonly columns: number;
  readonly allowed: readonly string[] | undefined;
}

type Row = readonly [label: string, text: string];

const PAUSE = 'Writes pause from here on, so the run asks again only when they have resumed.';

export function stepLines(step: StepQuestion, { paint, columns, allowed }: StepLayout): readonly string[] {
  const { where, commands, verdicts, platform, pausesWrites } = step;
  const verdictRows = verdicts.map((verdict): Row => {
    const { kind, reason } = shownVerdict(verdict, allowed);
    return ['verdict', `${paint(verdictStyle[kind], kind)}${reason && `: ${oneLine(reason)}`}`];
  });
  const assumed = describeAssumptions({ risks: verdicts.map(({ risk }) => risk), starts: step.starts });
  const rows: Row[] = [
    ...verdictRows,
    ...(platform === undefined ? [] : [[`expected of ${platform}`, assumed.join('; ')] as const]),
    ...(pausesWrites ? [['', paint('yellow', PAUSE)] as const] : []),
  ];
  const home = commands?.[0]?.host ?? hostname();
  return [
    paint('bold', `Next: ${titleWithItem(where.name, where.within, where.item)}`),
    // The first line repeats the title.
    ...(commands ? commandLines([{ where, steps: commands }], home, paint).slice(1) : []),
    ...labelledRows(rows, columns),
  ];
}

export function reviewLines({ members, platform, commits }: Review, { paint, columns }: StepLayout): readonly string[] {
  const commitRows = commits.flatMap(({ title, logged, differences }): Row[] => [
    [`${platform} did`, `${commits.length > 1 ? `for “${title}”, ` : ''}${logged.join('; ')}`],
    ...differences.map((text): Row => [paint('yellow', 'unexpected'), text]),
  ]);
  const unread: Row = ['members', paint('red', 'they cannot be read')];
  const ofMembers = members === 'unreadable' ? [unread] : members ? memberRows('members', members, paint) : [];
  return labelledRows([...ofMembers, ...commitRows], columns);
}

interface Review {
  readonly members: MembershipView | 'unreadable' | undefined;
  readonly platform: string | undefined;
  /** The commits of which there is news. */
  readonly commits: readonly Commit[];
}
