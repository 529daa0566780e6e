import type { Change } from '../../../../core/module.ts';
import { isList, isMap, type Value } from '../../../../core/value.ts';
import { jsonOf } from '../../variables/values.ts';

/**
 * Extracts the changes from the `diff` in an Ansible module's result, which is a map with `before` and `after`, or a
 * list of such maps.
 */
export function changesInDiff(diff: Value | undefined): readonly Change[] {
  if (diff === undefined) return [];
  return (isList(diff) ? diff : [diff]).flatMap(part => {
    if (!isMap(part)) return [];
    const [before, after] = [textOf(part.before), textOf(part.after)];
    if (before === after) return [];
    const what = part.after_header ?? part.before_header;
    return [{ what: typeof what === 'string' ? what : 'its state', texts: { before, after } }];
  });
}

/** Formats one side of a diff. File contents arrive as strings, and attributes as maps. */
function textOf(value: Value | undefined): string {
  if (value === undefined || value === null) return '';
  return typeof value === 'string' ? value : `${JSON.stringify(jsonOf(value), null, 2)}\n`;
}
