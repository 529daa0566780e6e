import type { Span } from '../../core/source.ts';
import { expandRange, isTooLargeRange, MAX_RANGE_LENGTH } from '../../core/units/node-ranges.ts';
import { type Entry, scalarAt } from '../syntax/document.ts';
import type { Findings } from '../syntax/findings.ts';

const NAME = /^[\p{L}\p{N}_.:%-]+$/u;

/** The host names and the optional SSH port given on one line of an inventory. */
export interface NamedHosts {
  readonly names: readonly string[];
  readonly port?: number;
}

/** Expands a host name or range with an optional SSH port. If it is invalid, reports an error and returns no hosts. */
export function hostNames(text: string, span: Span, found: Findings): NamedHosts {
  const [, base = text, digits] = portOf(text);
  const names = expandRange(base);
  if (names?.every(name => NAME.test(name) && !name.startsWith('-'))) {
    return { names, ...(digits === undefined ? {} : { port: Number(digits) }) };
  }
  if (isTooLargeRange(base)) {
    const message = `\`${text}\` stands for more than ${MAX_RANGE_LENGTH} hosts, the limit for one range`;
    found.error('invalid-inventory', span, message, { hint: 'correct its end, or write several ranges' });
    return { names: [] };
  }
  found.error('invalid-inventory', span, `\`${text}\` is neither a host's name nor a range of them`, {
    hint: 'a range is written node[001:003] or node001..node003',
  });
  return { names: [] };
}

/** Converts the port after a host name to an `ansible_port` variable. */
export function portEntry(port: number | undefined, span: Span): readonly Entry[] {
  if (port === undefined) return [];
  return [{ key: 'ansible_port', keySpan: span, value: scalarAt(span, port) }];
}

/** Splits the port off `web:2222` or `[2001:db8::1]:22`. An IPv6 address without brackets has no port. */
function portOf(text: string): readonly (string | undefined)[] {
  const bracketed = /^\[(?=[^:\]]*:[^:\]]*:)([0-9a-fA-F:.%]+)\](?::(\d{1,5}))?$/.exec(text);
  if (bracketed) return bracketed;
  return /^((?:[^:[\]]|\[[^\]]*\])+):(\d{1,5})$/.exec(text) ?? [];
}
