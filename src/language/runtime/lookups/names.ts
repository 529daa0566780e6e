import { isList, isMap, type Value } from '../../../core/value.ts';
import { undefinedMessage } from '../access.ts';
import type { Call } from '../call.ts';
import { selectHosts } from '../hosts/host-patterns.ts';
import { Missing } from '../missing.ts';
import { OperandError } from '../operand-error.ts';
import { isFoundIn, type Pattern, readPattern } from '../pattern.ts';
import { kindOf, pythonText } from '../text.ts';
import { flatTerms, type LookupSpec, textTerms } from './lookup.ts';

/** Returns the hosts that match a pattern such as `web:!node003`. */
function hostsOf(call: Call): readonly Value[] {
  const { scope } = call.context;
  const variable = scope.get('groups') ?? null;
  const entries = isMap(variable) ? Object.entries(variable) : [];
  const groups = new Map(
    entries.map(([name, hosts]) => [name, isList(hosts) ? hosts.map(host => pythonText(host)) : []]),
  );
  const inventory = { groups, hosts: new Map([...groups.values()].flat().map(name => [name, { name }])) };
  return selectHosts(textTerms(call), inventory).hosts;
}

const notAName = (term: Value): OperandError =>
  new OperandError(
    `${kindOf(term)} is no name of a variable`,
    undefined,
    `Invalid setting identifier, "${pythonText(term)}" is not a string`,
  );

function patternOf(term: string): Pattern {
  try {
    return readPattern(term);
  } catch (error) {
    if (!(error instanceof OperandError)) throw error;
    const why = error.message.replace(/^.*: /, '').toLowerCase();
    throw new OperandError(error.message, error.hint, `Unable to use "${term}" as a search parameter: ${why}`);
  }
}

/** The lookups that query the variables and hosts of the playbook and the inventory. */
export const nameLookups: readonly LookupSpec[] = [
  {
    name: 'vars',
    summary: 'The value of a variable whose name is computed.',
    example: "lookup('vars', 'port_' ~ role, default=2379)",
    find: call =>
      flatTerms(call).map(term => {
        if (typeof term !== 'string') throw notAName(term);
        const value = call.context.scope.get(term);
        return value === undefined
          ? new Missing(
              () =>
                new OperandError(
                  `\`${term}\` is not defined`,
                  undefined,
                  undefinedMessage(`No variable found with this name: ${term}`),
                ),
            )
          : value;
      }),
  },
  {
    name: 'varnames',
    summary: 'The names of the variables that match a pattern.',
    example: "query('varnames', '^etcd_')",
    find: call => {
      const names = [...(call.context.scope.names?.() ?? [])];
      return flatTerms(call).flatMap(term => {
        if (typeof term !== 'string') throw notAName(term);
        const pattern = patternOf(term);
        return names.filter(name => isFoundIn(name, pattern));
      });
    },
  },
  {
    name: 'inventory_hostnames',
    summary: 'The hosts of a pattern, as `hosts:` takes it.',
    example: "query('inventory_hostnames', 'etcd:!node003')",
    find: hostsOf,
  },
];
