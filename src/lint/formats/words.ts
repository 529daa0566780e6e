import type { Counts } from '../report.ts';

/** For example `3 files checked: 0 errors, 1 warning, 2 ignored`. Counts of suppressed findings and skipped files appear only if they are not zero. */
export function summaryText(files: number, passedOver: number, counts: Counts): string {
  const { errors, warnings, ignored, baselined, notChecked } = counts;
  const more = [
    [notChecked, 'not checked'],
    [ignored, 'ignored'],
    [baselined, 'in the baseline'],
  ] as const;
  const suppressed = more.flatMap(([count, what]) => (count === 0 ? [] : [`${count} ${what}`]));
  const skipped =
    passedOver === 0 ? '' : `; ${counted(passedOver, 'other YAML file')} skipped (--format json lists them)`;
  return `${counted(files, 'file')} checked: ${[counted(errors, 'error'), counted(warnings, 'warning'), ...suppressed].join(', ')}${skipped}`;
}

/** Says that there are more warnings than allowed; undefined if there are not. */
export function excessWarningsText({ warnings, exempt }: Counts, maxWarnings: number | undefined): string | undefined {
  if (maxWarnings === undefined || warnings - exempt <= maxWarnings) return undefined;
  return `too many warnings: ${warnings - exempt}, and the limit is ${maxWarnings}`;
}

/** Says that some warnings do not count for the limit; undefined if all do, or if there is no limit. */
export function exemptWarningsText({ exempt }: Counts, maxWarnings: number | undefined): string | undefined {
  if (maxWarnings === undefined || exempt === 0) return undefined;
  return `the baseline is older than the rules, so the limit leaves out ${counted(exempt, 'warning')} until you run \`quorate lint --write-baseline\``;
}

const counted = (count: number, what: string): string => `${count} ${what}${count === 1 ? '' : 's'}`;
