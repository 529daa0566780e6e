import type { Module, ModuleFinding } from '../module.ts';
import { isRecord, type Json, mapIn, parseJson } from '../value.ts';

/**
 * A parameter's schema. It extends JSON Schema with these keywords, to support playbooks written for Ansible:
 * - `x-quorate-aliases`: other names of the parameter.
 * - `x-quorate-ignored`: the parameter is accepted but has no effect. The string describes what is not done.
 * - `x-quorate-same`: the values of an ignored parameter that match what quorate does anyway.
 * - `x-quorate-mode`: file permissions. A number stands for its octal digits.
 * - `x-quorate-path`: a path on the host, which may be relative and begin with `~` (`host-path.ts`).
 * - `x-quorate-beside-playbook`: a path on the machine that runs quorate, resolved against the playbook's folder.
 */
interface ParameterSchema {
  readonly 'x-quorate-aliases'?: readonly string[];
  readonly 'x-quorate-ignored'?: string;
  readonly 'x-quorate-same'?: readonly Json[];
  readonly 'x-quorate-mode'?: boolean;
  readonly 'x-quorate-path'?: boolean;
  readonly 'x-quorate-beside-playbook'?: boolean;
  readonly type?: unknown;
  readonly pattern?: string;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly ParameterSchema[];
  readonly items?: ParameterSchema;
}

/** The keywords that quorate adds to JSON Schema, listed for the schema compiler. */
export const PARAMETER_KEYWORDS = [
  'x-quorate-aliases',
  'x-quorate-ignored',
  'x-quorate-same',
  'x-quorate-mode',
  'x-quorate-path',
  'x-quorate-beside-playbook',
];

/**
 * The internal parameter through which the `package` module receives the `module_defaults` of each package manager
 * module.
 */
export const MANAGER_DEFAULTS = '_defaults_of_managers';

type ModuleParams = Pick<Module, 'params'>;

/** Returns the schema of each parameter of a module. */
export function parametersOf({ params }: ModuleParams): Readonly<Record<string, ParameterSchema>> {
  return params.properties ?? {};
}

/** Resolves a parameter's alias to its canonical name. Any other name is returned unchanged. */
export function parameterName(module: ModuleParams, name: string): string {
  const parameters = parametersOf(module);
  if (Object.hasOwn(parameters, name)) return name;
  const found = Object.entries(parameters).find(([, schema]) => schema['x-quorate-aliases']?.includes(name));
  return found?.[0] ?? name;
}

/**
 * Converts parameters in place to the types of the module's schema, as Ansible does: a number becomes a string if a
 * string is expected, `yes` is true, a comma-separated string is a list, JSON is a map, and null means unset. A value that cannot be
 * converted is left for the validator to report.
 */
export function convertParameters(module: ModuleParams, given: unknown): void {
  const params: Record<string, Json> = mapIn(given);
  for (const [name, value] of Object.entries(params)) {
    const parameter = parameterName(module, name);
    const schema = parametersOf(module)[parameter];
    if (schema === undefined) continue;
    delete params[name];
    if (value !== null || accepts(schema, null)) params[parameter] = convert(value, schema);
  }
}

/** Findings about parameters that have no effect. */
export function ignoredParameters(
  module: ModuleParams,
  given: Readonly<Record<string, Json>>,
): readonly ModuleFinding[] {
  return Object.entries(given).flatMap(([name, value]) => {
    const schema = parametersOf(module)[parameterName(module, name)];
    const ignored = schema?.['x-quorate-ignored'];
    if (schema === undefined || ignored === undefined || value === null) return [];
    const isSame = schema['x-quorate-same']?.includes(convert(value, schema)) ?? false;
    return isSame
      ? []
      : [{ at: [name], severity: 'warning' as const, message: `\`${name}\` has no effect: ${ignored}` }];
  });
}

function convert(value: Json, schema: ParameterSchema): Json {
  if (schema['x-quorate-mode'] && typeof value === 'number') return octalDigits(value);
  if (accepts(schema, value))
    return Array.isArray(value) ? value.map(item => convert(item, schema.items ?? {})) : value;
  const alternatives = schema.anyOf ?? [schema];
  for (const alternative of alternatives) {
    const converted = convertTo(alternative, value);
    if (converted !== undefined) return converted;
  }
  return value;
}

/** True if the value has the schema's type. Other constraints are not checked. */
function accepts(schema: ParameterSchema, value: Json): boolean {
  if (schema.anyOf) return schema.anyOf.some(one => accepts(one, value));
  if (schema.enum) return schema.enum.some(one => typeof one === typeof value);
  const types = Array.isArray(schema.type) ? schema.type : [schema.type];
  return types.some(
    type => type === undefined || type === typeOf(value) || (type === 'number' && typeof value === 'number'),
  );
}

function typeOf(value: Json): string {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'array';
  return Number.isInteger(value) ? 'integer' : typeof value;
}

function convertTo(schema: ParameterSchema, value: Json): Json | undefined {
  const isScalar = typeof value !== 'object';
  switch (schema.enum ? 'string' : schema.type) {
    case 'string': {
      const words = typeof value === 'boolean' ? schema.enum?.filter(one => BOOLEANS.get(String(one)) === value) : [];
      // YAML may have parsed a choice such as `state: on` as a boolean. Convert it back to the word, as Ansible does.
      if (words?.length === 1) return String(words[0]);
      const text = isScalar ? pythonText(value) : undefined;
      const isAllowed =
        text !== undefined && (schema.pattern === undefined || new RegExp(schema.pattern, 'u').test(text));
      return isAllowed ? text : undefined;
    }
    case 'boolean':
      return BOOLEANS.get(String(value).toLowerCase());
    case 'integer':
    case 'number':
      return numberIn(value, schema.type === 'integer');
    case 'array': {
      const { items = {} } = schema;
      const list = typeof value === 'string' ? value.split(',') : [value];
      const converted = isScalar ? list.map(item => convert(item, items)) : [];
      return isScalar && converted.every(item => accepts(items, item)) ? converted : undefined;
    }
    case 'object': {
      const parsed = typeof value === 'string' ? parseJson(value) : undefined;
      return isRecord(parsed) ? parsed : undefined;
    }
    default:
      return undefined;
  }
}

/** The strings that Ansible accepts as booleans. */
const BOOLEANS: ReadonlyMap<string, boolean> = new Map([
  ...['y', 'yes', 'on', '1', 'true', 't', '1.0'].map(word => [word, true] as const),
  ...['n', 'no', 'off', '0', 'false', 'f', '0.0'].map(word => [word, false] as const),
]);

function pythonText(value: string | number | boolean): string {
  if (typeof value !== 'boolean') return String(value);
  return value ? 'True' : 'False';
}

function numberIn(value: Json, isWhole: boolean): number | undefined {
  const number = typeof value === 'string' && value.trim() !== '' ? Number(value) : value;
  if (typeof number !== 'number' || !Number.isFinite(number)) return undefined;
  return isWhole && !Number.isSafeInteger(number) ? undefined : number;
}

/**
 * Converts a number to file permissions. YAML 1.2 reads `0644` as 644, so the decimal digits are normally the mode. If
 * they would give others more rights than the owner, the numeric value is the mode instead: `0o644` is 420.
 */
export function octalDigits(number: number): string {
  const digits = String(number).padStart(4, '0');
  return (isMode(digits) ? digits : number.toString(8)).padStart(4, '0');
}

function isMode(digits: string): boolean {
  const [owner = 0, group = 0, others = 0] = [...digits.slice(-3)].map(Number);
  return /^[0-7]{4}$/.test(digits) && (owner | group | others) === owner;
}
