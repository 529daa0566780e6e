import { closestMatch } from 'leven';
import type { ModuleFinding } from '../../core/module.ts';
import { type TObject, type TSchema, Type } from '../../core/schema.ts';
import type { SchemaError, Validate } from '../../core/validate.ts';
import type { Json } from '../../core/value.ts';
import type { ModuleTraits, Parameter, ParameterRules } from './bridge.ts';
import { missingFor } from './parameter-rules.ts';

type Parameters = Readonly<Record<string, Parameter>>;

/**
 * Maps Ansible's types to JSON types. The others, such as `raw` and `dict`, also accept strings that the module parses
 * itself.
 */
const TYPES: Readonly<Record<string, string>> = {
  bool: 'boolean',
  float: 'number',
  int: 'integer',
  path: 'string',
  str: 'string',
};

/** Even undocumented modules have file modes, which YAML parses as numbers. */
const ALWAYS: Parameters = { mode: { type: 'raw' }, directory_mode: { type: 'raw' } };

/** The schema of documented parameters. The module itself checks the rest. */
export function paramsSchema(parameters: Parameters): TObject {
  const known = Object.keys(parameters).length > 0 ? parameters : ALWAYS;
  const properties = Object.entries(known).map(([name, parameter]): [string, TSchema] => {
    const schema = Type.Unsafe<Json>(parameterSchema(name, parameter));
    return [name, parameter.required ? schema : Type.Optional(schema)];
  });
  return Type.Object(Object.fromEntries(properties), { additionalProperties: true });
}

function parameterSchema(name: string, { type = 'str', elements = 'str', choices, aliases }: Parameter): TSchema {
  const allowed = choices?.every(choice => typeof choice === 'string') ? { enum: choices } : {};
  const kind = (of: string) => (TYPES[of] === undefined ? {} : { type: TYPES[of] });
  return {
    ...(type === 'list' ? { type: 'array', items: { ...kind(elements), ...allowed } } : { ...kind(type), ...allowed }),
    ...(aliases ? { 'x-quorate-aliases': aliases } : {}),
    ...(/(?:^|_)mode$/.test(name) && !choices ? { 'x-quorate-mode': true } : {}),
  };
}

/**
 * Returns a validator that reports only definite errors: a missing required parameter, a value that is not allowed, or
 * a misspelt name. Other unknown names may belong to another version of the module. Without `rules`, nothing is
 * required, because Ansible itself adds parameters.
 */
export function paramsValidator(parameters: Parameters, rules: ParameterRules | undefined): Validate {
  const names = Object.keys(parameters);
  return given => {
    if (typeof given !== 'object') return [problem('type', { type: 'object' })];
    const values = new Map(Object.entries(given ?? {}));
    const missing = names.filter(name => rules && parameters[name]?.required && !values.has(name));
    const misspelt = [...values.keys()].filter(name => isMisspelt(name, names));
    return [
      ...missing.map(name => problem('required', { missingProperty: name })),
      ...misspelt.map(name => problem('additionalProperties', { additionalProperty: name })),
      ...(rules ? missingFor({ parameters, ...rules }, values).map(needs) : []),
      ...names.flatMap(name => choiceProblems(name, parameters[name]?.choices, values.get(name))),
      ...names
        .filter(name => !fits(parameters[name]?.type, values.get(name)))
        .map(name => problem('type', { type: parameters[name]?.type }, [name])),
    ];
  };
}

const isMisspelt = (name: string, names: readonly string[]): boolean =>
  !names.includes(name) && closestMatch(name, names, { maxDistance: name.length > 4 ? 2 : 1 }) !== undefined;

/**
 * Reports parameters that the module does not document. They are only warnings, because another version may have them.
 */
export function undocumentedFindings(
  { name, parameters }: Pick<ModuleTraits, 'name' | 'parameters'>,
  given: Readonly<Record<string, unknown>>,
): readonly ModuleFinding[] {
  const names = Object.keys(parameters);
  const unknown = Object.keys(given).filter(one => !names.includes(one) && !isMisspelt(one, names));
  // `package` passes unknown parameters on to the module of the host's package manager.
  if (names.length === 0 || name === 'ansible.builtin.package') return [];
  return unknown.map(one => ({
    at: [one],
    severity: 'warning',
    message: `the documentation of ${name} has no parameter \`${one}\``,
    hint: 'Ansible fails where a module does not have a parameter',
    undocumentedIn: name,
  }));
}

/** Whether Ansible can convert a value to a type. Numbers and the usual booleans are converted already. */
function fits(type: string | undefined, value: unknown): boolean {
  if (value === undefined || value === null) return true;
  switch (type) {
    case 'int':
    case 'float':
      return typeof value !== 'object' && !Number.isNaN(Number(value));
    case 'bool':
      return typeof value === 'boolean';
    case 'dict':
      return !Array.isArray(value);
    default:
      return true;
  }
}

function choiceProblems(name: string, choices: Parameter['choices'], value: unknown): readonly SchemaError[] {
  if (!choices || value === undefined) return [];
  const texts = new Set(choices.map(choice => String(choice).toLowerCase()));
  // As in Ansible, true also stands for `yes`.
  if (texts.has('yes') || texts.has('no')) texts.add('true').add('false');
  const isAllowed = (one: unknown) => texts.has(String(one).toLowerCase());
  if ((Array.isArray(value) ? value : [value]).every(isAllowed)) return [];
  return [problem('enum', { allowedValues: choices }, [name])];
}

const needs = (message: string): SchemaError => ({ path: [], keyword: 'required-by-rule', params: {}, message });

function problem(keyword: string, params: SchemaError['params'], path: readonly string[] = []): SchemaError {
  return { path, keyword, params, message: `does not match the documentation of the module (${keyword})` };
}
