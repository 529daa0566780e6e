import { countOf } from '../../core/units/count-of.ts';
import type { Counts } from '../report.ts';

/**
 * Builds the summary line, such as `3 files checked: 0 errors, 1 warning, 2 ignored`. Counts of suppressed findings and
 * skipped files appear only if they are not zero.
 */
export function summaryText(files: number, passedOver: number, counts: Counts): string {
  const { errors, warnings, ignored, baselined, notChecked } = counts;
  const more = [
    [notChecked, 'not checked'],
    [ignored, 'ignored'],
    [baselined, 'in the baseline'],
  ] as const;
  const suppressed = more.flatMap(([count, what]) => (count === 0 ? [] : [`${count} ${what}`]));
  const skipped =
    passedOver === 0 ? '' : `; ${countOf(passedOver, 'other YAML file')} skipped (--format json lists them)`;
  return `${countOf(files, 'file')} checked: ${[countOf(errors, 'error'), countOf(warnings, 'warning'), ...suppressed].join(', ')}${skipped}`;
}

/** Returns a message if there are more warnings than allowed. */
export function excessWarningsText({ warnings, exempt }: Counts, maxWarnings: number | undefined): string | undefined {
  if (maxWarnings === undefined || warnings - exempt <= maxWarnings) return undefined;
  return `too many warnings: ${warnings - exempt}, and the limit is ${maxWarnings}`;
}

/** Returns a message if there is a warning limit and some warnings are exempt from it. */
export function exemptWarningsText({ exempt }: Counts, maxWarnings: number | undefined): string | undefined {
  if (maxWarnings === undefined || exempt === 0) return undefined;
  return `the baseline is older than the rules, so the limit leaves out ${countOf(exempt, 'warning')} until you run \`quorate lint --write-baseline\``;
}
