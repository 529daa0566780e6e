import type { ModuleFinding } from '../../core/module.ts';
import type { Condition, Parameter, ParameterRules } from './bridge.ts';

type Rules = ParameterRules & { readonly parameters: Readonly<Record<string, Parameter>> };

/** Reports mutually exclusive parameters that are given together. */
export function exclusionFindings(rules: Rules, params: Readonly<Record<string, unknown>>): readonly ModuleFinding[] {
  return (rules.mutually_exclusive ?? []).flatMap(group => {
    const [first, second] = mainNames(rules, group).filter(name => Object.hasOwn(params, name));
    if (second === undefined) return [];
    return [{ at: [second], severity: 'error', message: `\`${first}\` and \`${second}\` cannot be used together` }];
  });
}

/** Describes missing parameters that other parameters require, such as "needs `src` if `state` is `mounted`". */
export function missingFor(rules: Rules, given: ReadonlyMap<string, unknown>): readonly string[] {
  const isGiven = (name: string) => given.has(name);
  const together = (rules.required_together ?? []).flatMap(group => {
    const names = mainNames(rules, group);
    const missing = names.filter(name => !isGiven(name));
    const present = names.find(isGiven);
    return present === undefined || missing.length === 0 ? [] : [`needs ${listed(missing, 'and')} with \`${present}\``];
  });
  const oneOf = (rules.required_one_of ?? []).flatMap(group => {
    const names = mainNames(rules, group);
    return names.some(isGiven) ? [] : [`needs ${listed(names, 'or')}`];
  });
  const conditional = (rules.required_if ?? [])
    .filter(condition => applies(condition, given))
    .flatMap(condition => {
      const names = mainNames(rules, condition.needs);
      const missing = names.filter(name => !isGiven(name));
      if (missing.length === 0 || (condition.any && missing.length < names.length)) return [];
      const needed = listed(missing, condition.any ? 'or' : 'and');
      return [`needs ${needed} if \`${condition.name}\` is \`${condition.value}\``];
    });
  return [...together, ...oneOf, ...conditional];
}

function applies({ name, value, usual }: Condition, given: ReadonlyMap<string, unknown>): boolean {
  return given.has(name) ? given.get(name) === value : usual;
}

/** Resolves parameter aliases, which a module's rules may use, to their main names. */
function mainNames({ parameters }: Rules, names: readonly string[]): readonly string[] {
  const main = (name: string) =>
    Object.keys(parameters).find(key => key === name || parameters[key]?.aliases?.includes(name)) ?? name;
  return names.map(main);
}

function listed(names: readonly string[], last: 'and' | 'or'): string {
  const quoted = names.map(name => `\`${name}\``);
  return [quoted.slice(0, -1).join(', '), ...quoted.slice(-1)].filter(Boolean).join(` ${last} `);
}
