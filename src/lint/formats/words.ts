import type { Counts } from '../report.ts';

/** For example `3 files checked: 0 errors, 1 warning, 2 ignored`. Counts of suppressed findings and skipped files appear only if they are not zero. */
export function summaryText(files: number, passedOver: number, counts: Counts): string {
  const { errors, warnings, ignored, baselined } = counts;
  const more = [
    [ignored, 'ignored'],
    [baselined, 'in the baseline'],
  ] as const;
  const suppressed = more.flatMap(([count, what]) => (count === 0 ? [] : [`${count} ${what}`]));
  const skipped =
    passedOver === 0 ? '' : `; ${counted(passedOver, 'other YAML file')} skipped (--format json lists them)`;
  return `${counted(files, 'file')} checked: ${[counted(errors, 'error'), counted(warnings, 'warning'), ...suppressed].join(', ')}${skipped}`;
}

/** Says that there are more warnings than allowed; undefined if there are not. */
export function excessWarningsText({ warnings }: Counts, maxWarnings: number | undefined): string | undefined {
  if (maxWarnings === undefined || warnings <= maxWarnings) return undefined;
  return `too many warnings: ${warnings}, and the limit is ${maxWarnings}`;
}

const counted = (count: number, what: string): string => `${count} ${what}${count === 1 ? '' : 's'}`;
