import type { BatchSize } from '../../core/plan.ts';
import type { Value } from '../../core/value.ts';
import type { TypedTemplate } from '../templates/template.ts';
import { holdsExpression, isEmpty, type Node } from './document.ts';
import { type Parser, parseTemplate } from './parse-values.ts';

export const serialWanted = 'a number of hosts, a percentage such as "30%", or a list of these';

/** Parses batch sizes such as `2`, `"30%"` or a list of these. Returns undefined for anything else. */
export function batchSizes(value: Value): readonly BatchSize[] | undefined {
  const sizes = (Array.isArray(value) ? value : [value]).map(sizeOf);
  const valid = sizes.filter(size => size !== undefined);
  return valid.length === sizes.length && valid.length > 0 ? valid : undefined;
}

function sizeOf(value: Value): BatchSize | undefined {
  // As in Ansible, zero or a negative number takes all the hosts that are left.
  if (typeof value === 'number' && Number.isInteger(value)) return value > 0 ? { hosts: value } : { percent: 100 };
  if (typeof value === 'string' && /^-?\d+$/.test(value)) return sizeOf(Number(value));
  const [, percent] = typeof value === 'string' ? (/^(\d+(?:\.\d+)?)%$/.exec(value) ?? []) : [];
  return Number(percent) > 0 && Number(percent) <= 100 ? { percent: Number(percent) } : undefined;
}

export function parseSerial(parser: Parser, node: Node, what: string): TypedTemplate | undefined {
  const items = node.kind === 'list' ? node.items : [node];
  const invalid = items.filter(item => !holdsExpression(item) && (item.kind !== 'scalar' || !sizeOf(item.value)));
  for (const item of items.length === 0 ? [node] : invalid)
    parser.unusable(item, what, serialWanted, isValidInAnsible(item));
  return items.length === 0 || invalid.length > 0 ? undefined : parseTemplate(parser, node);
}

/**
 * True for a `serial` value that only Ansible accepts. There, an empty value puts all hosts into one batch, and
 * booleans count as numbers.
 */
function isValidInAnsible(node: Node): boolean {
  return isEmpty(node) || (node.kind === 'scalar' && /^(?:true|false)$/.test(String(node.value)));
}
